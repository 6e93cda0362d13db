#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Check that the gate's table has a row for each source, and that ARCHITECTURE.md shows that table.
set -eu
cd "$(dirname "$0")/../../daemon"

sources=$(sed -n 's/^ *FROM_\([A-Z_]*\),.*/\1/p' own/write.h)
rows=$(sed -n 's/^ *ROW(\(.*\)),$/\1/p' gate/policy.c | tr -s ', ' ' ')
shown=$(sed -n 's/^| .FROM_\(.*\) |$/\1/p' ARCHITECTURE.md | tr -s '`| ' ' ' | tr '[:lower:]' '[:upper:]')

if [ -z "$sources" ] || [ "$(printf '%s\n' "$rows" | cut -d ' ' -f 1)" != "$sources" ]; then
    echo "gate/policy.c must have one row for each source in own/write.h, in the same order"
    exit 1
fi
if [ "$rows" != "$shown" ]; then
    echo "These rows differ between gate/policy.c and ARCHITECTURE.md:"
    printf '%s\n' "$rows" "$shown" | sort | uniq -u
    exit 1
fi
