#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Check that proto/CONTROL.md has exactly one section for each command in COMMANDS, and no
# section for a command that does not exist.
set -u
root=$(dirname "$0")/../..
failed=0

commands=$(sed -n '/^#define COMMANDS/,/^$/s/^ *X("\([a-z._]*\)",.*/\1/p' \
    "$root/daemon/control/commands.h")
# shellcheck disable=SC2016 # the backticks are Markdown
sections=$(sed -n 's/^### `\(.*\)`$/\1/p' "$root/proto/CONTROL.md")

if [ "$(printf '%s\n' "$commands" | wc -l)" -lt 10 ]; then
    echo "COMMANDS was not found in daemon/control/commands.h"
    exit 1
fi
for command in $commands; do
    count=$(printf '%s\n' "$sections" | grep -cxF "$command")
    if [ "$count" -ne 1 ]; then
        echo "proto/CONTROL.md has $count sections for $command, but needs exactly one"
        failed=1
    fi
done
for section in $sections; do
    if ! printf '%s\n' "$commands" | grep -qxF "$section"; then
        echo "proto/CONTROL.md documents $section, which is not in COMMANDS"
        failed=1
    fi
done
exit $failed
