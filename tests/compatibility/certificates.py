# SPDX-License-Identifier: MPL-2.0
"""Give each version of today's certificates to both verifiers of the last release."""

import base64
import json
import os
import sys
from functools import partial

from federation import Failed, check
from former import former_programs
from outsider import checker
from outsider_test import issue_each_version, run


def verify(tree, programs, node, date):
    """The verifiers must accept the date's certificates, and find today's figures in them."""
    versions = []
    for detailed in (False, True):
        data = base64.b64decode(
            node.ask("days.certificate", date=date, detailed=detailed)["certificate"])
        script = run(data, [sys.executable, "-IS", tree + "/proto/check_certificate.py"])
        old, new = (run(data, [os.path.join(folder, "chapterctl"), "-s", node.dir + "/none",
                               "--json", "certificate"]) for folder in (programs, node.bin))
        for verifier in script, old:
            check(verifier.returncode == 0, f"a certificate of version {data[1]} is refused: "
                  f"{verifier.args}: {verifier.stdout}{verifier.stderr}")
        check(checker.check(data) in script.stdout, script.stdout)
        check(json.loads(old.stdout).items() <= json.loads(new.stdout).items(), old.stdout)
        versions.append(data[1])
    return tuple(versions)


def find_refused(tree):
    try:
        issue_each_version(partial(verify, tree, former_programs()))
    except Failed as failed:
        return {"verifiers": str(failed)}
    return {}
