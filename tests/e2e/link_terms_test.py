# SPDX-License-Identifier: MPL-2.0
"""What a chapter's member keeps when a link to HQ's record begins or goes: the class, the kind
and the end of the membership."""

import contextlib

from api import equal
from applying import approve, becomes, linked, record, sign_up
from dated import Dated
from days_test import fill
from federation import MENDED, check, main, wait_until
from restores import alarm
from sheet_story import ACCEPT, NEXT, THIS, cases, load


@contextlib.contextmanager
def federation():
    with Dated(begins="2031-03-10 12:00") as f:
        f.hq.ctl("members", "year", "ends=12-31")
        f.hq.ctl("classes", "set", "student=no-vote", "regular=vote")
        fr = f.join("fr")
        f.agree()
        yield f, f.hq, fr


def row(name, **cells):
    return {"name": name, "email": name.lower().replace(" ", ".") + "@example.org", **cells}


def answered(hq, person, answer="active"):
    becomes(hq, person, answers="fr:" + answer)
    return record(hq, person)


def test_hq_takes_the_class_and_the_kind_once():
    with federation() as (f, hq, fr):
        ida = fr.add(**row("Ida Graf", member_class="student"))["id"]
        fr.add(**row("Acme Ltd", kind="organization"))
        fr.add(**row("Omar Joly", member_class="student"))
        fr.add(**row("Old Firm", kind="organization", member_class="student", status="lapsed",
                     expires="2029-12-31"))
        people = [sign_up(hq, name, "fr") for name in ("Ida Graf", "Acme Ltd", "Old Firm")]
        people.append(sign_up(hq, "Omar Joly", "fr", member_class="regular"))
        equal([(x["kind"], x.get("member_class")) for x in (answered(hq, p) for p in people)],
              [("individual", "student"), ("organization", None), ("organization", None),
               ("individual", "regular")])
        becomes(fr, ida, member_class="student", hq_link="home")
        change, = hq.ask("bulk.list")["changes"]
        equal((change["name"], change["members"]), ("adopt", 3))
        hq.ask("bulk.undo", bulk=change["bulk"])
        becomes(fr, ida, member_class=None)
        for status in "pending", "active":
            fr.ctl("members", "edit", ida, "status=" + status)
            check("member_class" not in answered(hq, people[0], status), "HQ decides from now on")
        equal(record(hq, people[1])["kind"], "individual")


def test_an_affiliate_becomes_an_individual():
    with federation() as (f, hq, fr):
        fr.add(**row("Ida Graf", kind="affiliate"))
        fr.add(**row("Omar Joly", kind="affiliate"))
        fr.add(**row("Tom Ford", kind="affiliate", status="lapsed", expires="2029-12-31"))
        people = [sign_up(hq, "Ida Graf", "fr"), sign_up(hq, "Omar Joly", "fr", kind="individual"),
                  sign_up(hq, "Tom Ford", "fr")]
        equal([answered(hq, person)["kind"] for person in people],
              ["affiliate", "individual", "individual"])


def test_a_returning_member_brings_no_old_class():
    with federation() as (f, hq, fr):
        fr.add(**row("Ida Graf", kind="affiliate", member_class="student", status="left"))
        fr.add(**row("Acme Ltd", kind="organization", status="left"))
        people = [sign_up(hq, name, "fr") for name in ("Ida Graf", "Acme Ltd")]
        for person in people:
            linked(fr, person, status="pending")
            hq.ctl("members", "edit", person, "country=LU")  # HQ's layer is written again
            linked(fr, person, country="LU")
            approve(fr, person)
        equal([(x["kind"], x.get("member_class")) for x in (answered(hq, p) for p in people)],
              [("individual", None), ("organization", None)])


def test_a_second_record_takes_the_class_too():
    """The chapter's member still has the values of the first record, which HQ has removed."""
    with federation() as (f, hq, fr):
        ida = fr.add(**row("Ida Graf", member_class="student"))["id"]
        first = answered(hq, sign_up(hq, "Ida Graf", "fr"))["id"]
        becomes(fr, ida, hq_link="home")
        hq.ctl("members", "remove", first, "--confirm")
        becomes(fr, ida, hq_link="ended")
        second = sign_up(hq, "Ida Graf", "fr", status="left")
        answered(hq, second, "left")
        hq.ctl("members", "edit", second, "status=active")
        equal(answered(hq, second).get("member_class"), "student")
        becomes(fr, ida, member_class="student", hq_link="home")


def test_hq_is_told_what_it_takes():
    def add(name, *fields):
        words = ["%s=%s" % pair for pair in row(name, applies_to="fr").items()]
        result = hq.json("members", "add", *words, *fields)
        return [x["text"].split(". ")[0] for x in result.get("warnings", [])]

    with federation() as (f, hq, fr):
        fill(fr, 1001, email="frida.graf@example.org")  # a full page of other matches
        for name in "Ida Graf", "Omar Joly":
            fr.add(**row(name, member_class="student", kind="affiliate"))
        for name in "Acme Ltd", "Bolt Ltd":
            fr.add(**row(name, kind="organization"))
        f.agree()
        f.hq_has_all()
        equal(add("Ida Graf"), ["the chapter fr already has this member, so the record here gets "
                                "kind=affiliate and member_class=student from there"])
        equal(add("Omar Joly", "kind=individual", "member_class=regular"), [])
        equal(add("Tom Ford"), [])
        listed = [row("Acme Ltd", applies_to="fr", expires=THIS, kind=""),
                  row("Bolt Ltd", applies_to="fr", expires=THIS, kind="individual")]
        warning, = load(hq, listed)["warnings"]
        check(": 1, such as Acme Ltd." in warning["text"], warning)
        people = {x["name"]: x["id"] for x in hq.json("export")}
        equal([answered(hq, people[x["name"]])["kind"] for x in listed],
              ["organization", "individual"])


def test_hq_overrules_the_chapter_before_it_answers():
    with federation() as (f, hq, fr):
        for name in "Ida Graf", "Omar Joly":
            fr.add(**row(name, member_class="student", kind="affiliate"))
        f.agree()
        f.hq_has_all()
        fr.stop()
        people = [hq.add(**row(name))["id"] for name in ("Ida Graf", "Omar Joly")]
        for person in people:
            warning, = hq.json("members", "edit", person, "applies_to=fr")["warnings"]
            equal(warning["code"], "links-take-class")
            hq.ctl("members", "edit", person, "kind=individual")
        hq.ctl("members", "edit", people[0], "member_class=")
        fr.start()
        equal([(x["kind"], x.get("member_class")) for x in (answered(hq, p) for p in people)],
              [("individual", None), ("individual", "student")])


def test_a_later_answer_gives_no_class():
    with federation() as (f, hq, fr):
        ida = fr.add(**row("Ida Graf"))["id"]
        person = sign_up(hq, "Ida Graf", "fr")
        answered(hq, person)
        for status in "suspended", "active":
            fr.ctl("members", "edit", ida, "member_class=student", "status=" + status)
            check("member_class" not in answered(hq, person, status), "HQ decides from now on")


def test_a_relayed_answer_waits_for_the_class():
    with federation() as (f, hq, fr):
        lu = f.join("lu")
        people = [sign_up(hq, name, "fr") for name in ("Ida Graf", "Tom Ford")]
        ida, tom = (linked(fr, person, status="pending")["id"] for person in people)
        fr.ctl("members", "edit", ida, "member_class=regular")
        f.agree()
        hq.stop()
        fr.ctl("members", "edit", tom, "status=active")
        fr.ctl("members", "edit", ida, "member_class=student", "status=active")
        becomes(lu, ida, status="active")
        fr.stop()
        hq.start()
        becomes(hq, people[0], home="fr")  # by way of lu, which does not get the class
        fr.start()
        becomes(hq, people[0], answers="fr:active", member_class="student")
        becomes(hq, people[1], answers="fr:active", member_class=None)


def test_a_reviewed_link_keeps_the_class():
    with federation() as (f, hq, fr):
        fr.add(**row("Ida Graf", member_class="student"))
        person = sign_up(hq, "Ida Graf", "fr", email="graf@new.example")
        wait_until(lambda: fr.json("import", "review"), MENDED, "the chapter is asked")
        fr.ctl("import", "review", "all", "same")
        equal(answered(hq, person)["member_class"], "student")


def test_a_list_at_hq():
    with federation() as (f, hq, fr):
        load(fr, [row(name, member_class="student", expires=THIS)
                  for name in ("Ida Graf", "Omar Joly")])
        f.agree()
        result = load(hq, [row("Ida Graf", applies_to="fr", expires=THIS, Rate="Full"),
                           row("Omar Joly", applies_to="fr", expires=THIS, Rate="")],
                      "--answer", "member_class = Rate", "--answer", "class none = Full")
        warning, = result["warnings"]
        equal(warning["code"], "links-take-class")
        check(": 1, such as Omar Joly." in warning["text"], warning)
        people = {x["name"]: x["id"] for x in hq.json("export")}
        equal({name: answered(hq, x).get("member_class") for name, x in people.items()},
              {"Ida Graf": None, "Omar Joly": "student"})
        check("chapterd:" not in hq.ctl("--json", "export")[1], "the note is hidden")
        hq.ctl("import", "undo", str(result["import_id"]))
        equal(hq.json("export"), [])


def test_a_mirror_at_hq_decides():
    with federation() as (f, hq, fr):
        fr.add(**row("Ida Graf", member_class="student", kind="affiliate"))
        load(hq, [row("Ida Graf", applies_to="fr", expires=THIS, kind="individual",
                      member_class="")], "--mode", "mirror")
        person = answered(hq, hq.json("export")[0]["id"])
        equal((person["kind"], person.get("member_class")), ("individual", None))


def test_a_merger_is_no_first_answer():
    with federation() as (f, hq, fr):
        lyon = f.join("lyon")
        lyon.add(**row("Lea Roux", expires="life"))
        person = sign_up(hq, "Ida Graf", "lyon")
        ida = approve(lyon, person)
        becomes(hq, person, answers="lyon:active")
        lyon.ctl("members", "edit", ida, "member_class=student")
        f.agree()
        lyon.stop()
        hq.ctl("chapters", "dissolve", "lyon", "--into", "fr")

        def have_arrived():
            fr.ask("transfers.answer_all", answer="accept")
            return len(fr.json("members", "list", "--chapter", "fr", "--status", "active")) == 2

        f.hurry_until(have_arrived, MENDED, "both arrive")
        check("member_class" not in answered(hq, person), "HQ had decided")
        equal(fr.json("members", "list", "--undated"), [])


def test_a_merge_at_hq_is_no_first_answer():
    with federation() as (f, hq, fr):
        person = sign_up(hq, "Ida Graf", "fr")
        ida = approve(fr, person)
        answered(hq, person)
        fr.ctl("members", "edit", ida, "kind=organization")
        hq.ctl("members", "edit", person, "status=lapsed")
        becomes(fr, ida, status="lapsed", hq_link="extra")
        answered(hq, person, "lapsed")
        hq.ctl("members", "merge", person, hq.add(**row("Ida Graff"))["id"])
        equal(answered(hq, person)["kind"], "individual")


def test_a_return_to_another_chapter_ends_nothing_again():
    with federation() as (f, hq, fr):
        person = sign_up(hq, "Ida Graf", "fr")
        ida = approve(fr, person)
        hq.ctl("members", "edit", person, "status=left")
        becomes(fr, ida, status="left", hq_version=record(hq, person)["hq_version"])
        f.pass_to("2031-03-20 12:00")
        f.hurry_to(f.now() + 3)
        hq.ctl("members", "edit", person, "status=active", "applies_to=none")
        becomes(fr, ida, status="left", hq_version=record(hq, person)["hq_version"])
        former, = fr.ask("retention.show", years=1, all=True)["members"]
        equal(former["ended"], "2031-03-10")


def test_a_chapter_hears_of_a_lapse_before_the_renewal():
    with federation() as (f, hq, fr):
        f.join("lu")
        person = sign_up(hq, "Ida Graf", "fr", expires="2031-03-12")
        ida = approve(fr, person)
        f.agree()
        fr.stop()
        hq.ctl("members", "edit", person, "expires=2031-03-20")
        f.pass_to("2031-03-25 12:00")
        f.hurry_until(lambda: not hq.ask("members.lapse").get("clock_doubt"), MENDED, "the date")
        becomes(hq, person, status="lapsed")
        f.agree()
        hq.stop()
        fr.start()
        f.hurry_until(lambda: record(fr, ida)["status"] == "lapsed", MENDED, "the lapse arrives")
        former, = fr.ask("retention.show", years=1, all=True)["members"]
        equal(former["ended"], "2031-03-20")


def test_a_life_member_is_told():
    with federation() as (f, hq, fr):
        ida = fr.add(**row("Ida Graf", expires="life"))["id"]
        person = sign_up(hq, "Ida Graf", "fr")
        f.hurry_until(lambda: alarm(fr, "life-ends-at-hq"), MENDED, "the notice")
        equal(alarm(fr, "life-ends-at-hq")["values"]["member"], ida)
        becomes(fr, ida, expires=THIS)
        hq.ctl("members", "edit", person, "expires=life")
        f.hurry_until(lambda: not alarm(fr, "life-ends-at-hq"), MENDED, "the notice goes")
        becomes(fr, ida, status="active", expires=None)


def test_a_linked_member_needs_no_end_date():
    with federation() as (f, hq, fr):
        for name in "Ida Graf", "Tom Ford":
            fr.add(**row(name, expires=None))
        linked(fr, sign_up(hq, "Ida Graf", "fr", expires="life"), hq_link="home")
        equal([x["name"] for x in fr.json("members", "list", "--undated")], ["Tom Ford"])


def test_hq_dates_no_life_member_of_a_chapter():
    with federation() as (f, hq, fr):
        fr.add(**row("Ida Graf", expires="life"))
        fr.add(**row("Tom Ford", expires=None))
        for name in "Ida Graf", "Tom Ford":
            becomes(hq, sign_up(hq, name, "fr", expires=None), home="fr")
        equal([x["name"] for x in hq.json("members", "list", "--undated")], ["Tom Ford"])
        equal(hq.ask("members.find", undated=True, wait_ms=5000)["found"], 1)
        equal(len(hq.json("members", "renew", "--undated")), 1)
        fr.ctl("members", "year", "fee=hq")  # so the chapter's mark says nothing about the fee
        f.agree()
        f.hq_has_all()
        equal([x["name"] for x in hq.json("members", "list", "--undated")], ["Ida Graf"])
        hq.ctl("days", "declare", "2031-04-15", "--for", "election", "--paid-up")
        f.agree()
        f.pass_to("2031-04-15")
        f.signed("2031-04-15")
        equal([(x["name"], x["doubt"]) for x in hq.json("days", "show", "2031-04-15", "--names")],
              [("Ida Graf", "undated")])


def test_hqs_end_date_stays():
    with federation() as (f, hq, fr):
        ends = {"Ida Graf": "", "Omar Joly": "", "Lea Roux": "life", "Tom Ford": NEXT,
                "Mia Berg": "", "Eva Novak": ""}
        ids = {name: fr.add(**row(name, expires=end or None))["id"] for name, end in ends.items()}
        load(fr, [row("Eva Novak", status="active", expires="")], "--mode", "mirror")
        people = {name: sign_up(hq, name, "fr") for name in ends}
        for person in people.values():
            linked(fr, person, hq_link="home")

        def remove(name, **expected):
            hq.ctl("members", "remove", people[name], "--confirm")
            becomes(fr, ids[name], hq_link="ended", **expected)

        remove("Mia Berg", status="active", expires=None)  # HQ takes back a mistake
        f.pass_to("2031-05-10 12:00")
        hq.ctl("members", "edit", people["Omar Joly"], "status=lapsed")
        becomes(fr, ids["Omar Joly"], status="lapsed")
        remove("Ida Graf", status="active", expires=THIS)
        remove("Omar Joly", status="lapsed", expires=THIS)
        remove("Lea Roux", status="active", expires=None)
        remove("Tom Ford", status="active", expires=NEXT)
        remove("Eva Novak", status="active", expires=None)
        f.hurry_until(lambda: alarm(fr, "end-from-hq"), MENDED, "the notice")
        equal(alarm(fr, "end-from-hq")["values"], {"count": 1, "member": ids["Ida Graf"]})
        for name in "Ida Graf", "Omar Joly":  # the date goes with its reason
            hq.ctl("members", "restore", people[name])
            hq.ctl("members", "edit", people[name], "expires=life", "status=active")
            becomes(fr, ids[name], status="active", expires=None, hq_link="home")
        hq.ctl("members", "edit", people["Ida Graf"], "expires=" + THIS)
        becomes(fr, ids["Ida Graf"], expires=THIS)
        remove("Ida Graf", status="active", expires=THIS)
        fr.ctl("members", "renew", ids["Ida Graf"], "--until", NEXT)
        hq.ctl("members", "restore", people["Ida Graf"])
        becomes(fr, ids["Ida Graf"], expires=NEXT, hq_link="home")


def test_list_without_dates_is_told_of_hqs_end_date():
    with federation() as (f, hq, fr):
        rows = [row("Ida Graf", status="active"), row("Tom Ford", status="active")]
        load(fr, rows, "--answer", "paid_until = none")
        person = sign_up(hq, "Ida Graf", "fr")
        member = linked(fr, person, hq_link="home")["id"]
        f.pass_to("2032-05-10 12:00")
        hq.ctl("members", "edit", person, "status=lapsed")
        becomes(fr, member, status="lapsed")
        hq.ctl("members", "remove", person, "--confirm")
        becomes(fr, member, hq_link="ended", status="lapsed", expires=THIS)
        equal([(x["code"], x["name"]) for x in load(fr, rows)["warnings"]],
              [("edit-kept", "Ida Graf")])
        equal([(x["code"], x["name"]) for x in load(fr, rows, *ACCEPT)["warnings"]],
              [("overdue", "Ida Graf")])


if __name__ == "__main__":
    main(*cases(globals()))
