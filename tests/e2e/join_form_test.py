# SPDX-License-Identifier: MPL-2.0
"""A token with the scope apply adds a pending applicant, and learns nothing about the members."""

import concurrent.futures
import pathlib
import re
import shutil
import subprocess
import urllib.error
import urllib.parse
import urllib.request

from api import Api, add, equal, new_token, read
from applying import begin_applications, members
from federation import MENDED, SLOW, Federation, check, free_port_pair, main, wait_until
from list_server import written
from page_server import page_of
from skips import skip

LIMIT = 1000


def alarms(node):
    return [x["code"] for x in node.ask("status")["alarms"] if "form" in x["code"]]


def waiting(node, field="tags"):
    return sorted((x["name"], x.get(field)) for x in members(node) if x["status"] == "pending")


def seen(form, name, email=None, **fields):
    """Return all that the sender of a form can see."""
    email = email or name.split()[0].lower() + "@example.org"
    answer = form.send("POST", "/members", {"name": name, "email": email, **fields},
                       {"Idempotency-Key": "always the same"})
    return answer.code, {k: v for k, v in answer.headers.items() if k != "Date"}, answer.body


def check_fields(node, form):
    before = written(node)
    for name, value in {"status": "active", "id": members(node)[0]["id"], "external_id": "7",
                        "joined": "2001-01-01", "expires": "2099-01-01", "notes": "has paid",
                        "renewal_note_amount": "10", "tags": "board", "chapterd:mirrored": "yes",
                        "hq_link": "home", "hq_erased": "yes", "home": "fr", " Expires": "2099",
                        "External ID": "7", "chapter": "fr", "country": "Atlantis"}.items():
        code, _, body = seen(form, "Nia New", **{name: value})
        equal((code, body["field"]), (422, name))
    equal(form.expect(422, "POST", "/members", {"name": "Nia New"})["field"], "email")
    form.expect(400, "POST", "/members", {"name": "Eli", "email": "eli@example.org"}, again="true")
    equal(written(node), before)


def test_the_answer_reveals_nobody():
    people = ("Nia New", "Ana Active", "Lou Lapsed", "Fay Former", "Eli Erased", "Max Merged")
    with Federation() as f, page_of(f.join("fr")) as page:
        fr = f.nodes["fr"]
        form = Api(page, new_token(fr, "form", "apply"))
        ids = [add(fr, name=name, email=name.split()[0].lower() + "@example.org", status=status)
               for name, status in zip(people[1:], ("active", "lapsed", "left", "active", "left"))]
        fr.ctl("members", "erase", ids[3], "--wait", "30")  # its horizon takes a number too
        fr.ask("members.merge", id=ids[4], member=ids[0])
        before = members(fr)
        check_fields(fr, form)

        def same_for_all(code, **fields):
            with concurrent.futures.ThreadPoolExecutor(3) as pool:
                answers = list(pool.map(lambda name: seen(form, name, **fields),
                                        [name for name in people for _ in range(3)]))
            equal(answers, [(code, *answers[0][1:])] * len(answers))
            return answers[0][2]

        same_for_all(422, country="Atlantis")
        same_for_all(422, **{"field %d" % i: "x" * 4090 for i in range(4)})
        equal(same_for_all(202, status="pending", city="Metz", expires=""), {"received": True})
        equal(seen(form, "NEW, Nia", "Nia@Example.org")[0], 202)
        equal(seen(form, "Kid Active", "ana@example.org")[0], 202)
        equal(waiting(fr), [("Fay Former", "known-address"), ("Kid Active", "known-address"),
                            ("Lou Lapsed", "known-address"), ("Max Merged", None),
                            ("Nia New", None)])
        equal([x for x in members(fr) if x["status"] != "pending"], before)

        fr.apply([{"op": "put", "fields": {"name": "Robot %d" % i, "status": "pending"}}
                  for i in range(LIMIT - 6)])
        equal((alarms(fr), seen(form, "Last One")[0], alarms(fr)), ([], 202, ["join-form-closed"]))
        before = written(fr)
        full = same_for_all(409)
        equal((full["cause"], full["values"]), ("too-many-applicants", {"limit": LIMIT}))
        equal((seen(form, "Too Late")[2], written(fr)), (full, before))
        fr.ctl("web", "token", "revoke", "form")
        equal(alarms(fr), [])


def test_applicants_from_hq_leave_the_form_open():
    with Federation() as f, page_of(f.join("fr")) as page:
        fr = f.nodes["fr"]
        form = Api(page, new_token(fr, "form", "apply"))
        f.hq.apply([{"op": "put", "fields": {"name": "Person %d" % i, "applies_to": "fr"}}
                    for i in range(LIMIT)])
        wait_until(lambda: len(members(fr)) == LIMIT, MENDED, "the applicants arrive", 0.1)
        equal((seen(form, "Nia New")[0], alarms(fr)), (202, []))
        equal([x["status"] for x in fr.json("members", "list", "--search", "Nia")], ["pending"])


def test_the_manuals_handler():
    if shutil.which("php") is None:
        return skip("the package php-cli is not installed")
    with Federation() as f, page_of(f.hq) as page:
        for code in "de", "fr":
            f.join(code)
        begin_applications(f.hq, "de")
        section = read("client/doc/api.md").split("## A join form")[1]
        text = re.search("```php\n(.*?)```", section, re.S)[1]
        text = text.replace("https://members.example.org/api/v1", Api(page, None).url)
        check("https://" not in text, "the handler names another server")
        handler = pathlib.Path(f.dir, "join.php")
        handler.write_text(text)
        host = "127.0.0.1:%d" % free_port_pair()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

        def submit(**fields):
            body = urllib.parse.urlencode({"name": "Zoé Roy", "email": "zoe@example.org", **fields})
            try:
                with opener.open("http://" + host, body.encode(), 30 * SLOW) as answer:
                    return answer.read().decode()
            except urllib.error.HTTPError as error:
                return error.read().decode()
            except urllib.error.URLError:
                return None

        with subprocess.Popen([shutil.which("php"), "-S", host, handler], stderr=subprocess.DEVNULL,
                              env={"CHAPTERD_TOKEN": new_token(f.hq, "form", "apply")}) as php:
            try:
                wait_until(lambda: submit(email="zoe") == "Please check this field: email", 30,
                           "the handler answers")
                equal(submit(applies_to="xx"), "Please check this field: applies_to")
                for _ in range(3):
                    check("Thank you" in submit(applies_to="FR", status="active"), "it is taken")
                equal(waiting(f.hq, "applies_to"), [("Zoé Roy", "fr")])
                f.hq.ctl("members", "edit", members(f.hq)[0]["id"], "status=active")
                wait_until(lambda: waiting(f.nodes["fr"]), 30, "the chapter gets the applicant")
                submit(applies_to="fr")
                equal(waiting(f.hq), [])
                submit(applies_to="de, fr")
                equal(waiting(f.hq), [("Zoé Roy", "known-address")])
                f.hq.stop()
                check("try again later" in submit(), "the visitor is told")
            finally:
                php.terminate()


if __name__ == "__main__":
    main(test_the_answer_reveals_nobody, test_applicants_from_hq_leave_the_form_open,
         test_the_manuals_handler)
