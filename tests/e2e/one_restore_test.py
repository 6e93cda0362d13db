# SPDX-License-Identifier: MPL-2.0
"""What one restore must not change.  model_loss.py tries the same within a random history."""

import pathlib

from api import Api, api_of, new_token
from applying import approve, becomes, linked, sign_up
from dated import Dated
from federation import BIN, MENDED, check, main
from former import OLDEST, former_programs, restart
from restores import alarm, go_back, recover, save, settings


def until(f, question, text):
    return f.hurry_until(question, MENDED, text)


def members(node):
    return {m.get("name"): m for m in node.ask("members.list", chapter=node.code)["members"]}


def write_list(f, *rows):
    path = pathlib.Path(f.dir, "list.csv")
    path.write_text("name,email,expires\n" + "".join(
        "%s,%s@example.org,%s\n" % (name, name.split()[0], end) for name, end in rows))
    return str(path)


def test_settings_and_revocations():
    with Dated() as f, api_of(fr := f.join("fr")) as revoked:
        kept = Api(revoked.page, new_token(fr, "shop", "read"))
        fr.add(name="Old Member", status="left", expires="2030-06-23")
        paid = fr.add(name="Paul Martin", email="paul@example.org", expires="2031-06-21")["id"]
        fr.ctl("tiers", "preset", "minimal")
        save(fr)
        fr.ctl("web", "token", "revoke", "crm")
        fr.ctl("tiers", "preset", "default")
        fr.ctl("tiers", "set", "email=chapter", "expires=chapter")
        fr.ctl("members", "edit", paid, "expires=2032-06-21")
        fr.ctl("retention", "set", "1")
        fr.ctl("keys", "backup", "--replace")
        fr.ctl("source", "set", write_list(f, ("Ida Graf", "2033-01-31")))
        before = settings(fr)
        f.hurry_to(f.now() + 3)  # the withdrawal of the fields ends with a step of the horizon
        f.hq_has_all()
        f.hq.stop()
        f.pass_to("2031-06-22 12:00")
        go_back(fr)
        pathlib.Path(fr.dir, "chapterd.conf").write_text("backups_copied = yes\n")  # one machine
        fr.ctl("config", "reload")
        revoked.expect(503, "GET", "/members")
        Api(revoked.page, new_token(fr, "meanwhile", "read")).expect(200, "GET", "/members")
        fr.ctl("web", "token", "revoke", "meanwhile")
        f.hq.start()
        recover(fr)
        revoked.expect(401, "GET", "/members")
        kept.expect(200, "GET", "/members")
        check(settings(fr) == before, settings(fr))
        told, = fr.status()["alarms"]
        check(told["values"]["date"] == "2031-06-20" and "source set" in told["text"], told)
        f.pass_to("2031-06-25 12:00")
        f.pass_a_day()
        check(alarm(fr, "retention-paused") and "Old Member" in members(fr), "no pause")
        shown = fr.json("members", "show", paid)
        check([shown.get(name) for name in ("email", "expires", "status")]
              == ["paul@example.org", "2031-06-21", "active"], shown)
        f.pass_to("2031-06-29 12:00")
        f.pass_a_day()
        until(f, lambda: "Old Member" not in members(fr), "the retention rule resumes")


def test_a_rolled_back_machine_has_an_old_list():
    with Dated() as f, api_of(fr := f.join("fr")) as revoked:
        old = ("Ida Graf", "2032-01-31"), ("Omar Noel", "2032-01-31")
        fr.ctl("source", "set", write_list(f, *old), "--mode", "mirror")
        fr.ctl("source", "run")
        save(fr, "rollback")
        write_list(f, old[0], ("Omar Noel", "2033-01-31"))
        fr.ctl("source", "run")
        fr.add(name="Zoe Hand")
        fr.ctl("web", "token", "revoke", "crm")
        f.hq_has_all()
        f.hq.stop()
        fr.stop()
        f.ahead += 86400  # with both machines switched off
        go_back(fr, "rollback")
        revoked.expect(503, "GET", "/members")
        f.hq.start()
        recover(fr)
        path = write_list(f, *old)
        check(fr.ctl("source", "run", check=False)[0] == 1, "the source went on")
        check(fr.ask("source.show")["source"]["cause"] == "restored", "another cause")
        asked = fr.ctl("import", path, "--mode", "mirror", "--apply", check=False)
        check(asked[0] == 1 and "accept = restored " in asked[1] + asked[2], asked)
        check(members(fr)["Omar Noel"]["expires"] == "2033-01-31", "the renewal is undone")
        for end, accept in ("2034-01-31", ["--accept", "restored"]), ("2035-01-31", []):
            write_list(f, old[0], ("Omar Noel", end))
            fr.ctl("source", "run", *accept, check=False)
            check(members(fr)["Omar Noel"]["expires"] == end, "the source stays stopped")
        fr.ctl("import", path, "--absent", "lapse", "--force", "--apply")
        check(members(fr)["Zoe Hand"]["status"] == "active", "a list lapsed a member added by hand")


def test_hq_reads_its_people_back():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        hq.ctl("classes", "set", "student=no-vote")
        hq.ctl("days", "declare", "2031-07-01", "--for", "election")
        lu.ctl("tiers", "set", "language=chapter")
        ida = hq.add(name="Ida Graf", email="ida@example.org", language="de", applies_to="lu")["id"]
        until(f, lambda: members(lu), "Ida arrives")
        save(hq)
        hq.ctl("members", "edit", ida, "mail=no", "email=lost@example.org")
        hq.add(name="Eva Berg", member_class="student", applies_to="fr lu")
        hq.add(name="Omar Noel", member_class="student", applies_to="lu fr")
        alone = hq.add(name="Zoe Petit", email="Zoe@example.org")["id"]
        until(f, lambda: all("Omar Noel" in members(node) for node in (fr, lu)), "Omar arrives")
        fr.ctl("members", "applications", "approve", "all")
        f.agree()
        lu.stop()
        hq.stop()
        f.pass_to("2031-07-01 12:00")
        go_back(hq)
        recover(hq)
        hq.ctl("members", "edit", ida, "email=newest@example.org")
        f.hurry_to(f.now() + 61)  # HQ waits for offers before it opens the date
        lu.start()
        until(f, lambda: members(lu)["Ida Graf"]["email"] == "newest@example.org", "the edit wins")
        found = members(hq)
        check([found["Ida Graf"].get(name) for name in ("mail", "language")] == ["no", "de"], found)
        check(found["Omar Noel"]["applies_to"] == "lu fr", found)
        check(found["Eva Berg"]["applies_to"] == "fr lu", found)
        told = alarm(hq, "fields-lost")
        check(told["values"]["count"] == 1 and alone in told["text"], told)
        review = {row["chapter"]: row["reasons"] for row in f.signed("2031-07-01")["review"]}
        check(review["hq"] == ["restored"], review)
        hq.ask("days.close", date="2031-07-01")
        check(hq.json("roll", "quorum", "2031-07-01", "1/2")["voters"] == 2, "a student votes")
        path = write_list(f, ("Zoe Petit", "2033-01-31"))
        for _ in "without a name", "without an address":
            asked = hq.ctl("import", path, "--apply", check=False)
            check(asked[0] == 1 and "accept = restored-nameless " in asked[1] + asked[2], asked)
            hq.ctl("members", "edit", alone, "name=Zoe Petit")
        hq.ctl("members", "remove", alone)
        check(hq.ctl("import", path, "--apply", check=False)[0] == 4, "she was removed by hand")
        hq.ctl("import", "review", "all", "new")
        check(hq.ask("counts")["members"] == 4, members(hq))


def test_a_new_order_that_one_chapter_has_missed():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        ida = sign_up(hq, "Ida", "fr lu")
        in_fr = approve(fr, ida)
        approve(lu, ida)
        becomes(hq, ida, answers="fr:active lu:active")
        save(hq)
        lu.stop()
        hq.ctl("members", "edit", ida, "applies_to=lu fr", "name=Ida Graf")
        becomes(fr, in_fr, name="Ida Graf")
        f.agree()
        go_back(hq)
        recover(hq)
        becomes(hq, ida, name="Ida Graf", applies_to="lu fr", home="lu")


def test_hq_writes_before_it_notices_its_rollback():
    with Dated() as f, api_of(f.hq) as revoked:
        hq, fr = f.hq, f.join("fr")
        removed, erased, _ = (hq.add(name=name)["id"] for name in ("Ida Graf", "Max Roy", "Zoe Li"))
        save(hq, "rollback")
        hq.ctl("members", "remove", removed)
        hq.ask("members.erase", id=erased)  # which drops both tombstones
        hq.ctl("web", "token", "revoke", "crm")
        hq.ctl("tiers", "set", "country=hq")
        hq.add(name="Omar Noel", applies_to="fr")
        until(f, lambda: members(fr), "Omar arrives")
        f.agree()
        fr.stop()
        go_back(hq, "rollback")
        hq.add(name="Eva Early")
        hq.ctl("retention", "set", "5")
        fr.start()
        until(f, lambda: alarm(hq, "hq-recovering"), "HQ notices")
        fr.stop()
        recover(hq)
        revoked.expect(503, "GET", "/members")
        fr.start()
        until(f, lambda: {*members(hq)} == {"Zoe Li", "Omar Noel", "Eva Early"}, "all are back")
        revoked.expect(401, "GET", "/members")
        found = settings(hq)
        check(found["retention"] == 5 and ("country", "hq") in [
            (row["field"], row["tier"]) for row in found["tiers"]], found)


def test_no_head_shows_the_fork_of_a_rolled_back_hq():
    """The chapter has fetched the lost changes at once, so it has only their last head."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        f.agree()
        save(hq, "rollback")
        fr.stop()
        for number in range(20):
            hq.add(name="Lost %d" % number)
        fr.start()
        f.agree()
        fr.stop()
        go_back(hq, "rollback")
        f.hurry_to(f.now() + 4)
        hq.add(name="Ida Graf")
        fr.start()
        recover(hq)
        check("event=fork " not in pathlib.Path(hq.log).read_text(), "the test is void")
        until(f, lambda: hq.ask("counts")["memberships"] == 21, "HQ has both histories' members")


def test_a_rolled_back_hq_changes_no_past_result():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("days", "declare", "2031-07-01", "--for", "election")
        zoe = hq.add(name="Zoe Li", expires="2031-07-15")["id"]
        hq.ctl("classes", "set", "senior=vote")
        omar = sign_up(hq, "Omar", "fr", expires="2031-12-31", member_class="senior")
        approve(fr, omar)
        save(hq, "rollback")
        hq.add(name="Ida Graf")
        hq.add(name="Max Roy")
        hq.ctl("classes", "set", "student=vote")  # so fr rewrites its rows when HQ goes back
        hq.ctl("members", "remove", omar)
        linked(fr, omar, status="left")
        hq.ctl("members", "edit", zoe, "expires=2032-07-15")
        f.pass_to("2031-08-01 12:00")
        f.signed("2031-08-01")
        fr.stop()
        go_back(hq, "rollback")
        f.hurry_to(f.now() + 4)
        hq.ctl("offices", "add", "seat=secretary", "holder=Eva Early")
        fr.start()
        recover(hq)
        f.hurry_to(f.now() + 10)
        former, = fr.ask("retention.show", years=1, all=True)["members"]
        check(former["ended"] == "2031-06-20", former)
        check(f.signed("2031-07-01")["members"] == 3, "HQ has signed its outdated list")
        check(members(hq)["Zoe Li"]["status"] == "active", "a lapse has replaced a renewal")
        check(alarm(hq, "roll-lost"), "the outdated roll passes for the signed one")


def test_applications_that_no_version_confirms():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        zoe = sign_up(hq, "Zoe", "lu", status="pending")
        save(hq)
        hq.ctl("members", "edit", zoe, "applies_to=none", "status=active")
        ida = sign_up(hq, "Ida", "fr lu")
        eva = sign_up(hq, "Eva", "fr")
        becomes(hq, ida, answers="fr:pending lu:pending")
        becomes(hq, eva, answers="fr:pending")
        f.agree()
        hq.stop()
        for name, person in ("Ida", ida), ("Eva", eva):
            fr.add(name=name, email=name.lower() + "@example.org")
            linked(fr, person, status="active", hq_version=None)  # the two rows are merged
        go_back(hq)
        recover(hq)
        becomes(hq, eva, email="eva@example.org")
        becomes(hq, zoe, answers="lu:pending")
        found = (members(hq)["Ida"]["applies_to"], members(fr)["Ida"]["status"],
                 zoe in alarm(hq, "fields-lost")["text"])
        check(found == ("fr lu", "active", True), found)
        hq.ctl("members", "edit", zoe, "applies_to=none")
        linked(lu, zoe, status="left")


def test_settings_of_a_former_version_wait_for_the_operator():
    if not (former := former_programs(OLDEST)):
        return
    with Dated().using(former) as f:
        fr = f.join("fr")
        ida = fr.add(name="Ida Graf", email="ida@example.org", expires="2031-06-21")["id"]
        save(fr)
        fr.ctl("members", "year", "grace_days=60")
        fr.ctl("tiers", "set", "email=chapter")
        f.hq_has_all()
        f.pass_to("2031-06-25 12:00")
        fr.stop()
        restart(f.hq)
        f.bin = fr.bin = BIN
        go_back(fr)
        recover(fr)
        fr.ctl("members", "edit", ida, "email=new@example.org", "language=de")
        fr.ask("members.lapse")
        f.hq_has_all()
        shared = f.hq.json("members", "show", ida)
        check(shared["status"] == "active" and not {"email", "language"} & set(shared), shared)
        check("not shared until" in fr.ctl("import", write_list(f, ("Omar Noel", "2033-01-31")))[2],
              "an import does not say so")
        fr.ctl("members", "year", "grace_days=60")
        fr.ctl("tiers", "set", "email=chapter")
        check(alarm(fr, "sharing-limited") is None, "the alarm stays")
        until(f, lambda: "language" in f.hq.json("members", "show", ida), "new values are shared")


def test_a_restored_chapter_knows_whose_unsubscription_it_shows():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        ida = sign_up(hq, "Ida Graf", "fr", mail="no")
        ida_here = linked(fr, ida, mail="no")["id"]
        save(fr)
        fr.ctl("members", "edit", ida_here, "mail=no")
        omar = sign_up(hq, "Omar Joly", "fr", mail="no")
        linked(fr, omar, mail="no")
        f.hq_has_all()
        go_back(fr)
        recover(fr)
        for person in ida, omar:
            hq.ctl("members", "edit", person, "mail=", "language=de")
        found = [linked(fr, person, language="de").get("mail") for person in (ida, omar)]
        check(found == ["no", None], found)


def test_erased_people_apply_to_a_restored_chapter():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        ida = fr.add(name="Ida Graf", email="ida.graf@example.org")["id"]
        fr.ask("members.erase", id=fr.add(name="Omar Joly")["id"])
        save(fr, "rollback")
        f.agree()
        offer = fr.json("members", "transfer", ida, "--to", "lu")["id"]
        until(f, lambda: lu.ask("transfers.list")["transfers"], "the offer arrives")
        lu.ctl("members", "transfers", "accept", offer)
        until(f, lambda: members(lu) and not fr.ask("transfers.list")["transfers"], "she moves")
        f.hq_has_all()
        go_back(fr, "rollback")
        recover(fr)
        lu.ask("members.erase", id=members(lu)["Ida Graf"]["id"])
        until(f, lambda: "event=erased_after_transfer" in pathlib.Path(fr.log).read_text(),
              "fr follows the erasure")
        f.hurry_to(f.now() + 3)
        linked(fr, sign_up(hq, "Ida Graf", "fr"), status="pending")
        linked(fr, hq.add(name="Omar Joly", applies_to="fr")["id"], status="pending")
        f.check_logs(["event=recovering"])


def test_a_restored_chapter_dates_a_refusal():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        ida = sign_up(hq, "Ida Graf", "fr")
        member = linked(fr, ida)["id"]
        save(fr)
        f.hurry_to(f.now() + 2)
        fr.ctl("members", "edit", member, "status=left")
        f.pass_to("2031-06-28 12:00")
        fr.add(name="Omar Joly")
        hq.ctl("members", "edit", ida, "applies_to=none")
        until(f, lambda: members(fr)["Ida Graf"]["hq_link"] == "ended", "the link ends")
        f.hq_has_all()
        go_back(fr)
        recover(fr)
        former, = fr.ask("retention.show", years=1, all=True)["members"]
        check(former["ended"] == "2031-06-20", former)


def test_an_unsubscription_from_before_the_chapters_upgrade():
    if not (former := former_programs(OLDEST)):
        return
    with Dated().using(former) as f:
        hq, fr = f.hq, f.join("fr")
        ida = hq.add(name="Ida Graf", email="ida@example.org", mail="no", applies_to="fr")["id"]
        save(hq)
        hq.ctl("members", "edit", ida, "language=de")
        until(f, lambda: members(fr).get("Ida Graf", {}).get("language"), "the edit arrives")
        f.agree()
        hq.stop()
        fr.stop()
        f.bin = hq.bin = fr.bin = BIN
        fr.start().ctl("tiers", "set", "city=hq")
        go_back(hq)
        recover(hq)
        found = members(hq)["Ida Graf"]
        check([found.get(name) for name in ("email", "mail", "language")]
              == ["ida@example.org", "no", "de"], found)


if __name__ == "__main__":
    main(test_settings_and_revocations, test_a_rolled_back_machine_has_an_old_list,
         test_hq_reads_its_people_back, test_a_new_order_that_one_chapter_has_missed,
         test_hq_writes_before_it_notices_its_rollback,
         test_no_head_shows_the_fork_of_a_rolled_back_hq,
         test_a_rolled_back_hq_changes_no_past_result,
         test_applications_that_no_version_confirms,
         test_settings_of_a_former_version_wait_for_the_operator,
         test_a_restored_chapter_knows_whose_unsubscription_it_shows,
         test_erased_people_apply_to_a_restored_chapter, test_a_restored_chapter_dates_a_refusal,
         test_an_unsubscription_from_before_the_chapters_upgrade)
