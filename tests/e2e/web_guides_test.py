# SPDX-License-Identifier: MPL-2.0
"""The web UI serves every page of the documentation, and the links between the pages work."""

import re
import sys
from collections import Counter
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote

from federation import Federation, check, main
from page_server import PageServer, page_of

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/golden"))

import links  # noqa: E402

SOURCES = [page for pattern in ("README.md", "client/doc/*.md", "daemon/doc/*.md", "proto/*.md")
           for page in sorted(ROOT.glob(pattern))]
# Secretaries and HQ's staff read these pages, and have no source tree.
GUIDES = ("guide", "hq", "own-tool", "terminal", "web")
# The other pages may name these files, which are not served.  Such a link becomes plain text.
NOT_SERVED = re.compile(r"CHANGELOG\.md|daemon/ARCHITECTURE\.md|.*\.(c|h|py)|"
                        r"(tests|proto/vectors|client/library/examples)(/.*)?")


class Served(HTMLParser):
    """A page as the server sends it to a browser that is not signed in."""

    def __init__(self, server: PageServer, name: str) -> None:
        super().__init__()
        self.links: list[str] = []
        self.anchors: list[str] = []
        code, _, body = server.request("GET", "/" + name)
        check(code == 200, f"{name} is not served")
        self.text: str = body.decode()
        self.feed(self.text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            check(name != "style", f"the browser would refuse the style of <{tag}>: {value}")
            if value and name == "id":
                self.anchors.append(value)
            elif value and name in ("href", "src"):
                self.links.append(unquote(value))


def links_to_keep(source: Path) -> list[str]:
    """Return the links of a Markdown page, as its served form must have them."""
    kept = []
    for match in links.LINK.finditer(links.blank(links.INLINE_CODE, links.prose(source))):
        link = unquote(match[match.lastindex])
        path, mark, anchor = link.partition("#")
        if path and ":" not in path:
            target = (source.parent / path).resolve().relative_to(ROOT)
            if source.stem not in GUIDES and NOT_SERVED.fullmatch(str(target)):
                continue
            link = re.sub(r"\.md$", ".html", target.name) + mark + anchor
        kept.append(link)
    return kept


def test_links() -> None:
    faults = []
    with Federation() as f, page_of(f.hq) as server:
        pages = {f"{source.stem}.html": Served(server, f"{source.stem}.html") for source in SOURCES}
        for source, (name, page) in zip(SOURCES, pages.items(), strict=True):
            faults += [f"{name} has lost its link to {link}"
                       for link in Counter(links_to_keep(source)) - Counter(page.links)]
            for link in page.links:
                path, _, anchor = link.partition("#")
                if ":" in path:
                    continue
                if path and path not in pages and server.request("GET", "/" + path)[0] != 200:
                    faults.append(f"{name}: {link}: the target is not served")
                elif anchor and pages[path or name].anchors.count(anchor) != 1:
                    faults.append(f"{name}: {link}: the target has no such anchor, or several")
        check(not faults, "\n".join(faults))
        check(all(f"{name}.html" in pages for name in GUIDES), "a guide's address has changed")
        check("<td><code>--color=auto|always|never</code>" in pages["chapterctl.1.html"].text,
              "the manual lacks the commands' options")


if __name__ == "__main__":
    main(test_links)
