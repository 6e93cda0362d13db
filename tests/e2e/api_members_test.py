# SPDX-License-Identifier: MPL-2.0
"""Members, imports and checks through the HTTP API, compared with the CLI."""

import concurrent.futures
import os
import urllib.parse

from api import Api, add, api_of, equal, member_list, new_token, own_members
from dated import Dated
from federation import MENDED, Federation, check, main, wait_until
from page_server import page_of

ANA = {"name": "Ana Silva", "email": "ana@example.org", "phone": "+351 1"}
BY = "/members/by-external-id/"


def test_one_member():
    with Federation() as f, api_of(f.hq) as api:
        added = api.send("POST", "/members", ANA)
        member, etag = added.body["id"], added.headers["ETag"]
        path = "/members/" + member
        equal((added.code, added.headers["Location"]), (201, "/api/v1" + path))
        equal(api.get(path), f.hq.json("members", "show", member))
        check("(by crm)" in " ".join(f.hq.ctl("log")[1].split()), "the log names the token")
        api.expect(304, "GET", path, None, {"If-None-Match": etag})
        f.hq.ctl("members", "edit", member, "notes=local")  # This takes no sequence number.
        for stale in (etag, '""', ""):
            api.expect(412, "PATCH", path, {"notes": "lost"}, {"If-Match": stale})
            api.expect(412, "DELETE", path, None, {"If-Match": stale})
        etag = api.send("GET", path).headers["ETag"]
        saved = api.expect(200, "PATCH", path, {"phone": "", "emial": "x", "expires": "2020-01-01"},
                           {"If-Match": '"other", W/' + etag})
        equal((saved["member"]["notes"], "phone" in saved["member"]), ("local", False))
        check("did you mean email" in str(saved["warnings"]), saved)
        api.expect(200, "PATCH", path, {"status": "lapsed"}, {"If-Match": "*"})
        equal(api.expect(200, "PATCH", path, {"expires": "2099-01-01"})["status_change"],
              {"from": "lapsed", "to": "active"})
        for field, value in (("email", "x"), ("name", None), ("id", "7"), ("joined", "1.2.03")):
            equal(api.expect(422, "PATCH", path, {field: value})["field"], field)
        equal(api.expect(422, "PATCH", path, {"phone": 351})["field"], "phone")
        equal(api.expect(409, "POST", "/members", ANA)["values"], {"member": member})
        twin = api.expect(201, "POST", "/members", ANA, again="true")
        equal([x["member"] for x in twin["warnings"]], [member])
        api.expect(204, "DELETE", path)
        for method, body in (("GET", None), ("PATCH", ANA), ("DELETE", None)):
            api.expect(404, method, path, body)


def test_external_ids():
    with Federation() as f, api_of(f.hq) as api, page_of(f.hq) as second:
        member = add(f.hq, **ANA)
        sister = api.expect(201, "PUT", BY + "8", {**ANA, "name": "Eva Silva"})
        equal(sister["warnings"][0]["code"], "likely-duplicate")
        equal(api.expect(200, "PUT", BY + "a%2F7", ANA)["id"], member)
        before = f.hq.feeds(), own_members(f.hq)
        api.expect(200, "PUT", BY + "a%2F7", ANA)
        api.expect(412, "PUT", BY + "8", ANA, {"If-None-Match": "*"})
        api.expect(412, "PUT", BY + "9", ANA, {"If-Match": "*"})
        api.expect(422, "PUT", BY + "8", {"external_id": "9"})
        api.expect(422, "PUT", BY + "%20", ANA)
        equal((f.hq.feeds(), own_members(f.hq)), before)
        for other in ("A%2F7", "a7", "08", "-", "1+1"):
            api.expect(201, "PUT", BY + other, ANA, {"If-None-Match": "*"})
            saved = api.expect(200, "PUT", BY + other, {})
            equal(saved["member"]["external_id"], other.replace("%2F", "/"))
        f.hq.ctl("members", "edit", member, "external_id=8")
        detail = api.expect(409, "PUT", BY + "8", ANA)["detail"]
        check(member in detail and sister["id"] in detail, detail)
        # Two servers race, so only the daemon can keep their writes apart.
        clients = [api, Api(second, api.token)] * 4
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            answers = list(pool.map(lambda x: x.send("PUT", BY + "new", {"name": "Bo"}), clients))
            equal(sorted(x.code for x in answers), [200] * 7 + [201])
            match = {"If-Match": answers[0].headers["ETag"]}
            answers = pool.map(lambda x: x.send("PUT", BY + "new", {"city": "Rio"}, match), clients)
            equal(sorted(x.code for x in answers), [200] + [412] * 7)


def test_a_nightly_put_undoes_nothing():
    with Federation() as f, api_of(f.hq) as api:
        row = {**ANA, "status": "active", "expires": "2020-01-01"}
        path = "/members/" + api.expect(201, "PUT", BY + "1", row)["id"]
        member = api.expect(200, "PATCH", path, {"mail": "no", "status": "lapsed"})["member"]
        for fields, more in (({**row, "mail": "yes"}, ["edit-kept"]),
                             ({"mail": "", "status": ""}, [])):
            saved = api.expect(200, "PUT", BY + "1", fields)
            equal(saved["member"], member)
            equal([x["code"] for x in saved["warnings"]], ["still-unsubscribed", *more])
        api.expect(404, "PUT", BY + "1/", row)
        renewed = api.expect(200, "PUT", BY + "1", {**row, "expires": "2099-01-01", "mail": "no"})
        equal((renewed["member"]["status"], renewed.get("warnings")), ("active", None))
        equal(api.expect(200, "PATCH", path, {"mail": None})["member"].get("mail"), None)


def test_a_put_names_each_value_that_it_does_not_store():
    with Federation() as f, api_of(f.hq) as api:
        row = {**ANA, "city": "Pau", "phone": "+33 1 23 45 67 89", "country": "FR", "notes": "a"}
        path = "/members/" + api.expect(201, "PUT", BY + "1", row)["id"]
        api.expect(200, "PATCH", path, {"country": "LU", "notes": "b"})
        edits = {"city": "Albi", "phone": "+33 1 23 45 67 00", "country": "BE", "notes": "c"}
        member = api.expect(200, "PATCH", path, edits)["member"]
        saved = api.expect(200, "PUT", BY + "1", {**row, "country": "LU", "notes": "b"})
        equal(saved["member"], member)
        equal([(x["code"], x["field"]) for x in saved["warnings"]],
              [("edit-kept", "city"), ("changes-wait", "country"), ("changes-wait", "notes"),
               ("edit-kept", "phone")])


def test_too_many_fields():
    with Federation() as f, api_of(f.hq) as api:
        member = api.expect(201, "PUT", BY + "1", ANA)["id"]
        for count in (126, 129, 3000):
            many = {**ANA, "email": "many@example.org",
                    **{"field %d" % n: "x" for n in range(count)}}
            for request in (("PUT", BY + "1"), ("PUT", BY + "2"), ("POST", "/members"),
                            ("PATCH", "/members/" + member)):
                refusal = api.expect(422, *request, many)
                check(refusal["cause"] == "too-many-fields" and "too many" in refusal["detail"],
                      refusal)
        refusal, = f.hq.ask("members.apply", ops=[
            {"op": "put", "id": member, "fields": {}, "expect": many}])["results"]
        equal(refusal["cause"], "too-many-fields")


def test_a_put_names_what_it_clears():
    def cleared(fields):
        warnings = api.expect(200, "PUT", BY + "1", fields).get("warnings", [])
        return [x["field"] for x in warnings if x["code"] == "cleared"]

    with Federation() as f, api_of(f.hq) as api:
        add(f.hq, **ANA, mail="no", shoe="41", kind="affiliate", status="lapsed")
        equal(cleared({**ANA, "phone": "", "city": ""}), ["phone"])
        blank = {"email": None, "kind": "", "mail": "", "shoe": "", "status": ""}
        equal(cleared({**blank, "expires": "2099-01-01"}), ["email", "kind", "shoe"])
        equal(cleared(blank), [])


def test_numbers_and_lookups():
    with Federation() as f, api_of(f.hq) as api:
        api.expect(404, "GET", BY + "77")
        saved = api.send("PUT", BY + "77", {**ANA, "external_id": 77, "postcode": 69001})
        found = api.send("GET", BY + "77")
        equal((found.body, found.headers["ETag"]), (saved.body["member"], saved.headers["ETag"]))
        equal((found.body["external_id"], found.body["postcode"]), ("77", "69001"))
        equal((api.is_active(external_id=77), api.is_active(external_id=7)), (True, False))
        for value in (77.5, True, [77]):
            api.expect(422, "POST", "/members", {**ANA, "external_id": value})
        for other in ("077", "7", "%20"):
            api.expect(404, "GET", BY + other)
        etag = found.headers["ETag"]
        for name, value, code in (("If-None-Match", "*", 304), ("If-None-Match", '"old"', 200),
                                  ("If-Match", '"old"', 412), ("If-Match", etag, 200)):
            api.expect(code, "GET", BY + "77", None, {name: value})
        api.expect(200, "PUT", BY + "77", {}, {"If-Match": etag[:-1] + '-gzip"'})
        api.expect(412, "PUT", BY + "78", ANA, {"If-Match": '"-gzip"'})
        second = add(f.hq, name="Bo", external_id="77")
        check(second in api.expect(409, "GET", BY + "77")["detail"], "both are named")
        api.expect(204, "DELETE", "/members/" + saved.body["id"])
        equal(api.get(BY + "77")["id"], second)


def test_a_member_is_sent_back():
    with Federation() as f, api_of(f.hq) as api:
        other = add(f.hq, name="Bo", external_id="2")
        path = "/members/" + add(f.hq, **ANA, external_id="1", expires="2020-01-01",
                                 status="lapsed")
        read = api.get(path)
        for request in (("PATCH", path), ("PUT", BY + "1")):
            equal(api.expect(200, *request, read),
                  {"id": read["id"], "created": False, "member": read})
            equal(api.expect(422, *request, {**read, "chapter": "fr"})["field"], "chapter")
        before = own_members(f.hq)
        del read["external_id"]
        for request in (("PATCH", "/members/" + other), ("PUT", BY + "2"), ("PUT", BY + "3"),
                        ("POST", "/members")):
            equal(api.expect(422, *request, read)["field"], "id")
        equal(own_members(f.hq), before)
        renewed = api.expect(200, "PATCH", path, {**read, "expires": "2099-01-01"})["member"]
        equal(renewed["status"], "active")
        # Without the id, these details would be a newcomer's.
        married = {**renewed, "name": "Wanda Weber", "email": "w@example.org", "phone": "+49 2"}
        equal(api.expect(200, "PUT", BY + "1", married)["id"], read["id"])


def test_idempotency_keys():
    def join(client, key, fields=ANA, **query):
        return client.send("POST", "/members", fields, {"Idempotency-Key": key}, **query)

    with Federation() as f, api_of(f.hq) as api, page_of(f.hq) as second:
        equal(join(api, "a", {**ANA, "email": "x"}).code, 422)
        equal(join(api, '""').code, 400)
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            answers = list(pool.map(lambda x: join(x, "a"), [api, Api(second, api.token)] * 3))
        member, = own_members(f.hq)
        equal([(x.code, x.body) for x in answers],
              [(201, {"id": member["id"], "created": True, "member": member})] * 6)
        equal(["Idempotent-Replayed" in x.headers for x in answers].count(False), 1)
        f.hq.ctl("members", "edit", member["id"], "phone=+351 2")
        f.hq.stop()
        f.hq.start()
        with page_of(f.hq) as third:
            api = Api(third, api.token)
            again = join(api, "a", dict(reversed(ANA.items())))
            equal((again.code, again.body["member"]["phone"]), (201, "+351 2"))
            refused = join(api, "a", {"name": "Bo"})
            equal((refused.code, refused.body["field"]), (422, "idempotency_key"))
            equal(len(own_members(f.hq)), 1)

            site = Api(third, new_token(f.hq, "site", "write"))
            removed = join(site, "a", {"name": "Bo"}).body["id"]
            api.expect(204, "DELETE", "/members/" + removed)
            equal(join(site, "a", {"name": "Bo"}).code, 409)

            wait_until(lambda: f.hq.ask("members.erase", id=member["id"])["done"], MENDED, "erased")
            equal([join(api, "a", again=x).code for x in (0, 1)], [409, 409])
            equal(own_members(f.hq), [])
            check(not f.files_contain("hq", ANA["email"]), "the address is still stored")
            equal(join(api, "b", again=1).code, 201)
        f.verify_all()


def test_guards_and_visibility():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        with api_of(fr) as api, api_of(lu) as at_lu, api_of(f.hq) as at_hq:
            member = api.expect(201, "PUT", BY + "1", ANA)["id"]
            path = "/members/" + member
            f.agree()
            f.hq_has_all()
            for client, fields in ((api, set(ANA)), (at_hq, {"name", "email"}), (at_lu, set())):
                for seen in (client.get(path), client.get("/members")["members"][0],
                             client.get("/changes")["changes"][0]["member"]):
                    equal(set(seen) & set(ANA), fields)
                equal(client.is_active(email=" ANA@example.org"), client is not at_lu)
                equal(client.is_active(id=member), client is not at_lu)
                equal(client.is_active(external_id="1"), client is api)
            at_hq.expect(403, "PATCH", path, {"city": "Rio"})
            at_lu.expect(403, "DELETE", path)

            fr.ctl("members", "transfer", member, "--to", "lu")
            wait_until(lambda: lu.json("members", "transfers"), MENDED, "the offer")
            lu.ctl("members", "transfers", "accept", member)
            wait_until(lambda: own_members(lu), MENDED, "the arrival")
            equal(api.expect(409, "PUT", BY + "1", ANA)["cause"], "transferred")
            fr.ask("members.erase", id=api.expect(201, "PUT", BY + "1", ANA, again=True)["id"])
            equal(api.expect(409, "POST", "/members", ANA)["cause"], "matches-erased")

            api.expect(200, "POST", "/imports", member_list(150), apply=True)
            paths = ["/members/" + x["id"] for x in own_members(fr)]
            answers = [api.send("DELETE", path) for path in paths[:40]]
            equal((answers[0].code, answers[-1].code), (204, 409))
            api.expect(204, "DELETE", paths[39], confirm=True)

            f.agree()
            f.hq_has_all()
            check(at_hq.is_active(email="m149@example.org"), "before the revocation")
            f.hq.ctl("chapters", "suspend", "fr")
            wait_until(lambda: fr.status()["node"]["state_detail"] == "suspended", MENDED, "told")
            equal(api.expect(409, "PATCH", paths[-1], {"city": "Rio"})["cause"], "suspended")
            api.expect(200, "PATCH", paths[-1], {"mail": "no"})
            f.hq.ask("chapters.revoke", chapter="fr")
            equal(at_hq.is_active(email="m149@example.org"), False)
            equal(at_hq.send("GET", paths[-1]).headers["Chapterd-Revoked"], "true")
            equal(at_hq.get("/members", status="active")["revoked"][0]["shown"], False)


def test_membership_checks():
    with Federation() as f, api_of(f.hq) as api:
        for status in ("pending", "lapsed", "suspended", "left", "active"):
            member = add(f.hq, **ANA, status=status, external_id=status)
            for key in ({"id": member}, {"email": ANA["email"]}, {"external_id": status}):
                equal(api.is_active(**key), status == "active")
        add(f.hq, name="Without an address")
        for email in ("", " ", "na@example.org", "a.na@example.org", "ána@example.org", "%"):
            equal(api.is_active(email=email), False)
        for body in ({}, {"name": "Ana"}, {"email": None}, {"email": "", "id": member}):
            api.expect(400, "POST", "/membership-checks", body)
        f.hq.ask("members.erase", id=member)
        equal(api.is_active(email=ANA["email"]), False)


def test_imports():
    with Federation() as f, api_of(f.hq) as api:
        data = member_list(1200) + b",nameless@example.org,FR\n"
        path = os.path.join(f.dir, "list.csv")
        with open(path, "wb") as file:
            file.write(data)
        printed = f.hq.json("import", path, check=False)
        del printed["rejects_file"], printed["file"]
        for query in ({}, {"apply": False}):
            plan = api.expect(200, "POST", "/imports", data, **query)
            equal({key: plan[key] for key in printed}, printed)
        equal([x["line"] for x in plan["plan"] if x["action"] == "reject"], [1202])
        equal(own_members(f.hq), [])
        done = api.expect(200, "POST", "/imports", data, apply=True, file="crm.csv")
        equal(api.expect(200, "POST", "/imports", data, apply=True)["import_id"], None)
        entry, = api.get("/imports")["imports"]
        equal((entry["who"], entry["file"], entry["added"]), ("crm", "crm.csv", 1200))
        for wrong in (b"", b"<!DOCTYPE html><html><body>Sign in</body></html>", member_list(900)):
            api.expect(422, "POST", "/imports", wrong, apply=True, absent="lapse")
        equal(api.get("/counts")["memberships"], 1200)
        edited = own_members(f.hq)[0]["id"]
        f.hq.ctl("members", "edit", edited, "city=Lyon")
        undo = "/imports/%d/undo" % done["import_id"]
        api.expect(409, "POST", undo, time="2020-01-01T00:00:00Z")
        undone = api.expect(200, "POST", undo, time=entry["time"])
        equal((undone["done"], [x["id"] for x in undone["left"]]), (1199, [edited]))
        api.expect(404, "POST", "/imports/99/undo")

        unclear = b"name,joined\nAna Silva,01/02/2020\n"
        question, = api.expect(422, "POST", "/imports", unclear, apply=True)["questions"]
        french = api.expect(422, "POST", "/imports", unclear, {"Accept-Language": "fr"})
        check(french["detail"] != question["text"], "the question is translated")
        answer, = [x["answer"] for x in question["choices"] if "dmy" in x["answer"]]
        api.expect(200, "POST", "/imports", unclear, apply=True, answer=answer)
        equal(api.get("/members", search="silva")["members"][0]["joined"], "2020-02-01")


def test_queries_of_php():
    with Federation() as f, api_of(f.hq) as api:
        data = b"Who,Where\nAna Silva,Lyon\n"
        for flag, names in ((0, ("answer[]",) * 2), (1, ("answer[0]", "answer[1]"))):
            query = urllib.parse.urlencode(
                [("apply", flag), *zip(names, ("name = Who", "city = Where"))])
            equal(api.expect(200, "POST", "/imports?" + query, data)["added"], 1)
            equal([x["city"] for x in own_members(f.hq)], ["Lyon"] * flag)


def test_a_declared_charset():
    def send(code, text, actual, declared, **query):
        return api.expect(code, "POST", "/imports", ("name\n%s\n" % text).encode(actual),
                          {"Content-Type": "text/csv; " + declared}, **query)

    with Federation() as f, api_of(f.hq) as api:
        name = "Ada Yıldız"
        for useless in ("header=present", "charset=", "charset=utf-8", "charset=US-ASCII",
                        "charset=unknown", "charset=cp1254//IGNORE"):
            equal(send(422, name, "cp1254", useless)["questions"][0]["code"], "encoding")
        for actual, declared in (("cp1254", "charset=windows-1254; header=present"),
                                 ("cp1254", 'Charset="ISO-8859-9"'),
                                 ("utf-8", "charset=windows-1254")):
            equal(send(200, name, actual, declared)["plan"][0]["name"], name)
        chosen = send(200, name, "cp1254", "charset=latin1", encoding="cp1254")
        equal(chosen["plan"][0]["name"], name)


def test_pages():
    with Federation() as f, api_of(f.hq) as api:
        # The daemon examines 20,000 rows for a page, so its first page has no match.
        for _ in range(6):
            f.hq.ask("members.apply", 60, ops=[{"op": "put", "fields": {"name": "M"}}] * 3500)
        wanted = [add(f.hq, name="Ana", country="PT") for _ in range(5)]
        pages = [api.get("/members", country="PT", limit=2)]
        f.hq.ctl("members", "edit", wanted[2], "name=Eva")
        while pages[-1]["cursor"]:
            pages.append(api.get("/members", country="PT", limit=2, cursor=pages[-1]["cursor"]))
        equal([[x["id"] for x in page["members"]] for page in pages],
              [wanted[:2], wanted[3:], wanted[2:3]])
        equal(len(api.get("/members")["members"]), 100)


def test_same_json_as_the_cli():
    with Dated() as f, api_of(f.hq) as api:
        add(f.hq, **ANA, country="PT")
        equal(api.get("/days/2031-07-01"), f.hq.json("days", "show", "2031-07-01"))
        f.pass_to("2031-07-01 00:10")
        f.signed("2031-07-01")
        f.hq_has_all()
        equal(api.get("/days/2031-07-01"), f.hq.json("days", "show", "2031-07-01"))
        api.expect(404, "GET", "/days/2031-07-02")
        for by in ("chapter", "region", "country", "kind", "status", "month"):
            equal({**api.get("/counts", by=by), "as_of": 0},
                  {**f.hq.json("counts", "--by", by), "as_of": 0})
        equal(api.get("/counts", date="2031-07-01"), f.hq.json("counts", "--at", "2031-07-01"))
        status, printed = api.get("/status"), f.hq.json("status")
        equal((list(status), status["feeds"][0]["digest"]),
              (list(printed), printed["feeds"][0]["digest"]))


if __name__ == "__main__":
    main(test_one_member, test_external_ids, test_guards_and_visibility, test_membership_checks,
         test_imports, test_a_nightly_put_undoes_nothing, test_too_many_fields,
         test_a_put_names_what_it_clears, test_numbers_and_lookups, test_a_member_is_sent_back,
         test_idempotency_keys, test_queries_of_php, test_a_declared_charset, test_pages,
         test_same_json_as_the_cli, test_a_put_names_each_value_that_it_does_not_store)
