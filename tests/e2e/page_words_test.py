# SPDX-License-Identifier: MPL-2.0
"""No text of the web UI, in any language, has an option, a command or an internal name."""

import glob
import json
import os
import re
import subprocess

from federation import check, main
from terminal_words import PATTERN, ROOT


def texts_of(catalog):
    """Return the texts of each entry: the English ones, then their translations."""
    entries = (re.findall(r'^msg\S+ ((?:".*"\n?)+)', block, re.M)
               for block in catalog.split("\n\n"))
    return [["".join(map(json.loads, lines.splitlines())) for lines in entry]
            for entry in entries if entry]


def extract(files, *options):
    found = subprocess.run(["xgettext", "--from-code=UTF-8", "-o", "-", "-k", "-k_", *options,
                            *glob.glob(os.path.join(ROOT, files))], check=True, capture_output=True)
    return texts_of(found.stdout.decode())[1:]  # without the header


def test_the_pattern_tells_names_from_english():
    for text in ("use --again", "run chapterctl web", 'try "members add"', "review: (external_id)",
                 '"expires" is empty', "set mail=no", "set history_days", "members.find failed",
                 "le champ «\u00a0kind\u00a0»"):
        check(re.search(PATTERN, text), "not found in: " + text)
    for text in ("It expires soon.", "The members show up.", '"Name" is empty',
                 "first_name@example.org"):
        check(not re.search(PATTERN, text), "found in: " + text)


def test_texts_of_the_pages():
    entries = (extract("client/web/page/*.js", "-kn_:1,2") +
               extract("client/web/*.c", "-kN_", "-kreply_error:3") +
               extract("client/web/*.c", "-kreply_error:4"))
    english = {entry[0] for entry in entries} - {""}
    check({"Add a member", "the web UI does not allow this request"} <= english, "texts are missed")
    for path in glob.glob(os.path.join(ROOT, "client/po/*.po")):
        with open(path, encoding="utf-8") as file:
            entries += [entry for entry in texts_of(file.read()) if entry[0] in english]
    found = {text for entry in entries for text in entry
             if re.search(PATTERN, re.sub(r"\{\w+\}", "X", text))}
    check(not found, "the terminal's words are in:\n  " + "\n  ".join(sorted(found)))


def test_no_member_expires_in_french():
    """A membership can expire.  Said of a person, the word means to die."""
    with open(os.path.join(ROOT, "client/po/fr.po"), encoding="utf-8") as file:
        found = re.findall(r".*(?:(?:membres?|est|sont|comme) expirés?\b|\} (?:a|ont) expiré).*",
                           file.read())
    check(not found, found)


if __name__ == "__main__":
    main(test_the_pattern_tells_names_from_english, test_texts_of_the_pages,
         test_no_member_expires_in_french)
