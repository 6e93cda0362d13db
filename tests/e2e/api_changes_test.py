# SPDX-License-Identifier: MPL-2.0
"""GET /changes: a copy that is kept as the manual says always equals the node's members."""

import concurrent.futures
import os
import random
import shutil

from api import Api, add, api_of, equal, member_list, new_token, own_members
from dated import Dated
from federation import CLEARED, MENDED, SLOW, Federation, check, main, wait_until


class Copy:
    def __init__(self, node, api, **query):
        self.node, self.api, self.query = node, api, query
        self.cursor, self.puts, self.seen = "", {}, []

    def step(self):
        """Apply one page.  Return whether there are more."""
        page = self.api.get("/changes", after=self.cursor, **self.query)
        for change in page["changes"]:
            if change["op"] == "put":
                self.puts[change["chapter"], change["id"]] = change
            elif change["op"] == "remove":
                self.puts.pop((change["chapter"], change["id"]), None)
            else:
                by = {"reset": "chapter", "erase": "id_hash"}[change["op"]]
                self.puts = {key: put for key, put in self.puts.items() if put[by] != change[by]}
        self.seen += page["changes"]
        self.cursor = page["cursor"]
        return page["more"]

    def catch_up(self):
        """Compare the copy with the node, and return the kinds of the changes on the way."""
        start = len(self.seen)
        while self.step():
            pass
        equal({key: put["member"] for key, put in self.puts.items()},
              {(x["chapter"], x["id"]): x for x in self.node.json("members", "list")})
        return [change["op"] for change in self.seen[start:]]


def erase(node, member):
    wait_until(lambda: node.ask("members.erase", id=member)["done"], CLEARED, "the erasure", 0.1)


def test_a_copy_stays_equal():
    with Federation() as f, api_of(f.hq) as api:
        ana, bo, cy, _ = (add(f.hq, name=name) for name in ("Ana", "Bo", "Cy", "Di"))
        copy = Copy(f.hq, api, limit=1)
        equal(copy.catch_up(), ["put"] * 4)
        id_hash = copy.puts["hq", ana]["id_hash"]
        for field in ("name=Anna", "phone=1"):
            f.hq.ctl("members", "edit", ana, field)
            equal(copy.catch_up(), ["put"])
        f.hq.ctl("members", "remove", bo)
        equal(copy.catch_up(), ["remove"])
        f.hq.kill()
        f.hq.start()
        equal(copy.catch_up(), [])
        f.hq.ctl("members", "remove", cy)  # The erasure also drops this tombstone.
        erase(f.hq, ana)
        equal(copy.catch_up(), ["reset", "put", "erase"])
        equal(copy.seen[-1], {"op": "erase", "chapter": "hq", "id_hash": id_hash})
        equal(copy.catch_up(), [])
        api.expect(400, "GET", "/changes", after=copy.cursor, chapter="hq")


def test_long_polling():
    with Federation() as f, concurrent.futures.ThreadPoolExecutor(17) as pool:
        def fill(client):
            """Start one request too many.  Its refusal shows that the other 16 are waiting."""
            cursor = client.get("/changes")["cursor"]
            polls = [pool.submit(client.send, "GET", "/changes", after=cursor, wait=50)
                     for _ in range(17)]
            refused = next(concurrent.futures.as_completed(polls, 45 * SLOW))
            equal(refused.result().code, 429)
            return [poll for poll in polls if poll is not refused]

        with api_of(f.hq) as api:
            equal(api.get("/changes", wait=1)["changes"], [])
            polls = fill(api)
            member = api.expect(201, "POST", "/members", {"name": "Ana"})["id"]
            equal({poll.result().body["changes"][0]["id"] for poll in polls}, {member})
            polls = fill(Api(api.page, new_token(f.hq, "old", "read")))
            f.hq.ctl("web", "token", "revoke", "old")
            add(f.hq, name="Secret")
            equal({poll.result().code for poll in polls}, {401})
            polls = fill(api)
        equal({poll.result().code for poll in polls}, {503})  # The server has stopped cleanly.


def test_random_edits_between_pages():
    rng = random.Random(1)
    with Federation() as f:
        fr = f.join("fr")
        with api_of(fr) as api, api_of(f.hq) as at_hq:
            api.expect(200, "POST", "/imports", member_list(25), apply=True)
            members = [x["id"] for x in own_members(fr)]
            copies = [Copy(fr, api, limit=3), Copy(f.hq, at_hq, limit=3)]
            for step in range(1, 161):
                rng.shuffle(members)
                kind = rng.choice(["name", "phone", "phone", "add", "remove"])
                if step % 70 == 0:
                    fr.ask("members.erase", id=members.pop())
                elif kind == "add":
                    members.append(add(fr, name="New %d" % step))
                elif kind == "remove":
                    fr.ask("members.remove", ids=[members.pop()], confirm=True)
                else:
                    fr.ask("members.save", id=members[0], fields={kind: str(step)})
                rng.choice(copies).step()
                if step % 40 == 0:
                    f.agree()
                    f.hq_has_all()
                    for copy in copies:
                        copy.catch_up()
            at_hq.expect(400, "GET", "/changes", after=copies[0].cursor)


def test_names_that_reach_hq_late():
    with Federation() as f, api_of(f.hq) as api:
        fr, _ = f.join("fr"), f.join("lu")
        f.agree()
        f.all_linked()
        f.hq.stop()
        member = add(fr, name="Ana", email="ana@example.org")
        f.agree()
        fr.stop()
        f.hq.start()
        f.agree()  # HQ has the member from lu, which knows no names.
        copy = Copy(f.hq, api)
        copy.catch_up()
        check("name" not in copy.puts["fr", member]["member"], copy.puts)
        equal(api.get("/changes").get("incomplete"), True)
        api.expect(503, "POST", "/membership-checks", {"email": "ana@example.org"})
        equal(copy.catch_up(), [])
        fr.start()
        f.hq_has_all()
        equal(copy.catch_up(), ["put"])
        check(api.is_active(email="ana@example.org"), "once HQ has the address")
        f.hq.ask("chapters.revoke", chapter="fr")
        copy.catch_up()
        equal(copy.puts["fr", member].get("revoked"), True)
        erase(f.hq, member)
        check("erase" in copy.catch_up(), copy.seen)


def test_a_restore():
    with Federation() as f:
        fr = f.join("fr")
        with api_of(fr) as api:
            member = add(fr, name="Ana", phone="1")
            backup = os.path.join(f.dir, "fr.backup")
            fr.ctl("backup", backup)
            fr.ctl("members", "edit", member, "phone=2")
            copy = Copy(fr, api)
            copy.catch_up()
            f.agree()
            fr.stop()
            shutil.rmtree(fr.dir)
            f.daemon("restore", backup, "--dir", fr.dir)
            fr.start()
            wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "the recovery")
            add(fr, name="Bo")  # The history is now as long as before.
            equal(copy.catch_up()[0], "reset")


def test_without_history():
    with Dated() as f, api_of(f.hq) as api:
        with open(os.path.join(f.hq.dir, "chapterd.conf"), "a") as file:
            file.write("history_days = 0\n")
        copy = Copy(f.hq, api)
        for code, phone in ((201, "1"), (200, "2")):
            member = api.expect(code, "PUT", "/members/by-external-id/1",
                                {"name": "Ana", "phone": phone})["id"]
            f.hq.stop()
            f.pass_to("2031-06-2%s" % phone)
            f.hq.start()
            wait_until(lambda: not f.hq.json("members", "history", member)["changes"], 60, "pruned")
            copy.catch_up()
        equal(copy.catch_up(), [])


if __name__ == "__main__":
    main(test_a_copy_stays_equal, test_long_polling, test_random_edits_between_pages,
         test_names_that_reach_hq_late, test_a_restore, test_without_history)
