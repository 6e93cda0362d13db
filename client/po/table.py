# SPDX-License-Identifier: MPL-2.0
"""table.py FILE.po... - Print the translations as C tables, for client/base/language.c.

The build runs this program.  A catalog's plural rule is a C expression, so it is simply copied."""

import json
import os
import re
import sys
from typing import Iterator

FORMS_MAX = 2  # as in language.c, and as the web UI's language.js assumes


def entries(path: str) -> Iterator[dict[str, str]]:
    """Yield each entry as {"msgid": ..., "msgstr": ...}, except those that are marked as fuzzy."""
    with open(path, encoding="utf-8") as file:
        blocks = file.read().split("\n\n")
    for block in blocks:
        entry: dict[str, str] = {}
        keyword = ""
        for line in block.splitlines():
            if not line or line.startswith("#"):
                continue
            start = line.index('"')
            keyword = line[:start].strip() or keyword
            if keyword == "msgctxt" or (start > 0 and keyword in entry):
                sys.exit("%s: cannot read this line: %s" % (path, line))
            entry[keyword] = entry.get(keyword, "") + json.loads(line[start:])
        if entry and not re.search(r"^#,.* fuzzy", block, re.M):
            yield entry


def literal(text: str) -> str:
    """Write a C string.  A catalog has %<PRIu64> where the source has the macro."""
    quoted = json.dumps(text, ensure_ascii=False).replace("??", "?\\?")
    return re.sub(r"<(PRI\w+)>", r'" \1 "', quoted)


def print_catalog(code: str, path: str) -> None:
    header, *texts = entries(path)
    rule = re.search(r"nplurals=(\d+); plural=(.*);", header["msgstr"])
    if rule is None or int(rule[1]) > FORMS_MAX:
        sys.exit("%s: Plural-Forms is missing or has more than %d forms" % (path, FORMS_MAX))
    print("static size_t plural_%s(uint64_t n)\n{\n    return (size_t)(%s);\n}" % (code, rule[2]))
    print("static struct translation texts_%s[] = {" % code)
    for entry in texts:
        forms = [text for keyword, text in entry.items() if keyword.startswith("msgstr")]
        if all(forms):
            print("    { %s, { %s } }," % (literal(entry["msgid"]), ", ".join(map(literal, forms))))
    print("};")


def main() -> None:
    sys.stdout = open(sys.stdout.fileno(), "w", encoding="utf-8", closefd=False)
    paths = {os.path.basename(path).removesuffix(".po"): path for path in sys.argv[1:]}
    for code, path in paths.items():
        print_catalog(code, path)
    print("static struct catalog catalogs[] = {")
    for code in paths:
        count = f"sizeof texts_{code} / sizeof texts_{code}[0]"
        print(f'    {{ "{code}", plural_{code}, texts_{code}, {count}, false }},')
    print("};")


if __name__ == "__main__":
    main()
