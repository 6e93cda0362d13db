# SPDX-License-Identifier: MPL-2.0
"""Find the codes that a release's sources have and today's lack."""

import glob
import os
import re

from old_tests import ROOT

CODE = r'"([a-z][a-z0-9-]*)"'
# For each kind of code: the files, and the patterns that find the codes there.  The importer
# keeps some in macros and tables, so any word with a hyphen counts as one of its codes.
KINDS = {
    "alarm": ("daemon/**/*.c", [r"\b(?:ALARM|ALIAS)\(\s*" + CODE]),
    "refusal": ("daemon/**/*.c proto/**/*.c", [r"\bREFUSAL\(\s*" + CODE]),
    "warning": ("daemon/**/*.c client/**/*.c",
                [r"\[WARNING_\w+\] = \{\s*" + CODE, r"\bwarnings_add\([^,]+,\s*" + CODE]),
    "import": ("client/import/**/*.[ch]", [r"\bquestions_add\([^,]+,\s*" + CODE,
                                           r"\bnotices_add\((?:[^;\"]|\"\w+\")*?,\s*" + CODE +
                                           r',\s*"[^"]* ',
                                           r'"([a-z]+(?:-[a-z0-9]+)+)"']),
}


def codes_in(tree, kind):
    files, patterns = KINDS[kind]
    found = set()
    paths = [path for pattern in files.split()
             for path in glob.glob(os.path.join(tree, pattern), recursive=True)]
    for path in paths:
        with open(path, encoding="utf-8") as file:
            text = re.sub(r"(?s)/\* .*?\*/", "", file.read())
        for pattern in patterns:
            found.update(re.findall(pattern, text))
    return found


def find_gone(tree):
    gone = {}
    for kind in KINDS:
        released = codes_in(tree, kind)
        if not released:
            gone[kind] = "the patterns find no code in the release"
        for code in sorted(released - codes_in(ROOT, kind)):
            gone[f"{kind}:{code}"] = "the release has this code, and today's sources do not"
    return gone
