# SPDX-License-Identifier: MPL-2.0
"""Find the terminal's words in a text of the web UI: options, commands and internal names.

The words come from the product's own tables.  browser.py applies the pattern to everything that a
page draws, and page_words_test.py to every text that a page can draw.

Only these elements are for an administrator, and may have such words:
- "Technical details", which is folded;
- `code` inside an element of the class for-administrator, whose text says what the command is for.
The values of form fields are not examined, such as the letter that explains the installation."""

import glob
import json
import os
import re

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../..")
FOR_ADMINISTRATOR = ".technical, .for-administrator code"


def names_in(files, pattern):
    names = set()
    for path in glob.glob(os.path.join(ROOT, files), recursive=True):
        with open(path, encoding="utf-8") as file:
            names.update(re.findall(pattern, file.read()))
    assert names, "%s has no table that matches %s" % (files, pattern)
    return names


def any_of(names):
    return "(?:%s)" % "|".join(sorted(name.replace(".", r"\.") for name in names))


def make_pattern(quotes_columns):
    """Return a regular expression that Python and JavaScript read alike.  A text that quotes the
    columns of a user's file may have a field's name in quotation marks."""
    row = r'\bX\("([a-z_.]+)"'
    commands = names_in("client/commands/**/*.c", r'\bCOMMAND\(\w+,\s+"([\w-]+)",\s+"([\w-]*)"')
    fields = names_in("proto/fields.h", row) | {"id", "seq"}
    internal = (fields | names_in("daemon/control/commands.h", row) |
                names_in("daemon/control/request.h", r"\bX\((\w+), FORM_") |
                names_in("client/import/languages/headers.h", r'\bX\(HOLDS_\w+, "(\w+)"') |
                names_in("daemon/**/settings.h", r"\bX\((\w+),"))
    quoted = {" ".join(words) for words in commands if words[1]}
    quoted |= set() if quotes_columns else fields
    return "|".join((
        r"(?<![\w-])--[a-z][a-z-]+",
        r"\bchapterctl\b",
        r"(?<![\w.@/-])%s(?![\w@-])" % any_of(name for name in internal if re.search("[_.]", name)),
        # These are also plain English, so they count only where they stand as names.
        r"[\"`«(]\s?%s\s?[\"`»)]" % any_of(quoted),
        r"\(%s\)" % any_of(fields),
        r"(?<![\w?&])%s ?=" % any_of(fields)))


PATTERN = make_pattern(quotes_columns=False)

# Report each finding as an error in the browser's log, which outlasts the page.
WATCH = """(() => {
if (/^.(?!(guide|index)[.]html).+[.]html$/.test(location.pathname)) {
    return; /* a manual that explains commands */
}
const pattern = new RegExp(%s);
const examine = (text, element) => {
    if (pattern.test(text ?? "") && element?.isConnected && !element.closest(%s)) {
        console.error(`The page shows the terminal's word ${pattern.exec(text)[0]} in: ${text}`);
    }
};
const visit = (node) => {
    if (node instanceof Text) {
        examine(node.data, node.parentElement);
    } else if (node instanceof Element) {
        ["title", "placeholder", "aria-label"]
            .forEach((name) => examine(node.getAttribute(name), node));
        node.childNodes.forEach(visit);
    }
};
new MutationObserver((changes) => changes.forEach(({ type, target, addedNodes }) =>
    type === "childList" ? addedNodes.forEach(visit) : visit(target)))
    .observe(document, { subtree: true, childList: true, characterData: true });
})();""" % (json.dumps(make_pattern(quotes_columns=True)), json.dumps(FOR_ADMINISTRATOR))
