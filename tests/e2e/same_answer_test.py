# SPDX-License-Identifier: MPL-2.0
"""chapterctl, the web UI, the metrics and SQL give the same figures."""

import re

import postgres
from browser import MISSING, Browser, start_driver
from dated import Dated
from federation import MENDED, check, main, wait_until
from page_server import page_of
from skips import skip

KINDS = ("memberships", "individuals", "organizations", "affiliates")
TOTALS = dict(memberships=9, individuals=7, organizations=1, affiliates=1, countries=1, revoked=2)
COUNTRIES = {"": 4, "FR": 4, "US": 1}
CLOSED = "2031-07-01"


def same(*answers):
    check(all(answer == answers[0] for answer in answers), answers)


def figures(rows, key):
    return {row[key] or "": [row[kind] for kind in KINDS] for row in rows}


def fill(f):
    """Build a federation with every reason for two counts to differ."""
    fr, lu, be, ch = (f.join(code) for code in ("fr", "lu", "be", "ch"))
    lu.ctl("tiers", "set", "country=hq", "joined=hq")
    ch.ctl("tiers", "set", "email=chapter")
    for node, fields in (
            (fr, dict(email="ZOÉ@example.fr", country="FR", joined="2020-05-04")),
            (fr, dict(country="FR", kind="affiliate", joined="2020-05-31")),
            (fr, dict(country="DE", status="lapsed", joined="2019-01-01")),
            (fr, dict(joined="2021-01-01")),
            (lu, dict(email="zoé@example.fr", country="LU", joined="2001-05-31")),
            (lu, dict(country="LU", joined="2020-05-01")),
            (be, dict(email="ann@example.be", country="BE", joined="2022-02-02")),
            (be, dict(email="ann@example.be", country="BE")),
            (ch, dict(email="zoé@example.fr", country="FR")),
            (ch, dict(country="FR")),
            (f.hq, dict(kind="organization", country="US"))):
        check(node.add(name="A member", **fields)["ok"], fields)
    f.agree()
    lu.stop()  # its tally comes late, so two tallies are published for it
    f.pass_to(CLOSED + " 09:00")
    f.signed(CLOSED, ["lu"])
    f.hq.ctl("days", "close", CLOSED, "--without", "lu")
    lu.start().wait_roster()
    wait_until(lambda: f.hq.ask("days.show", date=CLOSED)["why_missing"][0]["problem"] == "late",
               MENDED, "the late tally")
    check(lu.add(name="Later", country="LU")["ok"], "a member who joins after the count")
    f.agree()
    f.hq_has_all()
    for code in ("fr", "ch"):
        f.hq.ctl("chapters", "edit", code, "--region", "<i>West</i>")
    f.hq.ctl("chapters", "suspend", "ch")
    f.hq.ctl("chapters", "revoke", "be")
    f.agree(nodes=[f.hq, fr, lu])
    return lu


def compare_sql(db):
    node = db.node
    totals = node.json("counts")
    same(db.rows("TABLE counts"),
         [{key: totals[key] for key in (*TOTALS, "persons", "linked", "members")}],
         [dict(TOTALS, persons=6 if node.code == "hq" else None, linked=0, members=9)])
    for by in ("country", "chapter"):
        same(figures(db.rows("TABLE counts_by_" + by), by),
             figures(node.json("counts", "--by", by)["rows"], "key"))
    same({(row["month"] or "")[:7]: row["joined"] for row in db.rows("TABLE growth")},
         {row["key"]: row["memberships"] for row in node.json("counts", "--by", "month")["rows"]})
    same(db.column("SELECT count(*) FROM member WHERE country = 'LU'"),
         [len(node.json("members", "list", "--country", "LU"))], [3])

    day = node.json("days", "show", CLOSED)
    same(db.column("SELECT count(*) FROM tally WHERE counted = 'lu'"), [2])
    same(figures(db.rows("TABLE closed_tallies"), "chapter"), figures(day["chapters"], "chapter"),
         figures(node.json("counts", "--at", CLOSED, "--by", "chapter")["rows"], "key"))
    same(db.column("SELECT sum(memberships) FROM closed_tallies"),
         db.column("SELECT individuals + organizations + affiliates FROM result"),
         [day["memberships"]], [node.json("counts", "--trend")["points"][-1]["memberships"]], [10])


def compare_metrics(node):
    chapters = {row["key"]: row["memberships"]
                for row in node.json("counts", "--by", "chapter")["rows"]}
    found = re.findall(r'feed_active_members\{chapter="(\w+)"\} (\d+)', node.ctl("metrics")[1])
    same({code: int(number) for code, number in found}, chapters)
    check("4 (3 active)" in node.ctl("status")[1], "status names the difference")


def compare_page(node):
    with page_of(node) as page:
        page.enter()
        for answer in (page.ask("counts", by="country")[1], node.json("counts", "--by", "country")):
            same({row["key"]: row["memberships"] for row in answer["rows"]}, COUNTRIES)
    if MISSING:
        skip("reading the figures off the page needs chromium-driver and python3-selenium")
        return
    with page_of(node) as page, start_driver() as driver:
        browser = Browser(driver, page)
        browser.sees(".state h1", "9 members")
        browser.sees(".state", "Not included: 2 members of Chapter be (Revoked)")
        for text in ("Distinct people 6", "Countries 2", "Organizations 1", "No country given 4",
                     "France 4", "United States 1", "<i>West</i> 2 4 0 1 5",
                     "(no region) 1 3 1 0 4"):
            wait_until(lambda: text in " ".join(browser.sees("main").text.split()), 60, text)


def of_version_2(like):
    """Copy a database into schema 2, and add a view such as a user might have made."""
    db = like.in_schema(2)
    db.psql("CREATE VIEW public.mine AS SELECT country, joined FROM counts_by_country, growth;"
            " GRANT SELECT ON public.mine TO sympa")
    return db


def columns_of(db):
    return set(db.psql("SELECT table_name, ordinal_position, column_name, data_type"
                       " FROM information_schema.columns"
                       " WHERE table_schema = 'chapterd'").stdout.splitlines())


def migrate(old):
    before = columns_of(old)
    check("LU|3" in old.psql("TABLE counts_by_country").stdout, "schema 2 counts differently")
    old.psql("DELETE FROM member WHERE chapter = 'lu'")
    check("chapterd-pg -s %s init" % old.node.socket in old.pg("run", code=1).stderr,
          "it asks for the migration")
    same(old.init()["former_version"], 2)
    old.start()
    old.node.ctl("members", "add", "name=Left", "status=left", "country=FR")
    wait_until(lambda: old.column("SELECT shared_country FROM member WHERE status = 'left'") ==
               ["FR"], MENDED, "the new columns are filled")
    check(before < columns_of(old), "every column keeps its place and type")
    same(set(old.column("SELECT country FROM public.mine")), {None, "FR", "US"})
    old.pg("verify")
    compare_sql(old)


def test_same_figures():
    if not postgres.available():
        return
    with Dated() as f, postgres.Server() as server:
        lu = fill(f)
        at_hq, at_lu = (server.database(node.code, node).start() for node in (f.hq, lu))
        for db in (at_hq, at_lu):
            compare_sql(db.in_step())
            compare_metrics(db.node)
        compare_page(f.hq)
        migrate(of_version_2(at_hq))


def test_figures_say_what_they_lack():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        added = fr.apply([{"op": "put", "fields": {"name": "M%d" % i}} for i in range(2100)])
        lu.add(name="Ann")
        f.agree()
        f.pass_to(CLOSED + " 09:00")
        f.signed(CLOSED)
        fr.ctl("members", "edit", added[0]["id"], "status=left")
        lu.stop()
        f.pass_to("2031-08-01 09:00")
        f.signed("2031-08-01", ["lu"])
        f.signed("2031-08-01", ["lu"], at=fr)
        same([node.json("counts", "--at", "2031-08-01")["missing"] for node in (f.hq, fr)], [0, 1])
        check("leave out 1 chapter" in fr.ctl("counts", "--at", "2031-08-01")[1], "counts says so")
        trend = " ".join(fr.ctl("counts", "--trend")[1].split())
        check("2100 +0.0 %" in trend and "previous tally" in trend, trend)


if __name__ == "__main__":
    main(test_same_figures, test_figures_say_what_they_lack)
