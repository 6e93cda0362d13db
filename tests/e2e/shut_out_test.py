# SPDX-License-Identifier: MPL-2.0
"""What a suspended or revoked chapter can still do, and how its members find a new chapter."""
import csv
import io
import json
import os
import signal
from concurrent.futures import ThreadPoolExecutor

from dated import Dated
from federation import MENDED, Federation, check, main, wait_until

PAID = {"joined": "2019-03-04", "expires": "2099-05-06"}


def add(node, name, **fields):
    return node.add(name=name + " Example", email=name.lower() + "@example.org", **fields)["id"]


def member(node, member_id):
    return node.ask("members.get", id=member_id)["member"]


def erase(node, member_id, *options):
    code, out, _ = node.ctl("--json", "members", "erase", member_id, *options, check=False)
    return code, json.loads(out)


def write(f, name, text):
    path = os.path.join(f.dir, name)
    with open(path, "w") as file:
        file.write(text)
    return path


def rejected(path):
    with open(path.replace(".csv", ".rejects.csv"), encoding="utf-8-sig") as file:
        return file.read()


def shut_out(f, node, command, word):
    f.hq.ask("chapters." + command, chapter=node.code)
    wait_until(lambda: node.ask("status")["node"]["state_detail"] == word, MENDED, word)


def is_cut_off(node, member_id, word, *options):
    """Erase a member, and check that the chapter says where the data remains."""
    code, report = erase(node, member_id, *options)
    check(code == 4 and not report["done"] and not report["clean"], report)
    check(report["cut_off"] == word and report["purged_here"], report)
    check(report["confirmed"] == [node.code] and "hq" in report["missing"], report)
    remain = report["remains"][0]
    check(remain["kind"] == "cut_off" and "members erase " + member_id in remain["remedy"], remain)
    check(member_id in str(node.ask("status")["alarms"]), "the status names the erased member")


def only_unsubscribes(f, fr, ids):
    for args in (("members", "add", "name=New", "mail=no"),
                 ("members", "edit", ids["Uma"], "mail=yes"),
                 ("members", "edit", ids["Uma"], "mail=no", "city=Metz"),
                 ("members", "remove", ids["Uma"]),
                 ("import", write(f, "new.csv", "name,email\nNew One,new@example.org\n"),
                  "--apply")):
        code, _, error = fr.ctl(*args, check=False)
        check(code == 1 and "suspended" in error, (args, code, error))
    result = fr.json("members", "edit", ids["Uma"], "mail=no")
    check([w["code"] for w in result["warnings"]] == ["cut-off"], result)

    path = write(f, "list.csv", "name,email,city,mail\nIda Example,ida@example.org,,no\n"
                 "Ivo Example,ivo@example.org,Metz,no\nNew One,new@example.org,,no\n")
    for options in ((), ("--apply",)):
        code, out, error = fr.ctl("import", path, *options, check=False)
        check(code == 4 and "mailing lists" in error, (code, out, error))
    check("Ida" not in rejected(path) and rejected(path).count("suspended") == 2, rejected(path))
    check("city" not in member(fr, ids["Ivo"]), "only the unsubscription is imported")


def erases_and_unsubscribes(f, fr):
    ids = {name: add(fr, name) for name in ("Erna", "Uma", "Ida", "Ivo")}
    wait_until(lambda: f.files_contain("hq", "ivo@example.org"), MENDED, "HQ has the members")
    shut_out(f, fr, "suspend", "suspended")
    only_unsubscribes(f, fr, ids)
    f.pass_to("2031-07-01 12:00")  # a count date, which fr cannot count
    is_cut_off(fr, ids["Erna"], "suspended")
    check(not f.files_contain("fr", "erna@example.org"), "the chapter's files are clean")
    check(member(f.hq, ids["Erna"])["name"] == "Erna Example", "HQ still has the member")

    f.hq.ask("chapters.resume", chapter="fr")
    fr.stop()
    fr.start()  # dials at once
    code, report = erase(fr, ids["Erna"], "--wait", "60")
    check(report["cut_off"] is None and "hq" in report["confirmed"], report)
    check(not f.files_contain("hq", "erna@example.org"), "HQ's files are clean")
    for name in ("Uma", "Ida", "Ivo"):
        check(member(f.hq, ids[name]).get("mail") == "no", name + " is unsubscribed at HQ")
    f.signed("2031-07-01")
    check(any(line.startswith("fr ") and "counted late" in line
              for line in f.hq.ctl("days", "show", "2031-07-01")[1].splitlines()),
          "the tally says so")


def unaware_and_killed():
    with Federation() as f:
        fr = f.join("fr")
        erna = add(fr, "Erna")
        f.hq_has_all()
        f.hq.process.send_signal(signal.SIGSTOP)  # so the horizon cannot move
        fr.ask("members.erase", id=erna)
        fr.status()  # meanwhile, the history is purged
        fr.kill()  # before the compaction
        f.hq.process.send_signal(signal.SIGCONT)
        f.hq.ask("chapters.suspend", chapter="fr")
        fr.start()
        wait_until(lambda: fr.ask("members.erase", id=erna)["cut_off"], MENDED, "HQ refuses fr")
        is_cut_off(fr, erna, "refused")
        check(not f.files_contain("fr", "erna@example.org"), "the chapter's files are clean")


def are_not_current(f, be, ids):
    _, out, error = f.hq.ctl("--json", "members", "list", "--expires-before", "2100-01-01")
    check(json.loads(out) == [] and "--chapter be" in error, (out, error))
    _, out, error = f.hq.ctl("--json", "members", "list", "--chapter", "be")
    check(len(json.loads(out)) == 4 and "revoked" in error, (out, error))
    _, out, error = f.hq.ctl("--json", "members", "list", "--search", "Ada")
    check([m["id"] for m in json.loads(out)] == [ids["Ada"]] and "revoked" in error, (out, error))
    found = f.hq.ask("members.find", search="Ada")
    check((found["found"], found["active"]) == (1, 0) and found["revoked"][0]["shown"], found)
    check(found["counted"] == 0, found)
    found = f.hq.ask("members.find", search="Ada", status="active")
    check(found["members"] == [] and found["active"] == 0, found)
    check(found["revoked"] == [{"chapter": "be", "members": 1, "shown": False}], found)
    check(f.hq.ask("members.find", search="Ada", chapter="be")["found"] == 1, "named, it is found")
    check("revoked" in f.hq.ctl("members", "show", ids["Ada"])[2], "show says so")
    for node, options in ((be, ()), (f.hq, ("--chapter", "be"))):
        _, out, error = node.ctl("export", "--for", "mailchimp", *options)
        check("@" not in out and "revoked" in error, (out, error))
        out = node.ctl("export", "--for", "mailchimp-unsubscribed", *options)[1]
        check("ada@example.org" in out, out)


def are_taken_in(f, be, lu, ids, old):
    code, _, error = f.hq.ctl("members", "edit", ids["Ada"], "name=Ada", check=False)
    check(code == 1 and "import its export" in error, "an edit takes nobody in: " + error)
    code, _, error = lu.ctl("export", "--chapter", "be", check=False)
    check(code == 1 and "only HQ" in error, error)
    members = {name: member(be, ids[name]) for name in ("Ada", "Lea", "Una")}
    own = be.ctl("export")[1]
    at_hq = f.hq.ctl("export", "--chapter", "be")[1]
    check("Liege" in own and "Liege" not in at_hq, "HQ lacks the private fields")
    check(len(list(csv.DictReader(io.StringIO(at_hq)))) == 4, at_hq)

    check(lu.ctl("import", old, "--apply", check=False)[0] == 4, "one row is refused")
    check("Gone" in rejected(old) and "was erased" in rejected(old), rejected(old))
    seq = lu.feeds()["lu"]
    for text in (own, at_hq):
        lu.ctl("import", write(f, "again.csv", text), "--apply")
    check(lu.feeds()["lu"] == seq, "another import changes nothing")
    f.agree(nodes=[f.hq, lu])
    f.hq_has_all(without=["be"])
    for name, before in members.items():
        for node in (lu, f.hq):
            after = member(node, ids[name])
            check(after["chapter"] == "lu", after)
            check(all(after.get(field) == before.get(field)
                      for field in ("joined", "expires", "status", "mail")), (before, after))
    history = f.hq.ask("members.history", id=ids["Ada"])
    check(history["record"]["chapter"] == "lu" and history["copies"], history)
    lu.ctl("members", "edit", ids["Ada"], "city=Esch")


def stay_in_one_chapter(f, lu, ids, old):
    report = lu.ask("members.erase", id=ids["Lea"])
    check(any(r["kind"] == "former_chapter" and r["id"] == ids["Lea"] for r in report["remains"]),
          "the erasure names the revoked chapter's copy: %s" % report)
    f.agree(nodes=[f.hq, lu])
    check(f.hq.ctl("import", old, "--apply", check=False)[0] == 4, "HQ takes nobody")
    reasons = rejected(old)
    check(reasons.count("erased") == 2 and reasons.count("another chapter") == 3, reasons)


def test_revoked():
    with Federation() as f:
        be, lu = f.join("be"), f.join("lu")
        ids = {"Ada": add(be, "Ada", city="Liege", **PAID), "Gone": add(be, "Gone"),
               "Lea": add(be, "Lea", status="left", **PAID),
               "Una": add(be, "Una", mail="no", **PAID), "Erna": add(be, "Erna")}
        old = write(f, "old.csv", be.ctl("export")[1])
        be.ask("members.erase", id=ids["Gone"])
        f.agree()
        f.hq_has_all()
        shut_out(f, be, "revoke", "revoked")
        f.agree(nodes=[f.hq, lu])
        code, _, error = be.ctl("members", "edit", ids["Ada"], "mail=no", check=False)
        check(code == 1 and "revoked" in error, error)
        be.ask("members.erase", id=ids["Erna"])
        are_not_current(f, be, ids)
        are_taken_in(f, be, lu, ids, old)
        stay_in_one_chapter(f, lu, ids, old)
        is_cut_off(be, ids["Erna"], "revoked", "--wait", "3600")
        check(not f.files_contain("be", "erna@example.org"), "the chapter's files are clean")
        f.check_logs()


def dissolved():
    with Federation() as f:
        be, ch, lu = f.join("be"), f.join("ch"), f.join("lu")
        add(be, "Otto")
        gone, cleo, erna = add(be, "Gone"), add(ch, "Cleo"), add(ch, "Erna")
        exports = {n.code: write(f, n.code + ".csv", n.ctl("export")[1]) for n in (be, ch)}
        f.agree()
        f.hq_has_all()
        f.hq.ask("chapters.revoke", chapter="be")
        f.hq.ask("members.erase", id=gone)
        f.hq.ctl("chapters", "dissolve", "be", "--into", "lu")
        wait_until(lambda: lu.json("members", "transfers"), MENDED, "lu has the offer")
        check(f.hq.ctl("import", exports["be"], "--apply", check=False)[0] == 4, "HQ takes nobody")
        text = rejected(exports["be"])
        check("erased member" in text and "being transferred to chapter lu" in text, text)
        lu.ctl("members", "transfers", "accept", "all")
        wait_until(lambda: not f.hq.ask("members.list", chapter="be")["members"], MENDED, "moved")
        f.agree(nodes=[f.hq, ch])
        check(ch.ctl("import", exports["be"], "--apply", check=False)[0] == 4, "ch takes nobody")
        text = rejected(exports["be"])
        check("was erased" in text and "already transferred to chapter lu" in text, text)

        f.hq.ctl("chapters", "dissolve", "ch")
        wait_until(lambda: not lu.ask("members.list", chapter="ch")["members"], MENDED, "purged")
        lu.ctl("import", exports["ch"], "--apply")
        check(member(lu, cleo)["chapter"] == "lu", "the member keeps the id")
        ch.ask("members.erase", id=erna)


def test_suspended_and_dissolved():
    """These cases mostly wait for the daemons' timers, so they run side by side."""
    with Dated() as f, ThreadPoolExecutor(2) as pool:
        others = [pool.submit(unaware_and_killed), pool.submit(dissolved)]
        erases_and_unsubscribes(f, f.join("fr"))
        f.check_logs()
        for case in others:
            case.result()


if __name__ == "__main__":
    main(test_revoked, test_suspended_and_dissolved)
