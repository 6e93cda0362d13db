# SPDX-License-Identifier: MPL-2.0
"""Test that a death is a fact of its own, which only an edit by hand takes back."""

from applying import approve, becomes, linked, record, sign_up
from days_test import equal, refused
from federation import Federation, check, main
from hq_restore_test import back_up, recover, restore

DEAD = {"status": "left", "deceased": "yes"}
ALIVE = {"status": "active", "deceased": None}


def fact(node, member):
    found = record(node, member)
    return {key: found.get(key) for key in DEAD}


def edit(node, member, *fields):
    """Edit a member, and return the codes of the warnings."""
    return [x["code"] for x in node.json("members", "edit", member, *fields).get("warnings", [])]


def stays_still(f):
    """Check that the nodes have stopped correcting each other."""
    f.agree()
    before = f.hq.feeds()
    f.agree()
    equal(f.hq.feeds(), before)


def test_a_death_reaches_every_record():
    with Federation() as f:
        hq = f.hq
        f.join_all([], ["fr", "de"])
        fr, de = f.nodes["fr"], f.nodes["de"]
        omar = sign_up(hq, "Omar", "fr de", expires="2099-12-31")
        in_fr, in_de = approve(fr, omar), approve(de, omar)
        records = (hq, omar), (fr, in_fr), (de, in_de)

        def everywhere(**expected):
            for node, member in records:
                becomes(node, member, **expected)

        becomes(hq, omar, answers="fr:active de:active")
        hq.stop()
        edit(fr, in_fr, "status=deceased")
        equal(fact(fr, in_fr), DEAD)
        hq.start()
        everywhere(**DEAD)
        check("deceased" not in record(de, in_fr), "another chapter sees the death")
        edit(hq, omar, "applies_to=de")  # a new application reopens no answer
        edit(hq, omar, "applies_to=fr de", "city=Lyon")

        # The other chapter corrects it, and HQ records and corrects it again.
        equal(edit(de, in_de, "deceased=no"), ["correction-waits"])
        everywhere(**ALIVE)
        edit(hq, omar, "deceased=2026-05-01")
        everywhere(status="left", deceased="2026-05-01")
        edit(hq, omar, "status=active")
        everywhere(**ALIVE)
        linked(fr, omar, hq_link="home")

        # A restored HQ learns of it again.
        backup = back_up(f)
        edit(fr, in_fr, "deceased=yes")
        everywhere(**DEAD)
        f.agree()
        restore(f, backup)
        recover(f)
        everywhere(**DEAD)
        edit(fr, in_fr, "status=active")
        everywhere(**ALIVE)
        stays_still(f)

        # A mistaken merge at HQ leaves the death with the person who has died.
        ida = sign_up(hq, "Ida", "fr", expires="2099-12-31")
        ida_in_fr = approve(fr, ida)
        edit(hq, omar, "deceased=yes")
        everywhere(**DEAD)
        hq.ctl("members", "merge", ida, omar)
        equal(fact(hq, ida), DEAD)
        linked(de, ida, **DEAD)
        linked(fr, ida, **DEAD)
        hq.ctl("members", "merge", ida, omar, "--undo")
        becomes(hq, ida, **ALIVE)
        linked(fr, omar, **DEAD)
        linked(fr, ida, id=ida_in_fr, **ALIVE)
        stays_still(f)
        equal([fact(hq, ida), fact(hq, omar)], [ALIVE, DEAD])


if __name__ == "__main__":
    main(test_a_death_reaches_every_record)
