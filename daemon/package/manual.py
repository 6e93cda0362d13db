#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Convert a Markdown manual, such as client/doc/chapterctl.1.md, to a man page.

lowdown does the conversion.  The manuals are written to look right on a code host, so this script
adapts the Markdown first.  It then evens out the differences between lowdown 1.0, 1.1 and 2.0.
"""
import argparse
import os
import re
import subprocess
from pathlib import Path

from command_help import insert_help

VOLUMES = {"1": "User Commands", "8": "System Administration"}
FENCED_CODE = re.compile(r"(^```.*?^```\n)", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\[([^\[\]]+)\]\(([^()\s]+)\)")
TABLE = re.compile(r"(?:^\|.*\|\n)+", re.MULTILINE)
HEADING = re.compile(r"^(#+) (.*)$", re.MULTILINE)
# The way lowdown 1.0 starts an entry of a definition list.  Later versions write ".TP 3".
OLD_DEFINITION = re.compile(
    r'\.LP\n(.*)\n\.if n \\\n\.sp -1v\n\.if t \\\n\.sp -0\.25v\n\.IP "" 5n\n')


def replace_link(text: str, target: str, folder: Path) -> str:
    """Keep a link's text.  Add the target unless the reader can reach it with man(1)."""
    page = target.partition("#")[0]
    if not page or re.search(r"\.[1-8]\.md$", page):
        return f"**{text}**" if "`" not in text else text
    if "://" in target:
        return f"{text} (*{target}*)"
    return f"{text} (*{os.path.normpath(folder / page)}*)"


def replace_table(table: str) -> str:
    """Turn a table into a definition list, which fits a terminal of any width."""
    header, _, *rows = ([cell.strip().replace(r"\|", "|")
                         for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
                        for line in table.splitlines())
    entries = []
    for term, *cells in rows:
        if len(cells) > 1:
            cells = [f"{name}: {cell}." for name, cell in zip(header[1:], cells)]
        entries.append(f"{term}\n: {' '.join(cells)}\n")
    return "\n".join(entries)


def replace_heading(level: int, title: str) -> str:
    """Drop the page's title, and move the other headings up one level."""
    if level == 1:
        return ""
    return f"# {title.upper()}" if level == 2 else f"## {title}"


def adapt_markdown(markdown: str, folder: Path) -> str:
    """Adapt everything except the code blocks.  `folder` is the page's folder in the project."""
    parts = FENCED_CODE.split(markdown)
    for i in range(0, len(parts), 2):
        text = re.sub(r"<!--.*?-->", "", parts[i], flags=re.DOTALL)
        text = LINK.sub(lambda link: replace_link(link[1], link[2], folder), text)
        text = TABLE.sub(lambda table: replace_table(table[0]), text)
        parts[i] = HEADING.sub(lambda heading: replace_heading(len(heading[1]), heading[2]), text)
    return "".join(parts)


def adapt_roff(roff: str) -> str:
    """Give the page the usual look of a man page, whichever version of lowdown wrote it."""
    roff = OLD_DEFINITION.sub(r".TP\n\1\n", roff)
    roff = re.sub(r"^\.TP \d+$", ".TP", roff, flags=re.MULTILINE)
    roff = re.sub(r'^\.IP "(\d+\.) *".*$', r'.IP "\1" 4', roff, flags=re.MULTILINE)
    roff = re.sub(r"^(\.S[HS])\n", r"\1 ", roff, flags=re.MULTILINE)
    # A terminal has no constant-width font, so show code in bold.
    roff = re.sub(r"\\f(C|\(CR|\(CB)", r"\\fB", roff)
    # Keep hyphens and apostrophes as ASCII, so that commands can be copied.
    roff = re.sub(r"^(?!\.).+$", lambda line: line[0].replace("-", r"\-").replace("'", r"\(aq"),
                  roff, flags=re.MULTILINE)
    # Indent code blocks, except the synopsis.
    roff = re.sub(r"(?<!\.SH SYNOPSIS\n\.LP\n)^(\.EX\n.*?^\.EE\n)", r".RS 2\n\1.RE\n", roff,
                  flags=re.MULTILINE | re.DOTALL)
    # Do not hyphenate or justify.  groff 1.23 needs HY and AD for that.
    return re.sub(r"^\.TH .*\n", r".nr HY 0\n.ds AD l\n\g<0>.nh\n.ad l\n", roff,
                  flags=re.MULTILINE)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lowdown", default="lowdown", help="the lowdown program")
    parser.add_argument("--version", required=True, help="the version for the page's footer")
    parser.add_argument("source", type=Path, help="NAME.SECTION.md, relative to the project's root")
    parser.add_argument("output", type=Path)
    arguments = parser.parse_args()

    name, section = arguments.source.stem.rsplit(".", 1)
    markdown = adapt_markdown(insert_help(arguments.source.read_text("utf-8")),
                              arguments.source.parent)
    roff = subprocess.run(
        [arguments.lowdown, "-s", "-tman", "--out-no-smarty", "--parse-no-autolink",
         "--parse-no-metadata", "--parse-no-super", "--parse-no-intraemph",
         "-M", f"title={name.upper()}", "-M", f"section={section}",
         "-M", f"source=chapterd {arguments.version}", "-M", f"volume={VOLUMES[section]}"],
        input=markdown, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    arguments.output.write_text(adapt_roff(roff), "utf-8")


if __name__ == "__main__":
    main()
