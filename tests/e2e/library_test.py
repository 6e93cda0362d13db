# SPDX-License-Identifier: MPL-2.0
"""The client library.  A program keeps a copy of a feed and proves it at each head: killed at any
moment it goes on from where its file stands, and begins anew only where no delta leads on."""

import os
import signal
import subprocess
import threading

import msgpack

from control import Refused
from federation import BIN, MENDED, SLOW, Failed, Federation, check, die_with_parent, main, \
    wait_until

MANY = 5000  # more than one answer holds
USAGE = 6  # as in chapterd/status.h


class Copy:
    """keep_copy at a node.  Each answer that it took is (anew, changes, seq, digest), without a
    head (anew, changes)."""

    def __init__(self, node, chapter, tier="federation"):
        self.args = [os.path.join(BIN, "keep_copy"), node.socket, chapter, tier,
                     os.path.join(node.federation.dir, "%s-%s-%s.copy" % (node.code, chapter, tier))]
        self.answers = []
        self.process = self.reader = None

    def start(self, answers=0):
        self.answers = []
        self.process = subprocess.Popen([*self.args, str(answers)], stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, text=True,
                                        preexec_fn=die_with_parent)
        self.reader = threading.Thread(target=self.read, args=(self.process.stdout, self.answers))
        self.reader.start()
        return self

    @staticmethod
    def read(stream, answers):
        for line in stream:
            words = line.split()
            if words[0] not in ("anew", "on"):
                answers.append(line.strip())  # what went wrong
                continue
            answers.append((words[0] == "anew", int(words[1]), *words[2:]))

    def end(self, how=signal.SIGKILL):
        """Its answers."""
        self.process.send_signal(how)
        return self.ended()

    def ended(self):
        self.process.wait(60 * SLOW)
        self.reader.join()
        self.process.stdout.close()
        return self.answers

    def proves(self, node, chapter):
        """The copy stands at the head of that feed at node."""
        def same():
            if self.process.poll() is not None:
                raise Failed("keep_copy ended: %s" % self.ended()[-1:])
            _, seq, digest = node.feeds()[chapter]
            last = self.answers[-1] if self.answers else ()
            return last[2:3] == (str(seq),) and ("-hq." in self.args[4] or last[3] == digest)

        wait_until(same, MENDED, "the copy is at the head of " + chapter)


def position_of(node, chapter):
    """That of the head where the node stands."""
    feed = node.ask("status", chapter=chapter)["feeds"][0]
    return "%d.%d.%s" % (feed["epoch"], feed["seq"], feed["head_hash"])


def asked(node, chapter, **arguments):
    """(index, origin, epoch, since, base) of the message, or None if nothing is new."""
    message = node.ask("follow", chapter=chapter, **arguments)["changes"]
    return message and msgpack.unpackb(message, strict_map_key=False)[2:7]


def puts(count, word):
    return [{"op": "put", "fields": {"name": "%s %d" % (word, i), "country": "FR",
                                     "email": "%s%d@example.fr" % (word, i)}}
            for i in range(count)]


def goes_on_after_kills(f):
    fr = f.nodes["fr"]
    ids = [r["id"] for r in fr.apply(puts(MANY, "first"))]
    f.agree()
    copies = [Copy(f.hq, "fr").start(), Copy(f.hq, "fr", "hq").start(), Copy(fr, "fr", "hq").start()]
    for copy in copies:
        copy.proves(f.hq, "fr")
        check([a[0] for a in copy.answers].count(True) == 1 and copy.answers[0][0],
              "it begins once: %s" % copy.answers)
        check(len(copy.answers) > 1, "more than one answer was needed")
        copy.end()
    # While they are away: changes of old members, new ones, removals.
    fr.apply([{"op": "put", "id": i, "fields": {"email": None, "country": "LU"}} for i in ids[:50]]
             + [{"op": "remove", "id": i} for i in ids[50:70]] + puts(30, "second"))
    f.agree()
    f.hq_has_all()
    for copy in copies:
        copy.start().proves(f.hq, "fr")
        check(copy.answers[0][:2] == (False, 100), "it goes on with what changed: %s" % copy.answers)
    # Under its eyes, and once more after a kill in the middle of writes.
    for i in range(20):
        fr.apply(puts(5, "third-%d-" % i))
        if i == 10:
            copies[0].end()
            copies[0].start()
    f.agree()
    for copy in copies:
        copy.proves(f.hq, "fr")
        check(not any(a[0] for a in copy.answers), "nothing was taken twice")
        copy.end()
    return ids


def goes_on_within_a_list(f):
    """Killed between two answers of one list."""
    copy = Copy(f.hq, "fr")
    os.remove(copy.args[4])
    first = copy.start(answers=1).ended()
    check(len(first) == 1 and len(first[0]) == 2, "the first answer has no head: %s" % first)
    copy.start().proves(f.hq, "fr")
    check(not any(a[0] for a in copy.answers), "it goes on within the list")
    copy.end()


def begins_anew(f, ids):
    """An erasure forgets removals, so no delta leads on from before it."""
    fr = f.nodes["fr"]
    copy = Copy(fr, "fr")
    copy.start().proves(fr, "fr")
    copy.end()
    here = position_of(fr, "fr")
    fr.ctl("members", "erase", ids[100], check=False)
    wait_until(lambda: (asked(fr, "fr", position=here) or [1] * 4)[3] == 0, MENDED,
               "the horizon has passed the removal")
    copy.start().proves(fr, "fr")
    check(copy.answers[0][0], "it begins anew")
    copy.end()


def positions(f):
    """From a head that is none of this feed's, the answer is the whole state."""
    here = position_of(f.hq, "fr")
    epoch, seq, head = here.split(".")
    epoch, seq = int(epoch), int(seq)
    check(asked(f.hq, "fr", position=here) is None, "nothing is new")
    for text, what in ((None, "no position"), ("", "an empty one"),
                       ("%d.%d.%s" % (epoch + 1, seq, head), "another epoch"),
                       ("%d.%d.%s" % (epoch, seq + 1, head), "a later head"),
                       ("%d.%d.%s" % (epoch, seq, "00" * 32), "another history"),
                       (here + ".999.0.%d.1" % seq, "rows that were replaced")):
        arguments = {} if text is None else {"position": text}
        index, origin, _, since, base = asked(f.hq, "fr", **arguments)
        check((index, origin, since, base) == (0, "fr", 0, seq), "the whole state for " + what)
    for arguments in ({"position": "1.2"}, {"position": here + ".1"}, {"position": "-" + here},
                      {"tier": "chapter"}):
        try:
            f.hq.control.ask("follow", 10 * SLOW, chapter="fr", **arguments)
            raise Failed("taken: %s" % arguments)
        except Refused as refused:
            check(refused.code == USAGE, "wrong usage: %r" % refused)
    copy = Copy(f.nodes["fr"], "hq", "hq")
    check(copy.start().ended() == ["only HQ and the chapter itself have the fields of tier hq"],
          "a chapter has tier hq of its own feed alone: %s" % copy.answers)


def test_copies():
    with Federation() as f:
        f.join("fr")
        ids = goes_on_after_kills(f)
        goes_on_within_a_list(f)
        positions(f)
        begins_anew(f, ids)


def test_other_questions():
    """Everything else that the library asks."""
    with Federation() as f:
        used = subprocess.run([os.path.join(BIN, "use_library"), f.hq.socket,
                               str(f.hq.process.pid)], capture_output=True, text=True,
                              timeout=120 * SLOW, check=False)
        check(used.returncode == 0, "use_library: %d %s" % (used.returncode, used.stderr))


if __name__ == "__main__":
    main(test_copies, test_other_questions)
