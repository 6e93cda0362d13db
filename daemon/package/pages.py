#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Copy the documentation that is to be installed.

The files keep their folders, so the relative links between them still work.  A link to a file
that is not installed, such as a source file, is replaced by its text.
"""
import argparse
import os
import re
import shutil
from pathlib import Path

from command_help import insert_help

RELATIVE_LINK = re.compile(r"!?\[([^\[\]]+)\]\(([^()\s:#]+)(#[^()\s]*)?\)")


def drop_dead_links(page: Path, installed: list[Path]) -> str:
    def replace(link: re.Match[str]) -> str:
        target = Path(os.path.normpath(page.parent / link[2]))
        return link[0] if target in installed else link[1]

    return RELATIVE_LINK.sub(replace, insert_help(page.read_text("utf-8")))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("output", type=Path, help="the directory to copy to")
    parser.add_argument("files", type=Path, nargs="+", help="relative to the project's root")
    arguments = parser.parse_args()

    for file in arguments.files:
        copy = arguments.output / file
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == ".md":
            copy.write_text(drop_dead_links(file, arguments.files), "utf-8")
        else:
            shutil.copyfile(file, copy)


if __name__ == "__main__":
    main()
