# SPDX-License-Identifier: MPL-2.0
"""The work that a large import causes at the other nodes on a fast network (R12.20)."""

from federation import MENDED, Federation, check, main, wait_until

BATCH = 4000
BATCHES = 5  # more than one turn applies, so a single answer would make a node copy the feed


def seq_of_fr(node):
    return node.ask("status", chapter="fr")["feeds"][0]["seq"]


def add_batches(fr):
    for batch in range(BATCHES):
        fr.ask("members.apply", 60, brief=True, ops=[
            {"op": "put", "fields": {"name": "N%d %d" % (batch, n), "country": "FR"}}
            for n in range(BATCH)])


def catch_up(node, fr):
    """Start the node, and return the work that it has done when it has all changes of fr."""
    seq = seq_of_fr(fr)
    node.start()
    wait_until(lambda: seq_of_fr(node) == seq, MENDED, node.code + " has the import", 0.1)
    work = node.counters()
    check(work["mismatches"] == 0 and work["messages_malformed"] == 0, work)
    return work


def test_an_import_is_applied_in_steps():
    """The receivers are stopped meanwhile, so that they lack the whole import on any machine."""
    with Federation() as f:
        fr, be = f.join("fr", listen=False), f.join("be", listen=False)
        fr.add(name="First")
        f.agree(origins=3)
        f.hq_has_all()
        be.stop()
        f.hq.stop()
        add_batches(fr)
        for node in (f.hq, be):
            work = catch_up(node, fr)
            check(work["snapshots_applied"] == 0, "%s copied the feed: %s" % (node.code, work))
            check(work["changes_applied"] >= BATCHES * BATCH, work)
            check(work["wants_sent"] < work["chunks_received"], "steps need no request each")
        f.hq_has_all()


def test_a_step_never_skips_an_overwritten_change():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        fr.add(name="First")
        f.agree(origins=2)
        f.hq_has_all()
        f.hq.stop()
        member = fr.add(name="Edited later")["id"]
        add_batches(fr)
        seq = seq_of_fr(fr)
        fr.apply([{"op": "put", "id": member, "fields": {"name": "Edited"}}])
        check(seq_of_fr(fr) == seq + 1, "the edit was made")
        catch_up(f.hq, fr)
        f.hq_has_all()


if __name__ == "__main__":
    main(test_an_import_is_applied_in_steps, test_a_step_never_skips_an_overwritten_change)
