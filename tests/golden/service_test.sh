#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The systemd unit agrees with what the program does by default, and systemd understands all of it.
set -u
here=$(cd "$(dirname "$0")" && pwd)
bin=${CHAPTERD_BIN:-$here/../../build/release/bin}
unit=${CHAPTERD_SERVICE:-$here/../../build/release/daemon/chapterd.service}
bad=0

value() {
    sed -n "s/^$1=//p" "$unit"
}

# same what here there
same() {
    if [ -z "$2" ] || [ "$2" != "$3" ]; then
        echo "$1: the unit has \"$2\", expected \"$3\""
        bad=1
    fi
}

directory=$("$bin/chapterd" help | sed -n 's/^Without --dir: \([^ ]*\) as root.*/\1/p')
limits=$here/../../include/chapterd/limits.h
descriptors=$(sed -n 's/^#define DESCRIPTORS_MAX \([0-9]*\).*/\1/p' "$limits")
set -f
# shellcheck disable=SC2046 # words
set -- $(value ExecStart)
same "the program's name" "${1##*/}" chapterd
same "the command" "$2 $3" "run --dir"
same "the node's directory" "$4" "$directory"
same "StateDirectory" "/var/lib/$(value StateDirectory)" "$directory"
same "ConditionPathExists" "$(value ConditionPathExists)" "$directory/keys"
same "LimitNOFILE" "$(value LimitNOFILE)" "$descriptors"
same "LimitCORE" "$(value LimitCORE)" 0
same "User" "$(value User)" chapterd
# The group passes through to the control socket, as in a directory that init makes.
made=$(mktemp -d) || exit 1
"$bin/chapterd" init --hq --dir "$made/hq" --listen 127.0.0.1:7440 >"$made/out" 2>&1
mode=0$(stat -c %a "$made/hq")
rm -rf "$made"
same "StateDirectoryMode" "$(value StateDirectoryMode)" "$mode"
same "RuntimeDirectoryMode" "$(value RuntimeDirectoryMode)" "$mode"
if ! grep -qF -- "d $directory $mode " "$here/../../daemon/package/chapterd.tmpfiles"; then
    echo "chapterd.tmpfiles does not make $directory with mode $mode"
    bad=1
fi
for word in '@[A-Z]' '^StandardOutput'; do
    if grep -n "$word" "$unit"; then
        echo "\"$word\" is left in $unit"
        bad=1
    fi
done

# What the manual and the README tell people to do names the same places.
for page in "$here/../../daemon/chapterd.8" "$here/../../README.md"; do
    for word in chapterd.service "$directory" /var/backups/chapterd; do
        if ! grep -qF -- "$word" "$page"; then
            echo "$word is not in $page"
            bad=1
        fi
    done
done
# The figures' server: where the manual says, by a user who may ask and read nothing.
metrics=$(dirname "$(dirname "$unit")")/client/chapterd-metrics.service
address=$(sed -n 's/^ExecStart=.* --listen \(.*\)$/\1/p' "$metrics")
if ! grep -qF -- "http://$address/metrics" "$here/../../client/chapterctl.1"; then
    echo "chapterctl.1 does not say that the figures are at $address"
    bad=1
fi
# The page's server: the address that it prints reaches no journal.
web=$(dirname "$metrics")/chapterd-web.service
same "the page's output" "$(sed -n 's/^StandardOutput=//p' "$web")" null
same "the page's user" "$(sed -n 's/^User=//p' "$web")" "$(value User)"
same "ReadWritePaths" "$(value ReadWritePaths)" -/var/backups/chapterd

if ! command -v systemd-analyze >/dev/null; then
    echo "there is no systemd-analyze: not verified"
    exit $bad
fi
copy=$(mktemp -d) || exit 1
trap 'rm -rf "$copy"' EXIT
# The program as it was built: it need not be installed.
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterd," "$unit" >"$copy/chapterd.service"
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterctl," "$metrics" >"$copy/chapterd-metrics.service"
sed "s,^ExecStart=[^ ]*,ExecStart=$bin/chapterctl," "$web" >"$copy/chapterd-web.service"
found=$(systemd-analyze verify --man=no "$copy/chapterd.service" "$copy/chapterd-metrics.service" \
    "$copy/chapterd-web.service" 2>&1 |
    grep -F chapterd)
if [ -n "$found" ]; then
    echo "$found"
    bad=1
fi
# In tenths: what it leaves open to the service, weighed.  Older ones cannot read a file.
if systemd-analyze --help | grep -q -- --offline &&
    ! systemd-analyze security --offline=true --threshold=20 --no-pager "$copy/chapterd.service" >"$copy/exposed"; then
    grep -v '^✓' "$copy/exposed"
    bad=1
fi
exit $bad
