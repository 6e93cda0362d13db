# SPDX-License-Identifier: MPL-2.0
"""An erasure survives restores, revocations and mergers, and a transfer is not taken for one."""

from dissolve_test import fill, listed, offers, settle
from erase_reach_test import CLEARED, back_up, holders, is_ok, members, restore, transfer, when_done
from federation import MENDED, Federation, check, main, wait_until
from hq_restore_test import recover, rekey


def close(f, node):
    del f.nodes[node.code]
    node.stop()


def restore_hq_alone(f, backup):
    for node in f.running():
        node.stop()
    restore(f, f.hq, backup)
    f.hq.start()
    recover(f)


def wait_gone(f, *ids):
    wait_until(lambda: not holders(f, *ids), CLEARED, "no file has the erased member", 0.1)


def test_hq_does_not_wait_for_the_chapter():
    """The chapter then loses its disk, and still gets the other members' names back."""
    with Federation() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        member, _ = fill(lu, "Quennevat", "Ysebaert")
        settle(f)
        backup = back_up(f, hq, "hq.backup")
        when_done(lu, member)
        lu.stop()
        restore(f, hq, backup)
        hq.start()
        wait_until(lambda: hq.feeds() == fr.feeds(), MENDED, "HQ fetches the feeds back")
        wait_gone(f)
        hq.ctl("verify", "--deep")
        recover(f)
        rekey(f, lu)
        check(set(listed(lu, "lu")) == {"Ysebaert"}, listed(lu, "lu"))
        wait_gone(f, member)


def forget_an_erasure(f, *absent):
    """lu erases a member and closes.  In the end only fr, which is stopped, knows of that."""
    fr, lu = f.join("fr"), f.join("lu")
    member, _ = fill(lu, "Quennevat", "Ysebaert")
    settle(f)
    backup = back_up(f, f.hq, "hq.backup")
    for node in absent:
        node.stop()
    lu.ask("members.erase", id=member)
    wait_until(lambda: len(fr.json("members", "list")) == 1, MENDED, "fr learns of the erasure")
    close(f, lu)
    restore_hq_alone(f, backup)
    return fr, member


def test_the_receiver_knows_of_the_erasure():
    with Federation() as f:
        fr, member = forget_an_erasure(f)
        f.hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        fr.start()
        wait_until(lambda: fr.json("members", "transfers"), MENDED, "the offers arrive")
        fr.ctl("members", "transfers", "accept", "all", check=False)
        wait_until(lambda: members(fr), MENDED, "fr takes a member in")
        check(set(listed(fr, "fr")) == {"Ysebaert"}, listed(fr, "fr"))
        wait_gone(f, member)


def test_the_erasure_is_remembered_after_two_moves():
    with Federation() as f:
        hq, be = f.hq, f.join("be")
        fr, member = forget_an_erasure(f, be)
        be.start()
        hq.ctl("chapters", "dissolve", "lu", "--into", "be")
        offers(be, 2)
        be.ctl("members", "transfers", "accept", "all")
        wait_until(lambda: len(members(be)) == 2 and not be.json("members", "transfers"),
                   MENDED, "no node here can know better")
        transfer(be, hq, listed(be, "be")["Quennevat"]["id"])
        fr.start()
        wait_gone(f, member)
        check(set(listed(be, "be")) == {"Ysebaert"} and not members(hq), "only she is erased")


def test_a_revocation_brings_nobody_back():
    with Federation() as f:
        fr, member = forget_an_erasure(f)
        f.hq.ctl("chapters", "revoke", "lu")
        fr.start()

        def agrees():
            check(len(fr.json("members", "list", "--chapter", "lu")) == 1, "she is back at fr")
            return fr.feeds() == f.hq.feeds()

        wait_until(agrees, MENDED, "fr follows HQ")
        wait_gone(f, member)
        check(set(listed(f.hq, "lu")) == {"Ysebaert"}, listed(f.hq, "lu"))


def test_an_erasure_passes_two_closed_chapters():
    with Federation() as f:
        hq, fr, lu, be = f.hq, f.join("fr"), f.join("lu"), f.join("be")
        (first,) = fill(fr, "Quennevat")
        settle(f)
        second = transfer(fr, lu, first)
        third = transfer(lu, be, second)
        settle(f)
        for node in (lu, be):
            close(f, node)
        hq.ctl("chapters", "revoke", "lu")
        hq.ctl("chapters", "dissolve", "be", "--into", "hq")
        wait_until(lambda: members(hq), MENDED, "HQ takes her in")
        when_done(hq, third)
        check(not holders(f, first, third), holders(f, first, third))


def test_an_erasure_reaches_the_chapter_of_an_imported_member():
    with Federation() as f:
        fr, lu, export = f.join("fr"), f.join("lu"), f.dir + "/lu.csv"
        (member,) = fill(lu, "Quennevat")
        lu.ctl("export", "-o", export)
        settle(f)
        close(f, lu)
        f.hq.ctl("chapters", "revoke", "lu")
        f.agree()
        fr.ctl("import", export, "--apply")
        when_done(fr, member)
        wait_gone(f, member)


def test_a_member_who_moved_may_return():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        first, other = fill(fr, "Quennevat", "Ysebaert")
        settle(f)
        backup = back_up(f, fr, "fr.backup")
        second = transfer(fr, hq, first)
        when_done(fr, other)  # this drops the tombstones
        restore(f, fr, backup)
        fr.start()
        wait_until(lambda: is_ok(fr) and not members(fr), MENDED, "fr recovers")
        settle(f)
        transfer(hq, fr, second)


if __name__ == "__main__":
    main(test_hq_does_not_wait_for_the_chapter, test_the_receiver_knows_of_the_erasure,
         test_the_erasure_is_remembered_after_two_moves, test_a_revocation_brings_nobody_back,
         test_an_erasure_passes_two_closed_chapters, test_a_member_who_moved_may_return,
         test_an_erasure_reaches_the_chapter_of_an_imported_member)
