#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Compare the table of standard fields in proto/fields.h with the other places that list fields, and
# name each place that lacks one.  This test needs no build.
# shellcheck disable=SC2016 # the backquotes are Markdown
set -eu
cd "$(dirname "$0")/../.."
failed=0

# rows CONDITION: the names of the fields whose row meets a condition of awk
rows() {
    sed -n 's/^ *X("\(.*\)) *\\*$/\1/p' proto/fields.h | tr -d '",' | awk "$1 { print \$1 }"
}

all=$(rows 1)
editable=$(rows '$9 != "TIME"')
validated=$(rows '$6 == "YES"')
exported=$(rows '$2 != "NO"')
if [ -z "$exported" ]; then
    echo "proto/fields.h: the table was not found"
    exit 1
fi

# place FILE PART LINES PATTERN FIELDS: check that the lines, an address of sed, match the pattern for
# each field.  In the pattern, @ stands for the field's name.
place() {
    lines=$(sed -n "$3p" "$1")
    for field in $5; do
        if ! printf '%s\n' "$lines" | grep -qE "${4%@*}$field${4#*@}"; then
            echo "$1: $2 lacks the field $field"
            failed=1
        fi
    done
}

page=client/web/page
place $page/fields.js "the list of names" '/^const names/,/^}/' '^ +@:' "$editable"
place $page/columns.js "the list of groups" '/^const groups/,/^]/' '[" ]@[":]' "$exported mail"
place $page/member_fields.js "the grouping" '/^const contact/,/^export const editable/' '"@"' \
    "$(echo "$editable" | grep -vx tags)" # tags have their own group
for schema in Fields Member; do
    place client/web/api/openapi.json "the schema $schema" "/^      \"$schema\": {/,/^      }/" \
        '"@": [{]' "$editable"
done
place client/import/languages/page_headings.c "the list of headings" '/^} headings/,/^}/' '"@"' "$editable"
place client/import/languages/headers.h HOLDS_TABLE '/define HOLDS_TABLE/,/^$/' '"@"' "$exported mail"
place client/import/plan/preview_columns.c "the list of meanings" '/^} meanings/,/^}/' 'HOLDS_@]' \
    "$(echo "$exported mail" | tr '[:lower:]' '[:upper:]')"
place client/import/languages/en.txt "the section [column]" '/^\[column\]/,/^\[/' '^@ =' "$exported mail"
place daemon/control/search/search_query.c searched_fields '/ searched_fields.*= {/,/};/' '"@"' \
    "$(rows '$9 == "TEXT" && $1 != "notes"')" # the notes are searched like a custom field
place client/pg/tables.c "write_member()" '/^static void write_member/,/^}/' '"@"' "$validated"
place proto/PROTOCOL.md "the table of fields" '/^| Field | Default tier/,/^$/' '`@`' "$all"
place client/doc/chapterctl.1.md "the table of fields" '/^| `id` | A UUID/,/^$/' '`@`' "$editable"
place client/doc/import.md "the list of standard columns" '/^id, external_id/' '\b@\b' "$exported"
place client/doc/chapterd-pg.8.md "the table member" '/^| `member` |/' '`@`' "$validated"
place client/commands/members/members.c "the help of members add" '/The standard fields/,/required/' \
    '\b@\b' "$editable"
place client/commands/import_export/files.c "the help of import" '/The standard columns/,/required/' \
    '\b@\b' "$exported"

# The web UI must not treat a field as standard that the table lacks.
labelled=$(sed -n '/^const names/,/^}/s/^ *\([a-z_]*\): .*/\1/p' $page/fields.js)
for field in $(echo "$labelled" | grep -vxF "$all"); do
    echo "proto/fields.h: the table lacks the field $field of $page/fields.js"
    failed=1
done
exit $failed
