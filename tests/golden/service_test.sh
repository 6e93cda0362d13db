#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Checks that the systemd units agree with the programs' defaults and with the documentation, and
# that systemd accepts them.
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=${CHAPTERD_BIN:-$here/../../build/release/bin}
unit=${CHAPTERD_SERVICE:-$here/../../build/release/daemon/chapterd.service}
bad=0

value() {
    sed -n "s/^$1=//p" "$unit"
}

# same WHAT ACTUAL EXPECTED: fail the test unless the unit's value is the expected one
same() {
    if [ -z "$2" ] || [ "$2" != "$3" ]; then
        echo "$1: the unit has \"$2\", expected \"$3\""
        bad=1
    fi
}

directory=$("$bin/chapterd" help | grep -oE '/var/[a-z/]+' | head -n 1)
limits=$here/../../include/chapterd/limits.h
descriptors=$(sed -n 's/^#define DESCRIPTORS_MAX \([0-9]*\).*/\1/p' "$limits")
set -f
# shellcheck disable=SC2046 # split into words on purpose
set -- $(value ExecStart)
same "the program's name" "${1##*/}" chapterd
same "the command" "$2 $3" "run --dir"
same "the node's directory" "$4" "$directory"
same "StateDirectory" "/var/lib/$(value StateDirectory)" "$directory"
same "ConditionPathExists" "$(value ConditionPathExists)" "$directory/keys"
same "LimitNOFILE" "$(value LimitNOFILE)" "$descriptors"
same "LimitCORE" "$(value LimitCORE)" 0
same "User" "$(value User)" chapterd
# The group must be able to reach the control socket, as in a directory that init creates.
made=$(mktemp -d) || exit 1
"$bin/chapterd" init --hq --dir "$made/hq" --listen 127.0.0.1:7440 >"$made/out" 2>&1
mode=0$(stat -c %a "$made/hq")
rm -rf "$made"
same "StateDirectoryMode" "$(value StateDirectoryMode)" "$mode"
same "RuntimeDirectoryMode" "$(value RuntimeDirectoryMode)" "$mode"
if ! grep -qF -- "d $directory $mode " "$here/../../daemon/package/chapterd.tmpfiles"; then
    echo "chapterd.tmpfiles does not create $directory with mode $mode"
    bad=1
fi
for word in '@[A-Z]' '^StandardOutput'; do
    if grep -n "$word" "$unit"; then
        echo "\"$word\" is left in $unit"
        bad=1
    fi
done

# The manual and the README must name the same places as the unit.
manual=$here/../../daemon/doc/chapterd.8.md
if ! grep -qF chapterd.service "$manual"; then
    echo "chapterd.service is not in $manual"
    bad=1
fi
for page in "$manual" "$here/../../README.md"; do
    for word in "$directory" /var/backups/chapterd; do
        if ! grep -qF -- "$word" "$page"; then
            echo "$word is not in $page"
            bad=1
        fi
    done
done
# The metrics server must listen at the address that the manual gives.
metrics=$(dirname "$(dirname "$unit")")/client/chapterd-metrics.service
address=$(sed -n 's/^ExecStart=.* --listen \(.*\)$/\1/p' "$metrics")
if ! grep -qF -- "http://$address/metrics" "$here/../../client/doc/chapterctl.1.md"; then
    echo "chapterctl.1.md does not say that the metrics are at $address"
    bad=1
fi
# The web UI prints a secret address, which must not reach the journal.
web=$(dirname "$metrics")/chapterd-web.service
same "the web UI's StandardOutput" "$(sed -n 's/^StandardOutput=//p' "$web")" null
same "the web UI's User" "$(sed -n 's/^User=//p' "$web")" "$(value User)"
import=$(dirname "$metrics")/chapterd-source.service
same "the scheduled import's User" "$(sed -n 's/^User=//p' "$import")" "$(value User)"
same "ReadWritePaths" "$(value ReadWritePaths)" -/var/backups/chapterd

if ! command -v systemd-analyze >/dev/null; then
    echo "skipped: systemd-analyze (package systemd) is not installed"
    if [ $bad -ne 0 ] || [ "${CI-}" = true ]; then
        exit 1
    fi
    exit 77
fi
copy=$(mktemp -d) || exit 1
trap 'rm -rf "$copy"' EXIT
# Point the units at the programs in the build directory, which need not be installed.
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterd," "$unit" >"$copy/chapterd.service"
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterctl," "$metrics" >"$copy/chapterd-metrics.service"
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterctl," "$web" >"$copy/chapterd-web.service"
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterctl," "$import" >"$copy/chapterd-source.service"
cp "$here/../../client/chapterd-source.timer" "$copy"
found=$(systemd-analyze verify --man=no "$copy/chapterd.service" "$copy/chapterd-metrics.service" \
    "$copy/chapterd-web.service" "$copy/chapterd-source.service" "$copy/chapterd-source.timer" 2>&1 |
    grep -F chapterd)
if [ -n "$found" ]; then
    echo "$found"
    bad=1
fi
# The nightly backup also runs on the day when summer time begins.
nightly=$(sed -n 's/^OnCalendar=//p' "$here/../../daemon/package/host/chapterd-backup@.timer.in")
for zone in Europe/London Europe/Paris Europe/Athens; do
    if ! TZ=$zone systemd-analyze calendar --base-time='2027-03-27 12:00' "$nightly" |
        grep -q 'Next elapse: Sun 2027-03-28'; then
        echo "the backup at $nightly skips a night in $zone"
        bad=1
    fi
done
# The threshold is systemd's exposure score, in tenths.  Older versions cannot score a unit file.
if systemd-analyze --help | grep -q -- --offline &&
    ! systemd-analyze security --offline=true --threshold=20 --no-pager "$copy/chapterd.service" >"$copy/exposed"; then
    grep -v '^✓' "$copy/exposed"
    bad=1
fi
exit $bad
