# SPDX-License-Identifier: MPL-2.0
"""A fixed limit may refuse, or shorten a list and say so.  It never changes a result silently."""

import os

from applying import approve, linked, record, sign_up
from dated import Dated
from dissolve_test import offers
from erase_reach_test import remains
from federation import HEARD, MENDED, Federation, check, main
from restores import alarm, go_back, recover, save


def add_all(node, members):
    results = node.ask("members.apply", ops=[{"op": "put", "fields": x} for x in members])
    return [result["id"] for result in results["results"]]


def join_idle(f, count):
    """Enroll chapters that never start, and return their codes."""
    return [f.join("c%d" % i, listen=False, start=False).code for i in range(count)]


def refused(node, words, *args):
    code, out, error = node.ctl(*args, check=False)
    check(code != 0 and words in error, (code, out, error))


def test_a_merge_drops_no_chapter():
    with Federation() as f:
        hq, codes = f.hq, join_idle(f, 9)
        keep = sign_up(hq, "Ida Graf", " ".join(codes[:5]))
        other = sign_up(hq, "Ida Graf", " ".join(codes[4:]), email="ida@example.org")
        refused(hq, "more than 8 chapters", "members", "merge", keep, other)
        hq.ctl("members", "edit", other, "applies_to=" + " ".join(codes[4:8]))
        hq.ctl("members", "merge", keep, other)
        check(record(hq, keep)["applies_to"].split() == codes[:8], record(hq, keep))


def test_a_restored_hq_finds_a_ninth_chapter():
    with Dated() as f:
        hq, codes, new = f.hq, join_idle(f, 8), [f.join(code) for code in ("be", "fr", "lu")]
        hq.ctl("days", "declare", "2031-07-01", "--currency", "EUR", "--rate", "individual=5")
        ida = sign_up(hq, "Ida Graf", " ".join(codes))
        save(hq)
        hq.ctl("members", "edit", ida, "applies_to=%s be fr lu" % " ".join(codes[3:]))
        for chapter in new:
            approve(chapter, ida)
        f.agree()
        go_back(hq)
        f.agree()
        f.hq_has_all(without=["hq"])
        rows = hq.ask("dues.estimate", date="2031-07-01")["rows"]
        billed = [row["chapter"] for row in rows if row["amount"]]
        check(billed == ["be"], ("billed", billed))
        recover(hq)
        f.hurry_until(lambda: record(hq, ida)["applies_to"] != " ".join(codes), MENDED,
                      "HQ reads the chapters back")
        check(record(hq, ida)["applies_to"].endswith(" be fr lu"), record(hq, ida))
        history = hq.ctl("members", "history", ida)[1]
        check(history.count("applies_to: was") == 1, "a chapter was dropped for a while")
        check(ida in alarm(hq, "fields-lost")["text"], alarm(hq, "fields-lost"))


def test_the_spelling_of_tags_among_many_members():
    with Federation() as f:
        ids = [x for _ in range(21) for x in add_all(f.hq, [{"name": "N"}] * 1000)]
        last = add_all(f.hq, [{"name": "Last", "Tags": "board"}])[0]
        check(last > max(ids), "the tagged member is not searched last")
        f.hq.ask("members.tag", ids=ids[:1], name="new")
        check(record(f.hq, ids[0]).get("Tags") == "new", record(f.hq, ids[0]))


def erase_and_list(node, member, kind):
    """Return the number of items of one kind in the report, and the text of the last one."""
    found = remains(node.ask("members.erase", id=member), kind)
    return len(found), found[-1]["text"]


def test_the_erasure_report_counts_all_files():
    with Federation() as f:
        hq = f.hq
        member = hq.add(name="Odile Quennevat")["id"]
        for i in [*range(12), 0]:
            hq.ask("import.begin", file="list-%d.csv" % i)
        for i in range(103):
            hq.ask("backup", file=os.path.join(f.dir, "%d.backup" % i))
        found = [erase_and_list(hq, member, kind) for kind in ("import", "backup")]
        check([count for count, _ in found] == [11, 11], found)
        check([text.split(",")[0] for _, text in found]
              == ["2 more imported files", "93 more backups"], found)


def test_the_erasure_report_counts_all_names():
    with Federation() as f:
        hq, name = f.hq, "Odile Quennevat"
        member, namesake, *_ = add_all(hq, [{"name": name}] * 104)
        for i in range(102):
            hq.ask("offices.add", fields={"seat": "seat-%d" % i, "holder": name})
        for _ in range(101):
            hq.ask("funding.add", fields={"source": name, "year": 2025, "amount": 500,
                                          "currency": "EUR"})
        for kind, more in (("office", "2 more offices "), ("income", "1 more income entry "),
                           ("duplicate", "3 more ")):
            count, text = erase_and_list(hq, member, kind)
            check(count == 101 and text.startswith(more), (kind, count, text))
        hq.ask("members.erase", id=namesake)
        check(erase_and_list(hq, member, "duplicate")[1].startswith("2 more "), "one is gone")


def test_open_transfers_hold_only_their_members():
    with Dated() as f:
        fr, lu, be = (f.join(code) for code in ("fr", "lu", "be"))
        add_all(lu, [{"name": "Moving %d" % i} for i in range(65)])
        f.agree()
        be.stop()
        lu.ctl("members", "transfer", "--all", "--to", "be")
        lu.add(name="Staying")
        f.hq_has_all()
        f.hq.stop()  # so that HQ has no link with be
        f.hq.start()
        f.hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()

        def holding():
            report = f.hq.ask("chapters.dissolve", chapter="lu")
            return report if report["held"] and not report["working"] else None

        report = f.hurry_until(holding, HEARD, "the transfers hold members")
        check((report["held"], report["offered"]) == (65, 1), report)
        check(list(offers(fr, 1)) == ["Staying"], "the offer")


def test_an_erasure_reaches_every_merged_record():
    with Federation() as f:
        hq = f.hq
        keep, last, undone, extra, *others = add_all(hq, [{"name": "Odile Quennevat"}] * 67)
        for i, other in enumerate(others):
            hq.ask("members.merge", member=(keep, last)[i % 2], id=other)
        hq.ask("members.merge", member=keep, id=last)
        for options in (), ("--dry-run",):
            refused(hq, "at most 64", "members", "merge", keep, extra, *options)
            refused(hq, "at most 64", "members", "merge", extra, keep, *options)
        # A merge that was undone keeps its place in the index.
        for other in add_all(hq, [{"name": "Someone Else"}] * 64):
            merged = hq.ask("members.merge", member=undone, id=other)
            hq.ask("bulk.undo", bulk=merged["bulk"], time=merged["time"])
        refused(hq, "at most 64", "members", "merge", undone, extra)
        hq.ask("members.merge", member=undone, id=other)

        def named():
            return sum("Quennevat" in hq.ctl("members", "history", other, check=False)[1]
                       for other in (last, *others[-2:]))

        check(named() == 3, "the history has the merged records")
        hq.ask("members.erase", id=keep)
        check(named() == 0, "a merged record was not erased")


def test_an_election_keeps_a_place_for_a_dropped_class():
    with Dated() as f:
        hq, day = f.hq, "2031-06-28"
        hq.ctl("classes", "set", "student=no-vote", *("c%d=vote" % i for i in range(15)))
        hq.ctl("days", "declare", day, "--for", "election")
        hq.ctl("classes", "set", "student=", "youth=no-vote")  # the election still follows
        f.pass_to("2031-06-27")
        refused(hq, "election on " + day, "classes", "set", "youth=", "senior=vote")
        hq.ctl("classes", "set", "youth=")
        refused(hq, "election on " + day, "classes", "set", "senior=vote")
        f.pass_to(day)
        f.signed(day)
        hq.ask("days.close", date=day)
        hq.ctl("classes", "set", "senior=vote")


def test_an_address_that_many_members_share():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()

        def offer(*names):
            add_all(lu, [{"name": name, "email": "office@example.org"} for name in names])
            lu.ctl("members", "transfer", "--all", "--to", "fr")
            return offers(fr, len(names))

        def arrived():
            f.hurry_until(lambda: not lu.ask("transfers.list")["transfers"], HEARD, "all arrive")

        for names in ["Moving %d" % i for i in range(40)], ["Second"], ["Third"]:
            offer(*names)
            fr.ctl("members", "transfers", "accept", "all")
            arrived()
        fr.add(name="Resident", email="office@example.org")
        for transfer in offer(*("Later %d" % i for i in range(40))).values():
            fr.ask("transfers.answer", id=transfer, answer="accept", confirm=True)
        arrived()
        offer("Resident Again")
        refused(fr, "already has that e-mail address", "members", "transfers", "accept", "all")


def test_many_edits_after_a_restore():
    with Dated() as f:
        hq, fr, _ = f.hq, f.join("fr"), f.join("lu")
        ida = sign_up(hq, "Ida Graf", "fr")
        save(hq)
        hq.ctl("members", "edit", ida, "mail=no", "email=lost@example.org")
        linked(fr, ida, email="lost@example.org")
        f.agree()
        fr.stop()
        go_back(hq)
        recover(hq)
        hq.ctl("members", "edit", ida, *("field%d=x" % i for i in range(40)))
        hq.ctl("members", "edit", ida, "email=newest@example.org")
        fr.start()
        f.hurry_until(lambda: record(hq, ida).get("mail") == "no", MENDED, "HQ reads it back")
        check(record(hq, ida)["email"] == "newest@example.org", record(hq, ida))


def test_too_many_tiers_name_the_limit():
    with Federation() as f:
        code, _, error = f.hq.ctl("tiers", "set", *("field%d=hq" % i for i in range(65)),
                                  check=False)
        check(code != 0 and "at most 64 fields" in error, error)


if __name__ == "__main__":
    main(test_a_merge_drops_no_chapter, test_a_restored_hq_finds_a_ninth_chapter,
         test_the_spelling_of_tags_among_many_members, test_the_erasure_report_counts_all_files,
         test_the_erasure_report_counts_all_names, test_open_transfers_hold_only_their_members,
         test_an_erasure_reaches_every_merged_record,
         test_an_election_keeps_a_place_for_a_dropped_class,
         test_an_address_that_many_members_share, test_many_edits_after_a_restore,
         test_too_many_tiers_name_the_limit)
