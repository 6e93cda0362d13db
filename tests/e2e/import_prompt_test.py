# SPDX-License-Identifier: MPL-2.0
"""An answer at the import's prompt does not cover an edit that is made while the prompt waits."""

import os

from console import DONE, Console
from federation import BIN, Federation, check, main
from support import equal, write


def test_an_edit_during_the_prompt():
    with Federation() as f, Console(f.dir, BIN + ":" + os.defpath) as console:
        ids = [f.hq.add(name=name, email=name + "@example.org", city="Metz")["id"]
               for name in ("Ann", "Bob")]
        path = write(f, "list.csv",
                     "Name,Email,City\nAnn,Ann@example.org,Nice\nBob,Bob@example.org,Pau\n")
        console.type("chapterctl -s %s import %s --apply; printf '\\nfinished with %%s\\n' $?\n"
                     % (f.hq.socket, path))
        console.read_until("Yes, apply")
        f.hq.ctl("members", "edit", ids[0], "city=Lille")
        console.type("1\n")
        screen = console.read_until(DONE)
        check("finished with 4" in screen and "Lille" in screen, screen)
        equal([f.hq.ask("members.get", id=x)["member"]["city"] for x in ids], ["Lille", "Pau"])


if __name__ == "__main__":
    main(test_an_edit_during_the_prompt)
