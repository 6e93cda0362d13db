#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Check the layout of `chapterctl help`, and that every noun and every command has help.
set -u
bin=${CHAPTERD_BIN:-$(dirname "$0")/../../build/release/bin}
export LC_ALL=C.UTF-8 LANGUAGE=en
# Help must work without a daemon.
export CHAPTERD_SOCKET=/nonexistent/control.sock
failed=0

fail() {
    echo "$*"
    failed=1
}

# rows TEXT: print the name of each command that TEXT lists.
rows() {
    printf '%s\n' "$1" | sed -n 's/^  \([a-z][a-z-]*\( [a-z][a-z]*\)\{0,1\}\)   *[a-z].*/\1/p'
}

# check_help WORDS...: check that the three ways to ask for help agree, and set $text.
check_help() {
    text=$("$bin/chapterctl" help "$@") || fail "help $* failed"
    for flag in --help -h; do
        other=$("$bin/chapterctl" "$@" "$flag") || fail "$* $flag failed"
        [ "$other" = "$text" ] || fail "$* $flag differs from help $*"
    done
    case "$(printf '%s\n' "$text" | head -n 1) " in
    "Usage: chapterctl [OPTIONS] $* "*) ;;
    *) fail "help $* does not start with its usage" ;;
    esac
    if printf '%s\n' "$text" | grep '.\{81\}'; then
        fail "help $* is wider than 80 columns"
    fi
}

short=$("$bin/chapterctl" help) || fail "help failed"
[ "$(printf '%s\n' "$short" | fold -w 80 | wc -l)" -lt 24 ] || fail "help needs more than a screen"
[ "$(rows "$short" | head -n 1)" = status ] || fail "help does not start with status"
for noun in dues classes; do
    printf '%s\n' "$short" | grep -qw $noun || fail "help does not name $noun"
done

all=$("$bin/chapterctl" help all) || fail "help failed"
[ "$(printf '%s\n' "$all" | grep '^[A-Z].*:$')" = "Members:
Import and export:
Web UI:
Status and counts:
Count dates, dues and elections:
Chapters and invitations:
Offices, income and rules:
Backup and recovery:
Monitoring and configuration:
Help:
Options:" ] || fail "help does not have the expected headings"
if printf '%s\n' "$all" | grep '.\{81\}'; then
    fail "help is wider than 80 columns"
fi

commands=$(rows "$all")
[ "$(printf '%s\n' "$commands" | head -n 1)" = "members list" ] ||
    fail "help does not start with members list"
[ -z "$(printf '%s\n' "$commands" | sort | uniq -d)" ] || fail "help lists a command twice"

# Shell completion gives a second list of the nouns, so a noun that help omits is noticed.
nouns=$("$bin/chapterctl" completion offer -- "" | cut -f 1 | sort)
[ "$(printf '%s\n' "$commands" | cut -d ' ' -f 1 | sort -u)" = "$nouns" ] ||
    fail "help and completion list different nouns"

for noun in $nouns; do
    subcommands=$(printf '%s\n' "$commands" | grep "^$noun ")
    [ -z "$subcommands" ] || printf '%s\n' "$short" | sed -n '/^Groups/,/^$/p' | grep -qw "$noun" ||
        fail "help does not name the group $noun"
    check_help "$noun"
    [ "$(rows "$(printf '%s\n' "$text" | sed -n '/^Subcommands:$/,$p')")" = "$subcommands" ] ||
        fail "help $noun does not list its subcommands"

    # A noun that is not a command itself runs its list or show, which needs a daemon.
    # Without these, it is a usage error that names the subcommands.
    printf '%s\n' "$commands" | grep -qx "$noun" && continue
    error=$("$bin/chapterctl" "$noun" 2>&1 >/dev/null)
    code=$?
    if printf '%s\n' "$subcommands" | grep -qE ' (list|show)$'; then
        [ $code -eq 3 ] || fail "$noun alone does not ask the daemon"
        continue
    fi
    [ $code -eq 2 ] || fail "$noun alone is not a usage error"
    for verb in $(printf '%s\n' "$subcommands" | cut -d ' ' -f 2); do
        printf '%s\n' "$error" | grep -qw "$verb" || fail "$noun alone does not name $verb"
    done
done

while read -r command; do
    # shellcheck disable=SC2086 # a noun and a verb
    check_help $command
    case $command in
    *" "*) printf '%s\n' "$text" | grep -q '^Subcommands:' && fail "help $command lists others" ;;
    esac
    for option in $(printf '%s\n' "$text" | sed '2,${/^ /!Q}' |
        grep -oE -- '[[ ]--?[a-z][a-z-]*' | tr -d '['); do
        printf '%s\n' "$text" | grep -q -- "^  $option " ||
            fail "help $command does not explain $option"
    done
done <<END
$commands
END

for words in "help memebrs" "memebrs --help" "help members lsit" "members lsit --help"; do
    # shellcheck disable=SC2086 # several words
    "$bin/chapterctl" $words >/dev/null 2>&1
    [ $? -eq 2 ] || fail "$words is not a usage error"
done

# answers WORDS TEXT: check that the program's message has the text.
answers() {
    # shellcheck disable=SC2086 # several words
    "$bin/"$1 2>&1 | grep -qF -- "$2" || fail "$1 does not answer: $2"
}

daemon=$("$bin/chapterd" help)
daemon_commands=$(printf '%s\n' "$daemon" | sed -n 's/^  chapterd \([a-z-]*\).*/\1/p' | sort -u)
for command in $daemon_commands; do
    [ "$command" = version ] || answers "chapterctl $command" "did you mean chapterd $command?"
    daemon="$daemon
$("$bin/chapterd" "$command" --help; "$bin/chapterd" "$command" --wrong 2>&1)"
done
if printf '%s\n' "$daemon" | grep '.\{81\}'; then
    fail "the help of chapterd is wider than 80 columns"
fi
answers "chapterd status" "chapterctl help"
answers "chapterctl members search" "did you mean members list --search?"
answers "chapterctl edit" "did you mean members edit?"
answers "chapterctl undo 1" "did you mean import undo?"
"$bin/chapterctl" search 2>&1 | grep 'did you mean' && fail "search is taken for a typo"
exit $failed
