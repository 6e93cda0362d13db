# SPDX-License-Identifier: MPL-2.0
"""The list of chapters shows the version of chapterd that each chapter runs."""

from federation import Federation, check, main, wait_until
from peer import Peer


def versions(node):
    return {row["chapter"]: row["version"] for row in node.json("chapters", "list")}


def test_hq_lists_versions():
    with Federation() as f:
        hq = f.hq
        own = hq.json("version")["version"]
        fr = f.join("fr", listen=False)
        f.join("lu", listen=False, start=False)
        f.join("be", listen=False, start=False)
        with Peer(f, "lu") as older:
            older.dial("hq").send(older.hello(software=0x000100))
            expected = {"be": None, "fr": own, "hq": own, "lu": "0.1.0"}
            wait_until(lambda: versions(hq) == expected, 30, "HQ knows who runs which version")
        check(hq.json("chapters", "show", "lu")["version"] == "0.1.0", "one chapter")
        for options, separator, title in (([], None, "VERSION"), (["--csv"], ",", "version")):
            lines = hq.ctl(*options, "chapters", "list")[1].splitlines()
            last = [line.split(separator)[-1] for line in lines]
            check([last[0], *last[2:]] == [title, own, own, "0.1.0"], lines)
        known = versions(fr)
        check((known["fr"], known["hq"], known.get("lu")) == (own, own, None), known)

        fr.stop()
        hq.stop()
        hq.start()
        check(versions(hq) == expected, "after a restart: %s" % versions(hq))

        f.nodes["lu"].start()
        wait_until(lambda: versions(hq)["lu"] == own, 30, "HQ notices the upgrade")
        f.nodes["lu"].stop()
        hq.ctl("chapters", "revoke", "fr")
        hq.stop()
        hq.start()
        check(versions(hq) == {"be": None, "fr": None, "hq": own, "lu": own}, versions(hq))


if __name__ == "__main__":
    main(test_hq_lists_versions)
