# SPDX-License-Identifier: MPL-2.0
"""Check and answer the cells that wait in `import review`."""

from federation import check
from support import equal


def changes(node):
    return [review for review in node.json("import", "review") if review["change"]]


def waiting(node):
    """Return the cells that wait, as one {field: the list's value} for each row."""
    return [review["fields"] for review in changes(node)]


def answer_cells(node, answer, cells):
    """Check that only these cells of one row wait, and that none of them is stored.  Answer, and
    check what the member has then.  None stands for an empty cell."""
    def stored():
        member = node.ask("members.get", id=review["member"]["id"])["member"]
        return {field: member.get(field) for field in cells}

    equal(waiting(node), [cells])
    review, = changes(node)
    before = stored()
    check(all(before[field] != cells[field] for field in cells), before)
    result = node.json("import", "review", review["id"], answer)
    equal((stored(), waiting(node)), (cells if answer == "accept" else before, []))
    return result


def accept(node, **cells):
    return answer_cells(node, "accept", cells)


def reject(node, **cells):
    return answer_cells(node, "reject", cells)
