# SPDX-License-Identifier: MPL-2.0
"""Every part of chapterd agrees on which spellings are one name."""

from api import Api, add, api_of, equal, new_token
from applying import linked, members, sign_up
from federation import Federation, main
from gate_test import BY, codes, save
from transfers_test import answer, sees

# The stored name, the name that arrives, and whether they are the same.
NAMES = [("Jörg Müller", "Joerg Mueller", True),
         ("Kai Schroeder", "Kai Schröder", True),
         ("Zoé Petit", "PETIT, Zoe", True),
         ("Søren Åberg", "Soeren Aaberg", True),
         ("Łucja Weiß", "Lucja Weiss", True),
         ("Daniel Roy", "Daniela Roy", False),
         ("أحمد علي", "حامد علي", False)]
PEOPLE = [({"name": stored, "email": f"p{i}@example.org"},
           {"name": given, "email": f"P{i}@example.org"})
          for i, (stored, given, _) in enumerate(NAMES)]


def agrees(path, recognizes):
    for (stored, given), (_, _, same) in zip(PEOPLE, NAMES):
        equal((path, given["name"], recognizes(stored, given)), (path, given["name"], same))


def is_not_added(node, given):
    return node.json("import", save(node, [{"name": given["name"]}]), check=False)["added"] == 0


def test_present_members():
    with Federation() as f, api_of(f.hq) as api:
        hq = f.hq
        form = Api(api.page, new_token(hq, "form", "apply"))

        def warns(given):
            return "likely-duplicate" in codes(hq.json("members", "add", "name=" + given["name"]))

        def adds_nobody(client, *request):
            client.send(*request)
            return len(members(hq)) == 1

        def counts_once(given):
            add(hq, **given)
            return hq.json("counts")["persons"] == 1

        for path, way in (("import", lambda given: is_not_added(hq, given)),
                          ("add", warns),
                          ("PUT", lambda given: adds_nobody(api, "PUT", BY + "1", given)),
                          ("form", lambda given: adds_nobody(form, "POST", "/members", given)),
                          ("counts", counts_once)):
            def recognizes(stored, given):
                for member in members(hq):
                    hq.ctl("members", "remove", member["id"], "--confirm")
                add(hq, **stored)
                return way(given)
            agrees(path, recognizes)


def test_former_members():
    with Federation() as f:
        fr = f.join("fr")
        for stored, _ in PEOPLE:
            fr.ctl("members", "transfer", add(fr, **stored), "--to", "hq")
        sees(f.hq, *["offered"] * len(PEOPLE))
        answer(f.hq, "accept", "all")
        sees(fr)
        sees(f.hq)
        agrees("transferred", lambda _, given: is_not_added(fr, given))
        for member in members(f.hq):
            f.hq.ask("members.erase", id=member["id"])
        agrees("erased", lambda _, given: is_not_added(f.hq, given))


def test_applicants():
    with Federation() as f:
        fr = f.join("fr")
        stored = [fr.add(**fields)["id"] for fields, _ in PEOPLE]
        agrees("applicant",
               lambda _, given: linked(fr, sign_up(f.hq, applies_to="fr", **given))["id"] in stored)


if __name__ == "__main__":
    main(test_present_members, test_former_members, test_applicants)
