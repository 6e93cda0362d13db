# SPDX-License-Identifier: MPL-2.0
"""Replace each link "Usage and options" in a manual with that command's help, as Markdown.

The help is read from the COMMAND() definitions, so that a cross-build need not run chapterctl.
"""
import ast
import re
from pathlib import Path

SOURCES = Path("client/commands")
LINK = re.compile(r"\[Usage and options\]\(\S*/help-(\S+)\.golden\)")
STRINGS = re.compile(r'(?:"(?:\\.|[^"\\])*"\s*)+')
# An indented term, and its description after two spaces or on the following lines.
ROW = re.compile(r"^  (\S.*?)(?:  |\n   )(.*\n(?:   .*\n)*)", re.MULTILINE)


def strings(code: str) -> list[str]:
    return [ast.literal_eval(f"({literals})") for literals in STRINGS.findall(code)]


def format_block(block: str) -> str:
    """Turn indented lines into a table if they describe terms, and otherwise into code."""
    rows = [f"| `{term}` | {' '.join(text.split())} |\n"
            for term, text in ROW.findall(block.replace("|", r"\|"))]
    if rows:
        return f"\n| Name | Meaning |\n|---|---|\n{''.join(rows)}\n"
    return f"\n```\n{re.sub('(?m)^  ', '', block)}```\n\n"


def read_help() -> dict[str, str]:
    options = re.findall(r'X\("(-.*)", "(.*)"\)', (SOURCES / "command.h").read_text("utf-8"))
    texts = {"all": format_block("".join(f"  {name}  {text}\n" for name, text in options))}
    for path in SOURCES.rglob("*.c"):
        for code in re.findall(r"(?ms)^COMMAND\(.*?\);$", path.read_text("utf-8")):
            noun, verb, usage, _, details = strings(code)[:5]
            name = f"{noun} {verb}".strip()
            # Break a long usage before an option, or else between two alternatives.
            lines = re.findall(r"\S.{0,63}(?:$|(?= [\[|]))|\S.{0,62}[| ]",
                               f"chapterctl {name} {usage}".strip())
            usage = "\n    ".join(lines)
            details = re.sub(r"(?m)(?:^  .*\n)+", lambda block: format_block(block[0]), details)
            texts[name.replace(" ", "-")] = f"\n\n```\n{usage}\n```\n\n{details}"
    return texts


def insert_help(markdown: str) -> str:
    texts = read_help() if LINK.search(markdown) else {}
    return LINK.sub(lambda link: texts[link[1]], markdown)
