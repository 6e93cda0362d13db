# SPDX-License-Identifier: MPL-2.0
"""The comparisons of model_test.py: what the daemons report, against what the model expects."""

import collections
import dataclasses
import datetime
import math
from fractions import Fraction

import surfaces
from control import rows
from dated import ROUND_S
from federation import HEARD, Failed
from membership_model import HQ, KINDS, Counted, Person
from model_world import text


class Difference(Failed):
    def __init__(self, message, names):
        super().__init__(message)
        self.names = list(names)  # of the people whose stories may explain it


@dataclasses.dataclass
class Count:
    """The model's count of one date."""

    date: datetime.date
    members: list[Counted]
    ids: dict[str, dict[str, str]]  # office -> name -> id, on that date
    dissolved: str | None  # the chapter whose merger was open
    unheard: set[Person]  # whose answers HQ lacked when it signed its own figures

    def at(self, code):
        return [m for m in self.members if m.office == code]

    def as_signed(self, terms):
        """Return the members with the fewest and with the most expired ones that may be signed."""
        def variant(doubt):
            return [dataclasses.replace(m, unpaid=False, expired=m.expired or (
                doubt if m.office == HQ and m.person in self.unheard else m.unpaid))
                for m in self.members]

        return (variant(False), variant(True)) if terms and terms.paid_up else (self.members,) * 2


def equal(what, found, wanted, names=()):
    if found != wanted:
        raise Difference("%s: %r, but the model has %r" % (what, found, wanted), names)


def compare_alarms(w, *undecided):
    """A node whose timer makes its backups has only the alarms and notices that the model
    explains.  `undecided` are the codes of questions that its operator has not answered yet."""
    for code in w.online():
        if w.f.now() > w.backed_up.get(code, 0) + 1:  # a backup is named after its second
            w.f.nodes[code].ask("backup")
            w.backed_up[code] = w.f.now()
        status = w.f.nodes[code].status()
        own = [p.at[code] for p in w.model.people
               if code in p.at and p.at[code].status == "active"]
        expected = {*undecided, "life-ends-at-hq",  # see compare_life_notices()
                    *["in-grace"] * (sum(map(w.model.expired, own)) > 5)}
        if any(x.lapsed_by_undo and x.expires and not w.model.expired(x)
               for p in w.model.people if (x := p.at.get(code))):
            expected.add("lapsed-paid-up")
        if any(x.keeps_end for x in own):
            expected.add("end-from-hq")
        if code == HQ and any(office != HQ and count > 5 and (w.model.today - date).days <= 7
                              for (office, date), count in w.removals.items()):
            expected.add("chapter-removals")
        equal("alarms and notices at " + code,
              [x["text"] for x in status["alarms"] + status["notices"]
               if x["code"] not in expected], [])


def eventually(w, compare, *arguments):
    """Repeat a comparison until it succeeds, or report its last difference."""
    last = None

    def succeeds():
        nonlocal last
        last = None
        try:
            compare(w, *arguments)
        except Difference as difference:
            last = difference
        return not last

    try:
        w.f.hurry_until(succeeds, HEARD + ROUND_S, compare.__name__)
    except Failed as failed:
        raise last or failed from None


def by_kind(members):
    return [sum(m.kind == kind for m in members) for kind in KINDS]


# The present.

def compare_copies(w):
    feeds = {code: {feed["chapter"]: feed for feed in w.f.nodes[code].ask("status")["feeds"]}
             for code in w.online()}
    for origin in feeds:
        copies = {feeds[code].get(origin, {}).get("seq") for code in feeds}
        equal("positions in the feed of " + origin, copies | {feeds[HQ][origin]["hq_seq"]},
              {feeds[origin][origin]["seq"]})


def wait_for_copies(w):
    eventually(w, compare_copies)


def compare_list(w, code, wanted, reader):
    found = collections.defaultdict(list)
    for row in rows(w.f.nodes[reader].control, chapter=code):
        row["linked_to"] = row.get("hq_id") if row.get("hq_link") != "ended" else None
        row["for_life"] = "chapterd:life" in row
        found[row.get("name", row["id"])].append(row)
    arriving = {p.name for p in w.model.on_the_way if code == w.model.merger[1]}
    for name in (name for name in {**wanted, **found} if name not in arriving):
        fields = wanted.get(name, ["status"])
        equal("%s in the list of %s at %s" % (name, code, reader),
              [{field: row.get(field) for field in fields} for row in found.get(name, [])],
              [wanted[name]] if name in wanted else [], [name])
    w.ids[code] = {name: row["id"] for name, (row, *_) in found.items()}


def expected_list(w, code):
    wanted = {}
    for person in w.model.people:
        if code in person.at:
            wanted[person.name] = {field: text(value)
                                   for field, value in w.model.shown(person, code).items()}
            linked = person.at[code].linked and "kind" in wanted[person.name]
            wanted[person.name]["for_life"] = person.at[code].life
            wanted[person.name]["linked_to"] = w.ids[HQ][person.name] if linked else None
    return wanted


def compare_people(w, reader=None):
    """Wait until every office's list, or the reader's copy of it, is what the model expects."""
    w.model.spread_news()
    for code in w.online():
        eventually(w, compare_list, code, expected_list(w, code), reader or code)
    wait_for_copies(w)
    check_endless(w)


def check_endless(w):
    """Where a year is set, no step begins or ends an endless membership, unless it says so
    itself, is a mirror's, or leaves a notice.  The lists have just been compared with the model.

    An end date or a status that is given by hand says so, and the model has no other way to lose
    the mark.  So what is left to check of a life member is the notice about HQ's date."""
    endless, begun = set(), []
    for person in w.model.people:
        for code, own in person.at.items():
            if not (own.linked or own.expires) and w.model.is_active(person, code):
                endless.add(person)
                if (w.model.year(code)[0] and not own.life
                        and person not in w.endless | w.model.explained):
                    begun.append(person.name)
    equal("memberships that have become endless", begun, [], begun)
    w.endless = endless
    w.model.explained.clear()


def compare_life_notices(w):
    for code in w.online()[1:]:
        names = [p.name for p in w.model.people if code in p.at and p.at[code].life
                 and w.model.status(p, code) != "left"
                 and p.at[code].linked and "kind" in w.model.shown(p, code) and p.at[HQ].expires]
        notices = w.f.nodes[code].ask("status")["notices"]
        equal("life members of %s who are told of an end date at HQ" % code,
              sum(x["values"]["count"] for x in notices if x["code"] == "life-ends-at-hq"),
              len(names), names)
        w.seen["life ends at HQ"] += len(names)


def compare_endings(w):
    """A new end date or a merge may move the end, but not before the term or the former end.
    A chapter that was switched off dates it by HQ's record, between HQ's end and its own return."""
    for code in w.online():
        former = w.f.nodes[code].ask("retention.show", years=1, all=True)["members"]
        found = {row["name"]: row["ended"] for row in former}
        for person in w.model.people:
            if own := person.at.get(code):
                at_hq = w.model.ended_meanwhile.pop((person, code), None)
                ended = found.get(person.name, "")
                if at_hq and own.ended and text(at_hq) <= ended < text(own.ended):
                    own.ended = datetime.date.fromisoformat(ended)
                if own.ended and person in w.model.redated and person.name in found:
                    terms = (other.expires for other in person.at.values() if other.expires)
                    own.ended = max(min([own.ended, *terms]),
                                    datetime.date.fromisoformat(found[person.name]))
                equal("end of the membership of %s at %s" % (person.name, code),
                      found.get(person.name), text(own.ended), [person.name])
    if w.all_online():
        w.model.redated.clear()


def compare_total(w):
    members = w.model.count(w.classes)
    for code in w.online():
        counts = w.f.nodes[code].ask("counts")
        equal("members at %s, in all and by kind" % code,
              [counts["members"], *(counts["members_by_kind"][kind + "s"] for kind in KINDS)],
              [len(members), *by_kind(members)])
    equal("figures other than %d" % len(members),
          surfaces.differing(surfaces.today(w.f.hq, w.api(HQ)), len(members)), {})


def compare_rows(w):
    """An online office's row is right, whatever an offline chapter last said.  A chapter knows
    HQ's row only as the rest."""
    places = [w.model.homes(m.person) if m.office == HQ else [m.office]
              for m in w.model.count(w.classes)]
    for reader in w.online():
        found = {row["key"]: row["members"]
                 for row in w.f.nodes[reader].ask("counts", by="chapter")["rows"]}
        for code in w.online():
            if code == HQ and reader != HQ and not w.all_online():
                continue
            least, most = places.count([code]), sum(code in homes for homes in places)
            if not least <= found.get(code, 0) <= most:
                raise Difference("row of %s at %s: %d, but the model has %d to %d" % (
                    code, reader, found.get(code, 0), least, most), [])
    w.seen["rows while a chapter is offline"] += not w.all_online()


def compare_membership_checks(w, person):
    for code in HQ, w.random.choice(w.chapters()):
        equal("membership check of %s at %s" % (person.name, code),
              w.api(code).is_active(email=person.email),
              bool(w.model.counts_at(person)) if code == HQ else w.model.is_active(person, code),
              [person.name])


# Count dates.

def compare_figures(what, row, variants, **selection):
    """Compare signed figures.  These also include linked memberships, which count for nothing
    and depend on when the chapter heard from HQ."""
    members, at_most = ([m for m in variant if selection.items() <= vars(m).items()]
                        for variant in variants)
    doubt = sum(m.expired for m in at_most) - sum(m.expired for m in members)
    extra = [row[kind + "s"] - count for kind, count in zip(KINDS, by_kind(members))]
    expired = row.get("expired", row.get("lapses_waiting")) - sum(m.expired for m in members)
    if min(extra) < 0 or sum(extra) != row["linked"] or not 0 <= expired <= row["linked"] + doubt:
        raise Difference("%s: %r, but the model has %r unlinked, of whom %d have expired" % (
            what, row, by_kind(members), sum(m.expired for m in members)), [])


def compare_tallies(w, count, terms, day):
    equal("tallies of %s" % count.date, {row["chapter"] for row in day["chapters"]}, set(count.ids))
    for row in day["chapters"]:
        compare_figures("tally for %s" % count.date, row, count.as_signed(None),
                        office=row["chapter"])  # these go by each record's own end date
    if w.classes:
        equal("classes without figures for %s" % count.date,
              {m.member_class for m in count.members} - {r["class"] for r in day["classes"]}, set())
        for row in day["classes"]:
            compare_figures("class for %s" % count.date, row, count.as_signed(terms),
                            member_class=row["class"])


def compare_closed_total(w, count):
    for code in w.online():
        day = w.f.nodes[code].ask("days.show", date=str(count.date))
        equal("total for %s at %s" % (count.date, code), day["members"], len(count.members))
    found = surfaces.closed(w.f.nodes[code], str(count.date), w.api(code))
    equal("figures for %s other than %d" % (count.date, len(count.members)),
          surfaces.differing(found, len(count.members)), {})


def compare_all_voters(w, count, terms):
    """People whose record is gone have no name, or have been erased.  The dead are left out.

    If HQ has lost its own roll, no node knows how HQ's members stood on the date.  HQ must then
    list them rightly, or say that its part is uncertain."""
    voters = [m for m in count.members if terms.votes(m)]
    reply = w.f.hq.ask("roll.list", date=str(count.date), all=True)
    listed, parts = reply["members"], reply["voter_list"]["chapters"]
    is_lost = (HQ, str(count.date)) in w.lost_rolls
    if is_lost and any(part["chapter"] == HQ and part["uncertain"] for part in parts):
        at_hq = {p.name for p in w.model.people if HQ in p.at}
        voters = [m for m in voters if m.office != HQ]
        listed = [row for row in listed if row["chapter"] != HQ]
        parts = [part for part in parts if part["chapter"] != HQ]
    else:
        at_hq = set()
    names = [row["name"] for row in listed if "name" in row]
    living = [m for m in voters if not m.person.has_died()]
    kept = {m.person.name for m in living
            if count.ids[m.office][m.person.name] in w.ids[m.office].values()}
    wrong = sorted((kept - {*names} - at_hq) | ({*names} - {m.person.name for m in living})
                   | {name for name in names if names.count(name) > 1})
    equal("people wrongly on or off the list of all voters for %s" % count.date, wrong, [], wrong)
    homes = collections.defaultdict(set)
    for m in voters:
        homes[m.person.name].add(terms.payer(m) or next(iter(m.payers), HQ))
    for row in listed:
        if "name" in row and not (is_lost and row["chapter"] == HQ):
            equal("home of the voter %s for %s" % (row["name"], count.date),
                  {row["home"]} - homes[row["name"]], set(), [row["name"]])
    for row in parts:
        equal("voters of %(chapter)s found at HQ" % row, row["found"],
              sum(m.office == row["chapter"] for m in voters))
    return None if at_hq else listed


def compare_dues(w, count, terms):
    date = str(count.date)
    wanted = {code: terms.dues(code, count.members) for code in count.ids
              if code not in (HQ, count.dissolved)}
    for reader in HQ, w.random.choice(w.chapters()):
        dues = w.f.nodes[reader].json("dues", date)
        equal("chapters billed for " + date, {row["chapter"] for row in dues["rows"]}, set(wanted))
        for row in dues["rows"]:
            code = row["chapter"]
            names = [p.name for p in w.model.people if code in p.applied
                     and code in p.at and p.at[code].status != "pending"]
            items = ", ".join("%(count)d %(name)s at %(rate)d" % item for item in row["items"])
            equal("dues of %s for %s at %s (%s)" % (code, date, reader, items),
                  row["amount"], wanted[code], names)
            expired = sum(not m.payers[code] for m in count.members
                          if code == (terms.payer(m) or next(iter(m.payers), None)))
            equal("expired members of %s who are billed, and who are not, for %s" % (code, date),
                  (row["lapses_waiting"], row["not_billed"]),
                  (0, expired) if terms.paid_up else (expired, 0), names)
        equal("total dues for " + date, dues["total"], sum(wanted.values()))
        w.results["dues for " + date] = {row["chapter"]: row["amount"] for row in dues["rows"]}
    expired = any(row["lapses_waiting"] or row["not_billed"] for row in dues["rows"])
    equal("warning about expired members for " + date,
          "expired" in "".join(w.f.nodes[reader].ctl("dues", date)[1:]), expired)
    w.seen["expired members not billed"] += terms.paid_up and expired


def compare_election(w, count, terms):
    date = str(count.date)
    for code, ids in count.ids.items():
        if (code, date) in w.lost_rolls or code == count.dissolved:
            continue
        names = {key: name for name, key in ids.items()}
        wanted = {ids[m.person.name] for m in count.at(code) if terms.votes(m)}
        roll = w.f.nodes[code].json("roll", "export", date)
        found = {row["id"] for row in roll if "name" in row}
        living = {w.ids[code].get(p.name) for p in w.model.people
                  if code in p.at and not p.at[code].deceased}
        wrong = sorted(names.get(key, key) for key in found ^ (wanted & living))
        equal("people wrongly on or off the roll of %s for %s" % (code, date), wrong, [], wrong)
        equal("size of the roll of %s for %s" % (code, date), len(roll), len(wanted))
    listed = compare_all_voters(w, count, terms)
    share = w.random.choice(["1/3", "2/3", "1/2"])
    voters = sum(m.kind == "individual" and terms.votes(m) for m in count.members)
    reader = w.random.choice(w.online())
    found = w.f.nodes[reader].json("roll", "quorum", date, share)
    w.results["voters for " + date] = voters
    if reader == HQ and listed is not None:  # the others have only the signed numbers
        voters = sum(row["kind"] == "individual" for row in listed)
    else:
        most, fewest = (sum(m.kind == "individual" and terms.votes(m) for m in variant)
                        for variant in count.as_signed(terms))
        voters = min(max(found["voters"], fewest), most)
    equal("voters and quorum of %s for %s" % (share, date), (found["voters"], found["quorum"]),
          (voters, math.ceil(voters * Fraction(share))))
    w.seen["roll"] += 1
    w.seen["class without a vote"] += any(m.member_class in terms.no_vote for m in count.members)
    w.seen["expired members without a vote"] += terms.paid_up and any(
        m.expired for m in count.members)
