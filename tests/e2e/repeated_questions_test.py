#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""A daemon that remembers what it may skip answers like one that has just started."""

import pathlib
import shutil
from typing import Any

from federation import MENDED, Federation, Node, check, main, wait_until

LIKE = {"email": "M7@example.org", "external_id": "8", "name": "Müller 9", "phone": "55500010",
        "spelling": "Mueller Anna"}


def answers(node: Node, ids: list[str]) -> list[Any]:
    return [node.ask("members.removed"),
            *(node.ask("members.history", id=member)["changes"] for member in ids),
            *(node.ask("members.list", chapter=node.code, like={key: [text]})[part]
              for key, text in {**LIKE, "id": ids[-1]}.items()
              for part in ("members", "others_active"))]


def compare_with_restart(node: Node, ids: list[str]) -> None:
    remembered = answers(node, ids)
    node.stop()
    for before, after in zip(remembered, answers(node.start(), ids)):
        check(before == after, f"{before} instead of {after}")


def test_undo_and_recovery() -> None:
    with Federation() as f:
        fr, path = f.join("fr"), pathlib.Path(f.dir, "list.csv")
        for city in "Lyon", "Nice":
            path.write_text("external_id,name,email,phone,city\n" + "".join(
                f"{n},Müller {n},m{n}@example.org,555{n:05},{city}\n" for n in range(100)), "utf-8")
            fr.ctl("import", str(path), "--apply", "--force")
        ids = [member["id"] for member in fr.ask("members.list", limit=4)["members"]]
        answers(fr, ids)
        fr.ctl("import", "undo", "2")
        fr.add(name="Anna Müller")
        answers(fr, ids)
        check(all(answers(fr, ids)), "a key has found nobody")
        compare_with_restart(fr, ids)
        fr.stop()
        shutil.copytree(fr.dir, fr.dir + ".copy", ignore=shutil.ignore_patterns("*.sock"))
        fr.start().ctl("members", "remove", ids[1])
        fr.ctl("members", "edit", ids[2], "status=lapsed")
        f.agree()
        f.hq.stop()
        fr.stop()
        shutil.rmtree(fr.dir)
        shutil.move(fr.dir + ".copy", fr.dir)
        answers(fr.start(), ids)  # The lost changes then arrive without history entries.
        f.hq.start()
        wait_until(lambda: fr.feeds()["fr"][0] == 2, MENDED, "fr has recovered")
        f.agree()
        check(len(fr.ask("members.removed")["members"]) == 1, "the removal is not listed")
        compare_with_restart(fr, ids)


if __name__ == "__main__":
    main(test_undo_and_recovery)
