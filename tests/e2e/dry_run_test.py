# SPDX-License-Identifier: MPL-2.0
"""A dry run says exactly what --apply then does, whatever the daemon's reason to refuse a row.

CHAPTERD_DRY_RUN_SEED chooses other random lists."""

import collections
import csv
import io
import json
import os
import random
import subprocess

from federation import Federation, check, main
from import_test import CHAPTERCTL, ID, read, write, write_people
from page_server import page_of
from short_list_test import relayed
from skips import not_applicable

SEED = int(os.environ.get("CHAPTERD_DRY_RUN_SEED", "1"))
COLUMNS = ["id", "external_id", "name", "email", "country", "status", "expires", "mail", "essay"]
REASONS = ["address matches a person who was erased", "number matches a person who was erased",
           "name matches a person who was erased", "belonged to an erased member",
           "belongs to another chapter", "larger than 16 KiB", "too many fields", "size limit"]
# Fields that leave a member almost no room: by size, and by number.
FULL = [{"old %d" % n: "x" * 4000 for n in range(4)}, {"old %d" % n: "x" for n in range(119)}]


def members(node):
    return {member["id"]: member for member in node.json("export")}


def outcome(node, path, *options):
    """What a run reports, without the parts that only --apply can have."""
    code, out, error = node.ctl("--json", "import", path, *options, check=False)
    check(code in (0, 4), "exit %d: %s" % (code, error))
    result = json.loads(out)
    result["notices"] = [n for n in result["notices"] if n["code"] != "reviews-wait"]
    del result["applied"], result["import_id"]
    rejects = read(result["rejects_file"]).decode() if result["rejects_file"] else ""
    return {"exit": code, "rejects": rejects, **result}


def check_outcome(node, dry):
    """Compare a dry run's outcome with the chapter after the import."""
    everyone = node.json("export")
    active = [x for x in everyone if x["status"] == "active"]
    counted = sum(x["memberships"] for x in node.json("counts", "--by", "chapter")["rows"]
                  if everyone and x["key"] == everyone[0]["chapter"])
    names = [x["name"] for x in node.json("classes")]
    classes = [x["member_class"] if x.get("member_class") in names else "none" for x in active]
    real = {"members": counted, "never_expire": sum(not x.get("expires") for x in active),
            "classes": {name: classes.count(name) for name in names and names + ["none"]}}
    check(dry["preview"]["outcome"] == real, (dry["preview"]["outcome"], real))


def compare(node, path, *options):
    before = members(node), node.json("import", "list")
    dry = outcome(node, path, *options)
    check((members(node), node.json("import", "list")) == before, "the dry run changed something")
    real = outcome(node, path, *options, "--apply")
    for key in real:
        check(dry[key] == real[key], "seed %d, %s: the dry run says %.600s, --apply %.600s" % (
            SEED, key, dry[key], real[key]))
    after = members(node)
    check(len(after) == len(before[0]) + dry["added"], "the number of members")
    stored = [{k: v for k, v in m.items() if k not in ("id", "chapter", "seq", "updated")}
              for m in after.values()]
    for row in dry["preview"]["rows"]:
        check(row["fields"] in stored, "seed %d: not stored as shown: %.600s" % (SEED, row))
    if "fill" in options:  # It can leave members overdue, whom the daemon lapses at any moment.
        node.ctl("members", "lapse", "--confirm")
    else:
        check_outcome(node, dry)
    return dry


class Lists:
    """Random lists for a chapter with erased people and members that cannot grow."""

    def __init__(self, federation, node):
        self.federation, self.node = federation, node
        self.random = random.Random(SEED)
        self.serial = 0
        self.foreign = federation.hq.add(**self.person())["id"]
        self.gone = self.person()
        self.gone_id = node.add(**self.gone)["id"]
        self.full = [self.person(), self.person()]
        for person, fields in zip(self.full, FULL):
            node.add(**person, **fields)
        self.known = [self.person() for _ in range(12)]
        node.apply([{"op": "put", "fields": person} for person in self.known])

    def person(self):
        self.serial += 1
        name = " ".join("".join(self.random.choices("bdklmnrstaeiou", k=7)).title() for _ in "ab")
        return {"external_id": "M-%d" % (7 * self.serial), "name": name,
                "email": "p%d@example.org" % self.serial}

    def details(self):
        return {"country": self.random.choice(["", "FR", "Belgium"]),
                "status": self.random.choice(["", "", "active", "pending"]),
                "expires": self.random.choice(["", "", "2001-01-01", "2099-01-01", "2099-01-01"]),
                "mail": self.random.choice(["", "", "no"])}

    def write(self, share):
        """Each row that the daemon may refuse is in the list with probability `share`."""
        risky = [{**self.person(), "email": self.gone["email"]},
                 {**self.person(), "external_id": self.gone["external_id"]},
                 {"name": self.gone["name"]}, {**self.person(), "id": self.gone_id},
                 {**self.person(), "id": self.foreign},
                 {**self.person(), "id": ID % self.serial},
                 {**self.person(), "email": "p@"},
                 *({**person, "essay": "y" * 2000} for person in self.full)]
        *known, shared = self.random.sample(self.known, 9)
        rows = [row for row in risky if self.random.random() < share]
        rows += [{**row, **self.details()} for row in known + [self.person() for _ in range(8)]]
        # The row needs a review, but its unsubscription is applied.
        rows.append({"name": self.person()["name"], "email": shared["email"], "mail": "no"})
        self.random.shuffle(rows)
        text = io.StringIO()
        writer = csv.DictWriter(text, COLUMNS)
        writer.writeheader()
        writer.writerows(rows)
        return write(self.federation, "list.csv", text.getvalue())


def set_limit(federation, *options):
    federation.hq.ctl("chapters", "edit", "fr", *options)
    federation.agree()


def check_full_members(federation, node):
    """Each limit is checked even if nothing else could be refused."""
    path = write(federation, "full.csv", "external_id,name,essay\nF-1,Ada Full,%s\n" % ("y" * 2000))
    for fields in FULL:
        member = node.add(external_id="F-1", name="Ada Full", email="f@example.org", **fields)["id"]
        check(compare(node, path)["rejected"] == 1, "a member grows beyond the limits")
        node.apply([{"op": "remove", "id": member}])


def test_random_lists():
    with Federation() as f:
        fr = f.join("fr")
        check_full_members(f, fr)
        lists = Lists(f, fr)
        f.agree()
        fr.ctl("members", "erase", lists.gone_id, check=False)
        seen = compare(fr, lists.write(1))["rejects"]
        lapsed = 0
        for mode in ("update", "fill", "skip", "update"):
            absent = ["--absent", "lapse", "--force"] if mode != "skip" else []
            result = compare(fr, lists.write(0.5), "--mode", mode, *absent)
            lapsed += result["lapsed"]
        set_limit(f, "--records-max", str(len(members(fr)) * 10 // 9 + 5))
        seen += compare(fr, lists.write(0.5))["rejects"]
        check(lapsed > 0, "nobody lapsed")
        for reason in REASONS:
            check(reason in seen, "seed %d: no row was refused with: %s" % (SEED, reason))


def test_limits_across_requests():
    with Federation() as f:
        fr = f.join("fr")
        path = write_people(f, "many.csv", 1500)
        for limits in (["--records-max", "1164"], ["--records-max", "9999", "--bytes-max", "200K"]):
            set_limit(f, *limits)
            result = compare(fr, path)
            check(result["added"] > 0 and result["rejected"] > 0, "%s: %d added, %d rejected" % (
                limits, result["added"], result["rejected"]))
            stored = collections.Counter(m["status"] for m in members(fr).values())
            check(result["preview"]["totals"]["status"] == stored, result["preview"]["totals"])
        f.hq.ctl("chapters", "suspend", "fr")
        f.agree()
        dry, real = (fr.ctl("import", path, *how, check=False) for how in ([], ["--apply"]))
        check(dry[0] == real[0] == 1 and "suspended" in dry[2], dry)


def test_who_is_told():
    with Federation() as f:
        text = "name,email\nOdile Quennevat,odile@example.org\n"
        path = write(f, "list.csv", text)
        sent = []
        relayed(f, "import", path, edit=lambda request: sent.append(request) or request)
        check(b"import.limits" in b"".join(sent) and b"import.check" not in b"".join(sent),
              "rows that cannot be refused are not sent")
        member = f.hq.add(name="Odile Quennevat", email="odile@example.org")["id"]
        f.hq.ctl("members", "erase", member, check=False)
        for options, refused in (((), 1), (("--read-only",), 0)):
            with page_of(f.hq, *options) as page:
                page.enter()
                answer = page.send_list(text.encode())[1]
            check(len(answer["refused"]) == answer["rejected"] == refused, answer)
            check(answer["preview"]["totals"]["members"] == 1 - refused, answer)
            check(any(n["code"] == "not-checked" for n in answer["notices"]) != refused, answer)
        other = f.hq.add(name="Still Here")["id"]
        failed = f.hq.ask("import.check", ops=[{"op": "remove", "id": other}])["failed"]
        check(len(failed) == 1 and other in members(f.hq), "a check removes nobody")
        code, _, error = f.hq.ctl("import", "undo", "1K", check=False)
        check(code == 2 and "is not an import number" in error, error)


def test_rejects_under_sudo():
    if os.geteuid() != 0:
        not_applicable("only root can give a file away")
        return
    with Federation() as f:
        path = write(f, "list.csv", "name,email\nAda Byron,ada@example.org\nAl Ng,nothing\n")
        subprocess.run([CHAPTERCTL, "-s", f.hq.socket, "import", path], capture_output=True,
                       env={**os.environ, "SUDO_UID": "1234", "SUDO_GID": "2345"})
        state = os.stat(path.replace(".csv", ".rejects.csv"))
        check((state.st_uid, state.st_gid, state.st_mode & 0o777) == (1234, 2345, 0o600), state)


def test_a_refused_row_is_listed_once():
    with Federation() as f:
        member = f.hq.add(name="Paul Martin", email="paul@example.org")["id"]
        f.hq.ctl("members", "erase", member, check=False)
        path = write(f, "m.csv", "name,email\nAnn,ann@example.org\nPaul Martin,paul@example.org\n")
        for options in ([], ["--apply"]):
            out = f.hq.ctl("import", path, *options, check=False)[1]
            rows = [line.split(":")[0].split() for line in out.splitlines()
                    if line.startswith(("add ", "refused "))]
            check(rows == [["add", "line", "2"], ["refused", "line", "3"]], out)


if __name__ == "__main__":
    main(test_random_lists, test_limits_across_requests, test_who_is_told, test_rejects_under_sudo,
         test_a_refused_row_is_listed_once)
