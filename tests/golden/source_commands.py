# SPDX-License-Identifier: MPL-2.0
"""The golden commands of scheduled imports, in the format of golden_test.py."""

SOURCE_LIST = b"name,email\nAnna Weber,anna@example.org\nPaul Martin,paul.example.org\n"
SOURCES = [
    ("source-run-none", "hq", ["source", "run"], 1),
    ("source-set-wrong", "hq", ["source", "set", "LINK", "--absent", "drop"], 2),
    ("source-set", "hq", ["source", "set", "LINK", "--every", "90m"], 0),
    ("source-run-dry", "hq", ["source", "run", "--dry-run"], 4),
    ("source-run", "hq", ["source", "run"], 4),
    ("source-run-json", "hq", ["--json", "source", "run"], 4),
    ("source-show", "hq", ["source", "show"], 0),
    ("source-show-json", "hq", ["--json", "source", "show"], 0),
    ("source-show-word", "hq", ["source", "show", "fr"], 2),
    ("source-undo", "hq", ["import", "undo", "1"], 0),
    ("source-run-stopped", "hq", ["source", "run"], 1),
    ("source-show-stopped", "hq", ["source", "show"], 0),
    ("source-remove", "hq", ["source", "remove"], 0),
    ("source-set-json", "hq", ["--json", "source", "set", "LINK"], 0),
    ("source-remove-json", "hq", ["--json", "source", "remove"], 0),
    ("source-remove-none", "hq", ["source", "remove"], 1),
]
