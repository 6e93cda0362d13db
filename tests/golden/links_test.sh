#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Checks that every relative link and anchor in the project's Markdown files resolves, both in the
# sources and in the copies that the build prepares for installation.
set -eu
here=$(dirname "$0")
bin=${CHAPTERD_BIN:-$here/../../build/release/bin}

# First make sure that the checker notices broken links, and ignores code and other sites.
sample=$(mktemp -d)
trap 'rm -rf "$sample"' EXIT
cat >"$sample/page.md" <<'END'
# Dues, `days` and rolls
[good](#dues-days-and-rolls) [good](page.md) [good](https://example.org/#x) `[code](none.md)`
[bad](none.md) [bad](page.md#none) [bad](..)
END
if ! python3 "$here/links.py" "$sample" | grep -qF 'Links checked: 6.  Broken: 3.'; then
    echo "links.py does not find exactly the three broken links of its sample."
    exit 1
fi

python3 "$here/links.py" "$here/../.."
python3 "$here/links.py" "$bin/../share/doc/chapterd"
