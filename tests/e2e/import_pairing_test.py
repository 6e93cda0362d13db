# SPDX-License-Identifier: MPL-2.0
"""A sheet that is imported again: corrections need no review, and doubtful rows get one."""

import json

from federation import Failed, Federation, check, main
from short_list_test import relayed
from support import equal, write

OK, REJECTS = 0, 4
COLUMNS = {"external_id": "Member number", "name": "Name", "email": "E-mail", "phone": "Phone",
           "city": "City", "joined": "Joined", "expires": "Paid until"}
NAMES = ("Anne Arnaud", "Bruno Bertin", "Clara Caron", "Paul Delmas", "Eva Engel", "Farid Fabre",
         "Gesa Graf", "Hugo Hamel", "Zoe Imhof", "Jules Joly", "Karim Klein", "Lena Lorenz")


def person(name, n):
    return {"external_id": f"M{n * 7 + 100}", "name": name, "city": "Dijon",
            "email": name.lower().replace(" ", ".") + "@example.org",
            "phone": f"+33 6 12 34 {n:02} 55", "joined": f"20{n % 20:02}-03-{n // 20 + 11}",
            "expires": "2099-12-31"}


class Sheet:
    """The chapter's only list, with all columns but those named."""

    def __init__(self, federation, *without):
        self.federation, self.node = federation, federation.hq
        self.fields = [field for field in COLUMNS if field not in without]
        self.rows = [person(name, n) for n, name in enumerate(NAMES)]
        self.load()
        self.ids = {m["name"]: m["id"] for m in self.members()}

    def members(self):
        return self.node.ask("members.list", private=True)["members"]

    def show(self, name):
        return self.node.json("members", "show", self.ids[name])

    def reviews(self):
        return self.node.ask("review.list")["reviews"]

    def save(self):
        lines = [[row[field] for field in self.fields] for row in [COLUMNS, *self.rows]]
        return write(self.federation, "sheet.csv", "".join(",".join(line) + "\n" for line in lines))

    def load(self, expected=OK, *options):
        code, out, err = self.node.ctl("--json", "import", self.save(), "--apply", *options,
                                       check=False)
        check(code == expected, f"{self.fields}: exit {code}: {out}{err}")
        return json.loads(out)

    def check_imported(self):
        """Check that the members are the rows, and that nobody has got a second record."""
        self.load()
        found = self.members()
        equal(*(sorted([one.get(field, "") for field in self.fields] for one in side)
                for side in (found, self.rows)))
        check(set(self.ids.values()) <= {m["id"] for m in found}, found)
        equal(self.reviews(), [])

    def check_asked(self, *questions):
        """Check that just these (row, member) pairs are reviewed, and that nothing changes."""
        before = self.members()
        self.load(REJECTS)
        equal(sorted((r["fields"]["name"], r["member"] and r["member"]["name"])
                     for r in self.reviews()), sorted(questions))
        equal(self.members(), before)


def test_corrections_and_newcomers_need_no_review():
    for without in ([], ["external_id"], ["external_id", "email"], ["email", "joined"],
                    ["external_id", "phone", "joined"], ["external_id", "email", "joined"]):
        with Federation() as f:
            sheet = Sheet(f, *without)
            rows = sheet.rows
            rows[0]["name"] = "Anne Berger"
            rows[1]["name"] = "Brunno Bertin"
            rows[2]["email"] = "clara@example.net"
            rows[4].update(phone="+33 7 99 88 77 66", city="Lyon")
            rows[8]["name"] = "Zoé Imhof"
            if "phone" not in without:
                rows[6].update(name="Gesa Weber", email="gesa.weber@example.org")
            rows.insert(0, {**person("Nora Fabre", 20), "email": rows[5]["email"]})
            rows.insert(0, person("Hugo Hamel", 21) | {"email": "hugo2@example.org"})
            rows += [{**person(name, n), "email": "roy@example.org"}
                     for n, name in ((22, "Luc Roy"), (23, "Marie Roy"))]
            sheet.check_imported()
            equal(sheet.show("Hugo Hamel").get("phone"),
                  None if "phone" in without else person("", 7)["phone"])
            equal(sheet.load()["same"], len(rows))
            # Someone leaves the sheet while a stranger joins it.
            rows[-3] = person("Omar Ollier", 24)
            equal(sheet.load()["added"], 1)


def test_another_person_in_a_members_row_is_reviewed():
    with Federation() as f:
        sheet = Sheet(f, "external_id", "joined")
        rows = sheet.rows
        rows.append(person("Luc Roy", 20) | {"name": "Roy Luc"})
        sheet.load()
        rows[-1]["name"] = "Roy Marie"
        rows[0]["name"] = "Marc Arnaud"
        rows[3]["name"] = "Pauline Delmas"
        rows[4].update(name="Eva Novak", email="eva.novak@example.org", phone="")
        rows[5].update(email="f@example.net", phone="+33 7 99 88 77 66", city="Lyon")
        rows.append({**rows[6], "name": "Gesa Weber"})
        sheet.check_asked(("Marc Arnaud", "Anne Arnaud"), ("Pauline Delmas", "Paul Delmas"),
                          ("Eva Novak", "Eva Engel"), ("Farid Fabre", "Farid Fabre"),
                          ("Gesa Weber", "Gesa Graf"), ("Roy Marie", "Roy Luc"))
    with Federation() as f:
        sheet = Sheet(f)
        sheet.rows[0] = {**person("Anne Roy", 20), "external_id": sheet.rows[0]["external_id"]}
        sheet.check_asked(("Anne Roy", "Anne Arnaud"))


def test_a_name_is_corrected_on_either_side_without_an_address():
    with Federation() as f:
        sheet = Sheet(f, "external_id", "email", "joined")
        f.hq.ctl("members", "edit", sheet.ids["Anne Arnaud"], "name=Annika Berger")
        sheet.rows[0]["phone"] = "+33 7 99 88 77 66"
        sheet.rows[1]["name"] = "Robert Bertin"
        sheet.load(REJECTS)
        equal([r["member"]["name"] for r in sheet.reviews()], ["Bruno Bertin"])
        equal([sheet.show("Anne Arnaud")[field] for field in ("name", "phone")],
              ["Annika Berger", "+33 7 99 88 77 66"])
        # A list with another header is not known to have had Anne.
        sheet.fields.remove("city")
        sheet.fields.remove("expires")
        sheet.load(REJECTS)
        equal(len(sheet.members()), len(NAMES))


def test_another_list_finds_a_member_by_a_former_address():
    with Federation() as f:
        sheet = Sheet(f, "external_id")
        former = dict(sheet.rows[0], expires="2100-12-31")
        sheet.rows[0]["email"] = "anne@example.net"
        sheet.load()
        sheet.rows, sheet.fields = [former], ["name", "email", "expires"]
        equal(sheet.load(REJECTS)["rejected"], 0)
        equal([sheet.show("Anne Arnaud")[field] for field in ("email", "expires")],
              ["anne@example.net", "2100-12-31"])


def test_a_row_that_was_not_admitted_is_no_newcomer():
    with Federation() as f:
        sheet = Sheet(f, "external_id")
        rows = sheet.rows
        twin = {**rows[1], "name": "Robert Bertin"}
        sheet.rows = [twin]
        sheet.load(REJECTS)
        sheet.rows = rows + [twin]
        sheet.check_asked(("Robert Bertin", "Bruno Bertin"))
        f.hq.ask("review.answer", id=sheet.reviews()[0]["id"], answer="skip")
        sheet.check_asked()


def test_people_who_have_gone_return_only_after_an_answer():
    with Federation() as f:
        sheet = Sheet(f, "external_id")
        hq, ids = f.hq, sheet.ids
        for name in NAMES[:3]:
            hq.ctl("members", "edit", ids[name], "mail=no")
            hq.ctl("members", "remove", ids[name], "--confirm")
        hq.ctl("members", "erase", ids["Paul Delmas"], check=False)
        sheet.rows[3]["email"] = "paul@example.net"
        sheet.check_asked(*((name, None) for name in NAMES[:4]))
        waiting = {r["fields"]["name"]: r["id"] for r in sheet.reviews()}
        for name, answer in (("Anne Arnaud", "accept"), ("Bruno Bertin", "reject"),
                             ("Paul Delmas", "reject")):
            hq.ask("review.answer", id=waiting[name], answer=answer)
        clara = sheet.rows.pop(2)
        equal((sheet.load()["added"], len(sheet.reviews())), (0, 1))
        sheet.rows[1] = clara
        sheet.load(OK, "--answer", "accept = changes-wait")
        equal({m["name"]: m.get("mail") for m in sheet.members() if m["name"] in NAMES[:4]},
              {"Anne Arnaud": "no", "Clara Caron": "no"})
        equal(sheet.reviews(), [])


def test_a_member_is_removed_during_the_import():
    with Federation() as f:
        sheet = Sheet(f)
        sheet.rows[0]["city"] = "Lyon"

        def interfere(request):
            if b"import.begin" in request:
                f.hq.ctl("members", "remove", sheet.ids["Anne Arnaud"])
            return request

        (code, _, _), _ = relayed(f, "import", sheet.save(), "--apply", edit=interfere)
        equal((code, len(sheet.members()), len(sheet.reviews())), (REJECTS, len(NAMES) - 1, 1))


def test_a_restored_member_keeps_a_renewal():
    with Federation() as f:
        sheet = Sheet(f)
        anne = sheet.ids["Anne Arnaud"]
        f.hq.ctl("members", "edit", anne, "expires=2100-12-31")
        f.hq.ctl("members", "remove", anne)
        f.hq.ctl("members", "restore", anne)
        sheet.load(REJECTS)
        equal(sheet.show("Anne Arnaud")["expires"], "2100-12-31")


def test_the_row_of_a_merged_record_does_not_undo_the_kept_values():
    with Federation() as f:
        sheet = Sheet(f, "external_id")
        kept = f.hq.add(name="Anne Arnaud", email="anne@example.net", city="Lyon")["id"]
        f.hq.ctl("members", "merge", kept, sheet.ids["Anne Arnaud"])
        sheet.rows[0]["phone"] = "+33 7 99 88 77 66"
        sheet.load()
        member = f.hq.json("members", "show", kept)
        equal([member[field] for field in ("email", "city", "phone")],
              ["anne@example.net", "Lyon", "+33 7 99 88 77 66"])
        # The sheet had both records, and now loses the row of the kept one.
        f.hq.ctl("members", "merge", sheet.ids["Bruno Bertin"], sheet.ids["Clara Caron"])
        phone = sheet.rows.pop(1)["phone"]
        sheet.load(REJECTS)
        equal(sheet.show("Bruno Bertin")["phone"], phone)


def test_a_person_is_not_entered_twice():
    with Federation() as f:
        add = ("members", "add", "email=roy@example.org")
        first = f.hq.json(*add, "name=Zoé Roy", "external_id=1")["id"]
        code, _, err = f.hq.ctl(*add, "name=ROY Zoe", check=False)
        check(code == 1 and first in err and "--again" in err, err)
        try:
            saved = f.hq.ask("members.save", fields={"name": "Zoé Roy", "email": "roy@example.org"})
        except Failed as error:
            saved = str(error)
        check("already has this name" in saved, saved)
        for more in (["name=Luc Roy"], ["name=Zoé Roy", "external_id=2"],
                     ["name=Zoé Roy", "--again"]):
            f.hq.ctl(*add, *more)
        equal(len(f.hq.ask("members.list")["members"]), 4)


if __name__ == "__main__":
    main(test_corrections_and_newcomers_need_no_review,
         test_another_person_in_a_members_row_is_reviewed,
         test_a_name_is_corrected_on_either_side_without_an_address,
         test_another_list_finds_a_member_by_a_former_address,
         test_a_row_that_was_not_admitted_is_no_newcomer,
         test_people_who_have_gone_return_only_after_an_answer,
         test_a_member_is_removed_during_the_import,
         test_a_restored_member_keeps_a_renewal,
         test_the_row_of_a_merged_record_does_not_undo_the_kept_values,
         test_a_person_is_not_entered_twice)
