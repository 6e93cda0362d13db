# SPDX-License-Identifier: MPL-2.0
"""Files of rejects: what somebody has mended there is never lost."""

import json
import os
import shutil

from federation import Federation, check, main

REJECTS = 4
LIST = "name,country\nAnn,FR\nBob,Atlantis\nCid,Utopia\n"


def read(path):
    with open(path) as file:
        return file.read()


def write(path, text):
    with open(path, "w") as file:
        file.write(text)


def reject(node, path, *args):
    """The file that the rejected rows went to."""
    code, out, err = node.ctl("--json", "import", path, *args, check=False)
    check(code == REJECTS, "exit %d: %s%s" % (code, out, err))
    return json.loads(out)["rejects_file"]


def test_a_mended_file_is_kept():
    with Federation() as f:
        path = os.path.join(f.dir, "m.csv")
        first, second, third = (os.path.join(f.dir, "m.rejects%s.csv" % n) for n in ("", "-2", "-3"))
        write(path, LIST)
        check(reject(f.hq, path) == first and reject(f.hq, path, "--apply") == first,
              "as it was written, it is replaced")
        mended = read(first).replace("Atlantis", "GR")
        write(first, mended)
        code, _, err = f.hq.ctl("import", path, check=False)
        check("m.rejects.csv has been edited" in err and "was not overwritten" in err, err)
        check(reject(f.hq, path, "--apply") == second, "another name")
        check(read(first) == mended and "Atlantis" in read(second), read(first))
        write(second, mended)
        check(reject(f.hq, path, "--apply") == third, "and another")
        check(read(first) == read(second) == mended, read(second))
        # a copy of what was written may be replaced, too; whoever saves it makes it theirs
        shutil.copy2(third, first)
        check(reject(f.hq, path) == first, "a copy")
        write(path, "name,city\nAnn Abel,Lyon\n%s,Nice\n" % ("x" * 20000))
        out = f.hq.ctl("import", path, check=False)[1]
        check("line 3: a cell is larger" in out, out)


if __name__ == "__main__":
    main(test_a_mended_file_is_kept)
