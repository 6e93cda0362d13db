# SPDX-License-Identifier: MPL-2.0
"""Helpers for tests in which people join at HQ and apply to chapters."""

from federation import MENDED, wait_until


def record(node, member):
    return node.ask("members.get", id=member)["member"]


def members(node):
    """Return the node's own members."""
    return node.ask("members.list", chapter=node.code, private=True, limit=1000)["members"]


def sign_up(hq, name, applies_to, **fields):
    """Add a person at HQ, and return their id."""
    fields.setdefault("email", name.lower().replace(" ", ".") + "@example.org")
    return hq.add(name=name, applies_to=applies_to, **fields)["id"]


def begin_applications(hq, code):
    """Make applies_to more than a custom field, without leaving anybody behind."""
    hq.ctl("members", "remove", sign_up(hq, "First Applicant", code, status="pending"))


def linked(chapter, person, **expected):
    """Wait until the chapter has a member for the person with these fields, and return it."""
    def found():
        for member in members(chapter):
            if member.get("hq_id") == person and matches(member, expected):
                return member
        return None
    return wait_until(found, MENDED, f"{chapter.code} has the person with {expected}")


def matches(member, expected):
    return all(member.get(name) == value for name, value in expected.items())


def becomes(node, member, **expected):
    """Wait until a record has these fields, where None means that it lacks one."""
    wait_until(lambda: matches(record(node, member), expected), MENDED,
               f"the record at {node.code} has {expected}")


def approve(chapter, person):
    """Approve the person as soon as they arrive, and return their id at the chapter."""
    member = linked(chapter, person, status="pending")["id"]
    chapter.ctl("members", "edit", member, "status=active")
    return member
