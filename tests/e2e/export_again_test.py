# SPDX-License-Identifier: MPL-2.0
"""Every export that is meant to be imported again changes nobody and raises no question.

The members are random.  CHAPTERD_SEEDS="3 4 5" runs other seeds."""

import base64
import json
import os
import pathlib
import random

from federation import Federation, check, main
from page_server import page_of

SEEDS = os.environ.get("CHAPTERD_SEEDS", "1 2 3").split()
TEXTS = ("=1+1", "+33 1 23", "-5", "@home", "'quoted", "007", "12.50", "1E5", "a;=b",
         'say "hi", twice',
         "two\nlines", "03/04/2020", "n/a", "deceased", "Zoë 李")
STANDARD = {
    "kind": ("individual", "organization", "affiliate"),
    "status": ("active", "pending", "lapsed", "suspended", "left"),
    "expires": ("2021-12-31", "2060-03-04", "life"), "joined": ("1999-01-02", "2020-11-30"),
    "member_class": ("student", "honorary"), "mail": ("yes", "no"), "country": ("FR", "NA", "NO"),
    "language": ("fr", "no"), "city": ("Lyon", "'s-Hertogenbosch"),
    "phone": ("0012345", "+33 1 23 45 67 89"),
    "notes": TEXTS, "tags": ("board", "a, b"), "renewal_note_amount": ("12.50", "0"),
    "renewal_note_date": ("2020-03-04",)}
CUSTOM = {
    "Newsletter": ("yes", "no"), "Paid 2027": ("x", "no", "25"),
    "Status ": ("gold", "left", "active"),
    "Category": ("Student", "Former member", "Company"), "Member Class": ("student", "other"),
    "Paid until": ("2019-12-31", "soon"), "Date left": ("2020-01-31",),
    "E-mail": ("other@example.org",),
    "Nom": TEXTS, "Estado": TEXTS, "Type": TEXTS, "First name": ("Al", "Bea"),
    "Postcode": ("01234", "00100"),
    "Deceased": ("yes", "no"), "=Total": TEXTS, "2027": ("x", "25"), "Notes (custom field)": TEXTS,
    "Chapter": ("North", "hq")}


def random_members(seed):
    draw = random.Random(seed)
    names = sorted(CUSTOM)
    random.Random((seed - 1) // 3).shuffle(names)  # the seeds 1 to 3 cover all names, and so on
    choices = {**STANDARD, **{name: CUSTOM[name] for name in names[seed % 3::3]}}
    for n in range(24):
        own = {"email": ("m%d@example.org" % n, "family@example.org"),
               "external_id": ("%05d" % (7 * n + 3),)}
        yield {"name": "%s %s" % (draw.choice(("Ann", "Zoé", "JEAN", "=Bo")),
                                  draw.choice(("Roux", "O'Neil", "Ltd."))),
               **{name: draw.choice(values)
                  for name, values in {**choices, **own}.items() if draw.random() < 0.7}}


def exports(node, page, members, path):
    """Yield a description, the reader's language and the bytes of each export."""
    for form in ("plain", "excel"):
        node.ctl("export", "--for", form, "-o", str(path))
        yield "command, " + form, "en", path.read_bytes()
    shown = ["name", "email", "expires", *sorted(set().union(*members) & set(CUSTOM))]
    for language in ("en", "fr", "es"):
        yield "Settings", language, page.request("GET", "/members.xlsx",
                                                 Accept_Language=language)[2]
        for form in ("plain", "excel"):
            for more in ({}, {"columns": shown}):
                body = json.dumps({"ids": [x["id"] for x in members], "format": form,
                                   **more}).encode()
                answer = json.loads(page.request("POST", "/api/export", body,
                                                 Accept_Language=language)[2])
                yield ", ".join(["table", form, *more]), language, base64.b64decode(answer["file"])


def faults_of(node, page, case):
    """Preview each export with the command and with the web UI, and then remove the members."""
    members, path, seen = node.json("export"), pathlib.Path(node.federation.dir, "export"), set()
    for what, language, data in exports(node, page, members, path):
        if data in seen:
            continue
        seen.add(data)
        path.write_bytes(data)
        _, out, error = node.ctl("--json", "import", str(path), check=False)
        for result in (json.loads(out or "{}"), page.send_list(data, language)[1]):
            if result.get("same") != len(members) or result.get("questions"):
                keys = ("error", "added", "changed", "rejected", "questions")
                found = {key: result[key] for key in keys if result.get(key)}
                yield "%s (%s, %s): %.300s" % (case, what, language, found or error)
                break
    node.ask("members.apply", confirm=True, ops=[{"id": x["id"], "op": "remove"} for x in members])


def test_exports_come_back_unchanged():
    with Federation() as f, page_of(f.hq) as page:
        page.enter()
        page.send_list(b"Name,E-mail,Newsletter\nAnn One,ann@example.org,yes\n"
                       b"Bob Two,bob@example.org,no\n", apply=True)
        faults = list(faults_of(f.hq, page, "an imported column Newsletter"))
        f.hq.ctl("classes", "set", "student=no-vote", "honorary=vote")
        for seed in SEEDS:
            f.hq.apply([{"op": "put", "fields": fields} for fields in random_members(int(seed))])
            faults += faults_of(f.hq, page, "seed " + seed)
        check(not faults, "\n".join(faults))


if __name__ == "__main__":
    main(test_exports_come_back_unchanged)
