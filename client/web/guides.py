#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Convert guides from Markdown to the pages that the web UI serves, and copy their pictures.

The pages lie side by side.  A link to any other file of the project is replaced by its text.
"""
import argparse
import re
import shutil
import subprocess
from pathlib import Path

RELATIVE_LINK = re.compile(r"(!?)\[([^\[\]]+)\]\(([^()\s:#]+)(#[^()\s]*)?\)")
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


def convert(guide: Path, guides: list[Path], output: Path, lowdown: str) -> str:
    def relink(link: re.Match[str]) -> str:
        target = (guide.parent / link[3]).resolve()
        if link[1]:
            shutil.copyfile(target, output / target.name)
            return f"![{link[2]}]({target.name})"
        return f"[{link[2]}]({target.stem}.html{link[4] or ''})" if target in guides else link[2]

    text = RELATIVE_LINK.sub(relink, guide.read_text("utf-8"))
    text = text[text.index("# "):]  # without the comment that names the license
    body = subprocess.run(
        [lowdown, "-thtml", "--out-no-smarty", "--parse-no-autolink"],
        input=text, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    body = body.replace("<table>", '<table tabindex="0">')  # a wide one scrolls
    return PAGE.format(title=text.splitlines()[0].removeprefix("# "), body=body)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lowdown", help="the lowdown program")
    parser.add_argument("output", type=Path, help="the directory to write to")
    parser.add_argument("guides", type=Path, nargs="+")
    arguments = parser.parse_args()
    guides = [guide.resolve() for guide in arguments.guides]

    arguments.output.mkdir(parents=True, exist_ok=True)
    for guide in guides:
        page = convert(guide, guides, arguments.output, arguments.lowdown)
        (arguments.output / f"{guide.stem}.html").write_text(page, "utf-8")


if __name__ == "__main__":
    main()
