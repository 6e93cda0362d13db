#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Checks the generated man pages.  chapterctl(1) must describe every command and option that
# `chapterctl help` lists, and every cause that `explain` can report.  man(1) must format all
# pages without warnings.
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

# has TEXT WORD: succeed if TEXT contains WORD as a whole word
has() {
    case " $1 " in
    *[!a-z-]"$2"[!a-z-]*) ;;
    *) return 1 ;;
    esac
}

# Print the options that occur in standard input.
options() {
    grep -oE -- '(^|[][ |(])--?[a-z]+(-[a-z]+)*' | sed 's/^[^-]//' | sort -u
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
    description=$(section "$command")
    has "$description" "chapterctl $command" || fail "$page has no section for $command."
    printf '%s\n' "$description" | grep -qiE 'example|by hand' ||
        fail "$page has no example for $command."
    # shellcheck disable=SC2086 # a command can be two words
    usage=$("$bin/chapterctl" help $command)
    synopsis=$(printf '%s\n' "$usage" | grep -E -m 1 "chapterctl (\[OPTIONS\] )?$command( |\$)") ||
        fail "chapterctl help $command prints no synopsis."
    for option in $(printf '%s\n' "$synopsis" | options); do
        has "$description" "$option" || fail "The section for $command in $page lacks $option."
    done
    # Indented lines describe options, or continue a long synopsis.
    for option in $(printf '%s\n' "$usage" | grep '^  *[-[]' | options); do
        has "$text" "$option" || fail "$page lacks $option, which the help for $command lists."
    done
done <<END
$commands
END

global=$(printf '%s\n' "$help" | sed -n '/^[Oo]ptions.*:$/,/^$/p' | options)
[ -n "$global" ] || fail "Found no options in the output of chapterctl help."
for option in $global; do
    has "$(section OPTIONS)" "$option" || fail "$page lacks the global option $option."
done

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
