#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""links.py DIRECTORY: check that every relative link in the Markdown files resolves.

The target of a link must exist inside DIRECTORY.  An anchor must name a heading of the target,
by the rules that code hosts use.  Prints each broken link, and exits with 1 if there are any.
"""
import functools
import os
import re
import sys
from pathlib import Path
from urllib.parse import unquote

FENCED_CODE = re.compile(r"^ *(`{3,}|~{3,}).*?^ *\1 *$", re.MULTILINE | re.DOTALL)
COMMENT = re.compile(r"<!--.*?-->", re.DOTALL)
INLINE_CODE = re.compile(r"(`+)(?:(?!\n\n).)+?\1", re.DOTALL)
# [text](target), [label]: target, and the HTML attributes href and src
LINK = re.compile(
    r"\]\(<?([^()\s>]+)|^ {0,3}\[[^]^][^]]*\]: +<?([^\s>]+)|\b(?:href|src)=\"([^\"]+)",
    re.MULTILINE)


def blank(pattern, text):
    """Delete the matches, but keep their newlines so that line numbers stay right."""
    return pattern.sub(lambda match: "\n" * match[0].count("\n"), text)


def prose(page):
    return blank(COMMENT, blank(FENCED_CODE, page.read_text("utf-8")))


@functools.cache
def anchors(page):
    text = prose(page)
    found = set(re.findall(r"<a (?:id|name)=\"([^\"]+)\"", text))
    for heading in re.findall(r"^#{1,6} +(.*?)[ #]*$", text, re.MULTILINE):
        heading = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading)
        anchor = first = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{first}-{repeats}"
        found.add(anchor)
    return found


def problem(root, page, link):
    """Say why a link is broken, or return None."""
    if re.match(r"[a-z][a-z0-9+.-]*:", link):
        return None
    path, _, anchor = unquote(link).partition("#")
    target = (page.parent / path).resolve() if path else page
    if not target.is_relative_to(root):
        return "the target is outside the project"
    if not target.exists():
        return "the target does not exist"
    if anchor and target.suffix == ".md" and anchor not in anchors(target):
        return "the target has no such heading"
    return None


def pages(root):
    """Find the Markdown files, except those in hidden, build and dependency directories."""
    for folder, subfolders, files in os.walk(root):
        subfolders[:] = sorted(
            name for name in subfolders
            if not name.startswith(".") and name != "node_modules"
            and Path(folder, name) != root / "build"
            and not Path(folder, name, "CMakeCache.txt").exists())
        yield from (Path(folder, name) for name in sorted(files) if name.endswith(".md"))


def main():
    root = Path(sys.argv[1]).resolve()
    links = broken = 0
    for page in pages(root):
        text = blank(INLINE_CODE, prose(page))
        for match in LINK.finditer(text):
            link = match[match.lastindex]
            links += 1
            if reason := problem(root, page, link):
                broken += 1
                line = text.count("\n", 0, match.start()) + 1
                print(f"{page.relative_to(root)}:{line}: {link}: {reason}")
    print(f"Links checked: {links}.  Broken: {broken}.")
    return 1 if broken or not links else 0


if __name__ == "__main__":
    sys.exit(main())
