# SPDX-License-Identifier: MPL-2.0
"""Check that the sample of `chapterctl status` in README.md has the real columns."""

import os

from federation import Federation, check, main

README = os.path.join(os.path.dirname(__file__), "..", "..", "README.md")


def table_headers(text):
    return [line.split() for line in text.splitlines() if line.startswith("CHAPTER ")]


def test_status_sample_has_the_real_columns():
    with open(README, encoding="utf-8") as file:
        shown = table_headers(file.read())
    with Federation() as f:
        f.join("fr")
        real = table_headers(f.hq.ctl("status")[1])
    check(real, "chapterctl status prints no table of chapters")
    check(shown == real, "README.md shows the columns %s, but the real ones are %s" % (shown, real))


if __name__ == "__main__":
    main(test_status_sample_has_the_real_columns)
