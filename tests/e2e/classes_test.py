# SPDX-License-Identifier: MPL-2.0
"""HQ's list of member classes, and the class of a single member."""

from federation import Federation, check, main


def declared(node):
    return {row["name"]: row["votes"] for row in node.json("classes")}


def is_refused(node, words, *args):
    code, _, error = node.ctl(*args, check=False)
    check(code != 0 and words in " ".join(error.split()), "%s: %d, %s" % (args, code, error))


def test_the_list():
    with Federation() as f:
        fr = f.join("fr")
        check(declared(f.hq) == {} and "no classes" in f.hq.ctl("classes")[2], "none at first")
        f.hq.ctl("classes", "set", "student=vote", "fellow=vote")
        f.hq.ctl("classes", "set", "student=no-vote", "senior=vote", "fellow=", "unknown=")
        wanted = {"senior": True, "student": False}
        f.agree()
        check(declared(fr) == declared(f.hq) == wanted, str(declared(fr)))

        is_refused(fr, "only HQ", "classes", "set", "fellow=vote")
        for name in ("none", "chapter", "affiliate", "Fellow", "1st", "a" * 16):
            is_refused(f.hq, "cannot be the name", "classes", "set", "b=vote", name + "=vote")
        is_refused(f.hq, "must be vote or no-vote", "classes", "set", "senior=", "student=yes")
        many = ["c%d=vote" % i for i in range(15)]
        is_refused(f.hq, "at most 16", "classes", "set", *many)
        check(declared(f.hq) == wanted, "a refused request changes nothing")
        f.hq.ctl("classes", "set", *many, "student=")
        f.agree()
        check(list(declared(fr)) == sorted(declared(f.hq)) and len(declared(fr)) == 16, "full")


if __name__ == "__main__":
    main(test_the_list)
