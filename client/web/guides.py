#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Convert the Markdown pages to the guides that the web UI serves, and copy their pictures.

The input is the copies that daemon/package/pages.py makes.  The output has no folders, so no two
files may have the same name.
"""
import argparse
import html
import re
import shutil
import subprocess
from pathlib import Path

RELATIVE_LINK = re.compile(r'(<a href|<img src)="([^":#]+)(?=["#])')
HEADING = re.compile(r"<(h[1-6])[^>]*>(.*?)</\1>")
PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="icon" href="icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="style.css">
<link rel="stylesheet" href="guide.css">
<main>
{body}</main>
</html>
"""


def served_name(file: Path) -> str:
    return f"{file.stem}.html" if file.suffix == ".md" else file.name


def name_headings(body: str) -> str:
    """Give the headings the anchors that code hosts give them.  lowdown has other rules."""
    taken: set[str] = set()

    def name(heading: re.Match[str]) -> str:
        text = html.unescape(re.sub(r"<[^>]*>", "", heading[2]))
        anchor = first = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
        repeats = 0
        while anchor in taken:
            repeats += 1
            anchor = f"{first}-{repeats}"
        taken.add(anchor)
        return f'<{heading[1]} id="{anchor}">{heading[2]}</{heading[1]}>'

    return HEADING.sub(name, body)


def convert(guide: Path, lowdown: str) -> str:
    text = guide.read_text("utf-8")
    text = text[text.index("# "):]  # without the comment that names the license
    body = subprocess.run(
        [lowdown, "-thtml", "--out-no-smarty", "--parse-no-autolink"],
        input=text, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    body = RELATIVE_LINK.sub(lambda link: f'{link[1]}="{served_name(Path(link[2]))}', body)
    body = body.replace("<table>", '<table tabindex="0">')  # a wide one scrolls
    # In a table, code must escape a vertical bar.  lowdown keeps the backslash.
    body = re.sub(r"<td.*</td>", lambda cell: cell[0].replace(r"\|", "|"), body)
    # The server's Content-Security-Policy forbids style attributes.
    body = re.sub(r'(<t[hd]) style="text-align: (\w+)"', r'\1 class="align-\2"', body)
    return PAGE.format(title=text.splitlines()[0].removeprefix("# "), body=name_headings(body))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lowdown", help="the lowdown program")
    parser.add_argument("output", type=Path, help="the directory to create")
    parser.add_argument("files", type=Path, nargs="+", help="pages and pictures")
    arguments = parser.parse_args()

    arguments.output.mkdir(parents=True)
    for file in arguments.files:
        served = arguments.output / served_name(file)
        if served.exists():
            parser.error(f"{file}: another file is already served as {served.name}")
        if file.suffix == ".md":
            served.write_text(convert(file, arguments.lowdown), "utf-8")
        elif file.suffix in (".png", ".svg"):
            shutil.copyfile(file, served)


if __name__ == "__main__":
    main()
