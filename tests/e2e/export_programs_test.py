# SPDX-License-Identifier: MPL-2.0
"""Exports for Mailchimp and CiviCRM, and what every export does with formulas and links."""

import csv
import io
import os
import re

from federation import Federation, check, main


def add(node, *people):
    for person in people:
        check(node.add(**person)["ok"], person)


def export(node, form):
    _, out, err = node.ctl("export", "--for", form)
    return list(csv.DictReader(io.StringIO(out))), err


def test_mailchimp_gets_each_address_once():
    with Federation() as f:
        add(f.hq,
            {"name": "Ann Roy", "email": "roy@example.org"},
            {"name": "Bob Roy", "email": "Roy@example.org", "mail": "no"},
            {"name": "Cid Lee", "email": "lee@example.org", "status": "left"},
            {"name": "Dan Lee", "email": "lee@example.org", "status": "lapsed"},
            {"name": "Eve Lee", "email": "lee@example.org"},
            {"name": "Fay Ito", "email": "ito@example.org", "status": "left"},
            {"name": "Gus Kim", "email": "kim@example.org", "status": "suspended"},
            {"name": "Hal Ray"})
        rows, err = export(f.hq, "mailchimp")
        check([(r["First Name"], r["Tags"]) for r in rows]
              == [("Eve", "active"), ("Gus", "suspended")], rows)
        check("2 addresses" in err and "mailchimp-unsubscribed" in err, err)
        rows, _ = export(f.hq, "mailchimp-unsubscribed")
        check(rows == [{"Email Address": "Roy@example.org"}, {"Email Address": "ito@example.org"}],
              rows)


def test_civicrm_gets_what_a_membership_needs():
    with Federation() as f:
        add(f.hq,
            {"name": "Ann Roy", "external_id": "7", "joined": "2015-03-14",
             "Membership Type": "Student", "notes": "- paid in cash (2024)"},
            {"name": "Bob Roy", "expires": "2020-12-31", "notes": "-SUM(1)"},
            {"name": "Example Club", "kind": "affiliate"})
        here = {m["name"]: m for m in f.hq.json("members", "list")}
        people, err = export(f.hq, "civicrm-individuals")
        check([(r["External Identifier"], r["Membership Type"], r["Membership Start Date"],
                r["Notes"]) for r in people]
              == [("7", "Student", "2015-03-14", "- paid in cash (2024)"),
                  (here["Bob Roy"]["id"], "Individual", "2020-12-31", "'-SUM(1)")], people)
        check("1 member has no join date" in err and "1 cell looks like" in err, err)
        (club,), _ = export(f.hq, "civicrm-organizations")
        check((club["Organization Name"], club["Membership Type"], club["Membership Start Date"])
              == ("Example Club", "Affiliate", here["Example Club"]["updated"][:10]), club)
        rows, err = export(f.hq, "civicrm")
        check(len(rows) == 3 and "civicrm-individuals" in err, err)


def test_files_come_back():
    """The custom fields that such an import leaves behind do not outlive a later change."""
    with Federation() as f:
        add(f.hq,
            {"name": "Ann Roy", "email": "roy@example.org", "status": "pending",
             "No Bulk Emails (User Opt Out)": "0"},
            {"name": "Bob Lee", "email": "lee@example.org", "status": "suspended", "Tags": "VIP"},
            {"name": "Cid Ito", "email": "ito@example.org", "status": "lapsed"},
            {"name": "Example Club", "kind": "affiliate"})
        before = {m["name"]: m for m in f.hq.json("members", "list")}
        path = os.path.join(f.dir, "back.csv")
        for form in ("civicrm", "mailchimp"):
            f.hq.ctl("export", "--for", form, "-o", path)
            f.hq.ctl("import", path, "--apply")
        after = {m["name"]: m for m in f.hq.json("members", "list")}
        for field in ("id", "kind", "status", "joined", "external_id"):
            check({name: m.get(field) for name, m in after.items()}
                  == {name: m.get(field) for name, m in before.items()}, (field, after))
        with open(path, "w") as file:
            file.write("name,email,Status,Status Override,mail\n"
                       "Ann Roy,roy@example.org,Current,,no\n"
                       "Bob Lee,lee@example.org,Deceased,1,\nCid Ito,ito@example.org,Pending,1,\n")
        check([r["Tags"] for r in export(f.hq, "mailchimp")[0]].count("VIP") == 1, "own tags")
        f.hq.ctl("import", path, "--apply", "--answer", "accept = changes-wait")
        ann, = [r for r in export(f.hq, "civicrm")[0] if r["First Name"] == "Ann"]
        check((ann["No Bulk Emails (User Opt Out)"], ann["Status Override"]) == ("1", ""), ann)
        rows, _ = export(f.hq, "mailchimp")
        check([(r["First Name"], r["Tags"]) for r in rows] == [("Cid", "pending")], rows)


def test_formulas_and_links():
    with Federation() as f:
        add(f.hq, {"name": "x;=2+2;y", "email": "a@example.org",
                   "notes": 'a\n=1\t@SUM(1);"=3;\'=4'})
        for command in (["export"], ["export", "--for", "civicrm"],
                        ["export", "--for", "mailchimp"], ["--csv", "members", "list"]):
            out = f.hq.ctl(*command)[1]
            check("2+2" in out and not re.search(r'[,;\t\n]"*[=@]', out), (command, out))
        target, link = (os.path.join(f.dir, name) for name in ("target.csv", "link.csv"))
        os.symlink("target.csv", link)
        check(f.hq.ctl("export", "-o", link, check=False)[0] == 1, "a link that leads nowhere")
        open(target, "w").close()
        f.hq.ctl("export", "-o", link)
        check(os.path.islink(link), "the link was replaced")
        check(f.hq.json("export", "--diff", target) == [], "the marks were not removed")
        add(f.hq, {"name": "Ann Roy", "notes": "'=1;'=2"})
        book = os.path.join(f.dir, "all.xlsx")
        f.hq.ctl("export", "--for", "excel", "-o", book)
        with Federation() as g:
            g.hq.ctl("import", book, "--apply")
            check(g.hq.json("export", "--diff", book) == [] and
                  "'=1;'=2" in [m["notes"] for m in g.hq.json("export")], g.hq.json("export"))


if __name__ == "__main__":
    main(test_mailchimp_gets_each_address_once, test_civicrm_gets_what_a_membership_needs,
         test_files_come_back, test_formulas_and_links)
