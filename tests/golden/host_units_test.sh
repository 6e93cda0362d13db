#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Checks that the generated units of a hosted chapter keep it apart from other nodes, that they have
# inherited the sandbox of the plain units, and that systemd accepts them.
set -u
bin=$(realpath "${CHAPTERD_BIN:-$(dirname "$0")/../../build/release/bin}") || exit 1
cd "$bin/../daemon/host-units" || exit 1
bad=0

fail() {
    echo "$1"
    bad=1
}

# has UNIT SETTING VALUE: fail the test unless the unit has this value and no other
has() {
    [ "$(sed -n "s/^$2=//p" "$1")" = "$3" ] || fail "$1 must have $2=$3"
}

for unit in *@.service; do
    has "$unit" User chapterd-host-%i
    has "$unit" Group ""
    ! grep -E '^[^#].*/(lib|run|backups)/chapterd([/ ]|$)' "$unit" || fail "$unit names a path of the plain node"
done
has chapterd-web@.service StandardOutput null
has chapterd-web@.service PrivateNetwork yes
has chapterd-relay@.service PrivateNetwork yes
has chapterd-relay@.socket SocketMode 0660

if ! command -v systemd-analyze >/dev/null; then
    echo "skipped: systemd-analyze (package systemd) is not installed"
    if [ $bad -ne 0 ] || [ "${CI-}" = true ]; then
        exit 1
    fi
    exit 77
fi
copy=$(mktemp -d) || exit 1
trap 'rm -rf "$copy"' EXIT
for unit in *; do
    sed "s,^ExecStart=[^ ]*/bin/,ExecStart=$bin/," "$unit" >"$copy/$(echo "$unit" | sed s/@/@fr/)"
done
! systemd-analyze verify --man=no "$copy"/* 2>&1 | grep -F chapterd || fail "systemd rejects a unit"
# The threshold is systemd's exposure score, in tenths.
for unit in "$copy"/*.service; do
    report=$(systemd-analyze security --offline=true --threshold=20 --no-pager "$unit") || fail "$report"
done
exit $bad
