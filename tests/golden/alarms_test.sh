#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Check that the table in alarms.md is the one that alarm_codes.txt gives.  With
# CHAPTERD_UPDATE_GOLDEN=1, write it.
set -eu
cd "$(dirname "$0")/../.."
manual=client/doc/alarms.md
heading='| Code | Level | Meaning | Remedy |'
grep -qxF "$heading" $manual
new=$(awk -v heading="$heading" '
    NR == FNR { if (!/^#/) { $1 = "`" $1 "`"; rows = rows "| " $0 " |\n" } next }
    $0 == heading { printf "%s\n|---|---|---|---|\n%s", $0, rows; inside = 1 }
    !/^\|/ { inside = 0 }
    !inside' daemon/control/diagnosis/alarm_codes.txt $manual)
if [ -n "${CHAPTERD_UPDATE_GOLDEN-}" ]; then
    printf '%s\n' "$new" >$manual
fi
printf '%s\n' "$new" | diff $manual -
