# SPDX-License-Identifier: MPL-2.0
"""An answer at the import's prompt does not cover an edit that is made while the prompt waits."""

import os
import time

from console import DONE, Console
from federation import BIN, Federation, check, main, wait_until
from support import equal, write


def test_an_edit_during_the_prompt():
    with Federation() as f, Console(f.dir, BIN + ":" + os.defpath) as console:
        ids = [f.hq.add(name=name, email=name + "@example.org", city="Metz")["id"]
               for name in ("Ann", "Bob")]
        added_s = int(time.time())  # a member added in the import's own second counts as newer
        wait_until(lambda: time.time() > added_s + 1, 60, "the next second")
        path = write(f, "list.csv", "Name,Email,City\nAnn,Ann@example.org,Nice\n"
                     "Bob,Bob@example.org,Pau\nCy,Cy@example.org,Pau\n")
        console.type("chapterctl -s %s import %s --apply; printf '\\nfinished with %%s\\n' $?\n"
                     % (f.hq.socket, path))
        console.read_until("Yes, apply")
        f.hq.ctl("members", "edit", ids[0], "city=Lille")
        ids.append(f.hq.add(name="Cy", email="Cy@example.org", city="Brest")["id"])
        console.type("1\n")
        screen = console.read_until(DONE)
        check("finished with 4" in screen and "Lille" in screen, screen)
        equal([f.hq.ask("members.get", id=x)["member"]["city"] for x in ids],
              ["Lille", "Pau", "Brest"])


if __name__ == "__main__":
    main(test_an_edit_during_the_prompt)
