#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Checks the generated man pages.  chapterctl(1) must have the help of every command, and every
# cause that `explain` can report.  man(1) must format all pages without warnings.
set -u
here=$(dirname "$0")
bin=${CHAPTERD_BIN:-$here/../../build/release/bin}
pages=$bin/../share/man
page=$pages/man1/chapterctl.1
export LC_ALL=C.UTF-8
failed=0

fail() {
    echo "$1"
    failed=1
}

# The page without font changes and without the escapes of hyphens.
text=$(sed -e 's/\\f[BIRP]//g' -e 's/\\f(..//g' -e 's/\\-/-/g' "$page") || exit 1

# section TITLE: print the text under a heading
section() {
    printf '%s\n' "$text" | awk -v title="$1" '/^\.S[HS] / { inside = substr($0, 5) == title; next } inside'
}

# Drop roff's requests, and keep only what no layout changes.
letters() {
    sed -e '/^\./d' -e 's/\\(..//g' | tr -cd '[:alnum:]=_-' | tr '[:upper:]' '[:lower:]'
}

# includes TITLE TEXT: fail unless that section has the whole text
includes() {
    section "$1" | letters | grep -qF -- "$(printf '%s\n' "${2:?}" | letters)" ||
        fail "The section $1 in $page differs from the help."
}

# The help has rows "  NAME  summary" under group headings, and then the global options.
help=$("$bin/chapterctl" help all)
commands=$(printf '%s\n' "$help" |
    sed -n '/^[Oo]ptions.*:$/q; s/^  \([a-z][a-z-]*\( [a-z][a-z-]*\)\{0,1\}\)  .*/\1/p' | sort -u)
if [ "$(printf '%s\n' "$commands" | wc -l)" -lt 80 ]; then
    echo "Found too few commands in the output of chapterctl help."
    exit 1
fi

while read -r command; do
    section "$command" | grep -qiE 'example|by hand' || fail "$page has no example for $command."
    # The manual has the summary before the usage.
    # shellcheck disable=SC2086 # a command can be two words
    includes "$command" "$("$bin/chapterctl" help $command |
        sed -z 's/^Usage: \([^[]*\)\[OPTIONS\]\([^\n]*\n\( [^\n]*\n\)*\)\([^\n]*\n\)/\4\1\2/' |
        sed '/^Subcommands:/,$d')"
done <<END
$commands
END
includes OPTIONS "$(printf '%s\n' "$help" | grep '^  -')"

# The causes, and the other words that explain reports.  The JSON reference lists the latter.
table() {
    sed -n "/^#define $1(X)/,/^\$/s/^ *X([A-Z_]*, \"\([a-z-]*\)\",.*/\1/p" \
        "$here/../../include/chapterd/control.h"
}
causes=$(table CAUSE_TABLE)
troubles=$(table TROUBLE_TABLE | grep -vx none)
if [ -z "$causes" ] || [ -z "$troubles" ]; then
    echo "Found no causes in control.h."
    exit 1
fi
for cause in $causes; do
    section explain | grep -qx -- "$cause" || fail "$page does not list the cause $cause."
done
for trouble in $troubles; do
    grep -q "^| \`$trouble\` |" "$here/../../client/doc/json.md" ||
        fail "client/doc/json.md does not list the kind of trouble $trouble."
done

[ "$failed" -eq 0 ] || exit 1
if ! command -v lexgrog >/dev/null; then
    echo "skipped: man and lexgrog (package man-db) are not installed"
    [ "${CI-}" != true ] || exit 1
    exit 77
fi
for page in "$pages"/man*/*; do
    name=$(basename "${page%.*}")
    lexgrog "$page" | grep -qF "\"$name - " || fail "lexgrog cannot read the NAME section of $page."
    warnings=$(MANWIDTH=80 man --warnings -l "$page" 2>&1 >/dev/null)
    [ -z "$warnings" ] || fail "$page: $warnings"
    # Markdown that lowdown did not understand would appear as it is.
    if grep -nE '\]\(|\*\*|^\| |\\\(ga' "$page"; then
        fail "$page contains unconverted Markdown."
    fi
done
exit $failed
