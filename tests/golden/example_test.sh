#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The example configuration names every setting, and is valid with all of them in force.
set -eu
bin=${CHAPTERD_BIN:-$(dirname "$0")/../../build/release/bin}
example=$(dirname "$0")/../../daemon/package/chapterd.conf
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT

"$bin/chapterd" check-config "$example" >"$copy/default"
sed 's/^#\([a-z_]* = \)/\1/' "$example" >"$copy/all"
[ "$(getconf LONG_BIT)" = 64 ] || sed -i 's/= 64G$/= 1G/' "$copy/all" # as its comment says
(umask 077 && echo user:password >"$copy/credentials")
sed -i "s|^\(proxy_credentials = \).*|\1$copy/credentials|" "$copy/all"
"$bin/chapterd" check-config "$copy/all" >"$copy/checked"
sed -n 's/^\([a-z_]*\) = .*/\1/p' "$copy/all" | sort >"$copy/named"
sed -n 's/^\([a-z_]*\) = .*/\1/p' "$copy/default" | sort >"$copy/settings"
test -s "$copy/settings"
diff "$copy/settings" "$copy/named"
