# SPDX-License-Identifier: MPL-2.0
"""Take a node of a Dated federation back to an earlier state, and follow the recovery guide."""

import shutil

from federation import MENDED, fit_marker


def save(node, how="restore"):
    """Make a backup for "restore", or a copy of the whole machine for "rollback"."""
    if how == "restore":
        node.ctl("backup", node.dir + ".saved")
    else:
        node.stop()
        shutil.copytree(node.dir, node.dir + ".saved")
        node.start()


def go_back(node, how="restore"):
    node.kill()
    shutil.rmtree(node.dir)
    if how == "restore":
        node.federation.daemon("restore", node.dir + ".saved", "--dir", node.dir)
    else:
        shutil.copytree(node.dir + ".saved", node.dir)
        fit_marker(node.dir)
    node.start()


def alarm(node, code):
    status = node.status()
    return next((x for x in status["alarms"] + status["notices"] if x["code"] == code), None)


def recover(node):
    f = node.federation

    def may_go_on():
        found = alarm(node, "hq-recovering")
        peers = [peer for peer in node.status()["peers"] if peer["state"] == "up"]
        return (found and not found["remedy"].startswith("wait")
                and len({peer["chapter"] for peer in peers}) == len(f.running()) - 1)

    if node is f.hq:
        f.hurry_until(may_go_on, MENDED, "HQ has fetched what it can")
        node.stop()
        f.daemon("recover", "--dir", node.dir, stdin=f.recovery_key)
        node.start()
    f.hurry_until(lambda: node.feeds().get(node.code, [0])[0] > 1, MENDED, node.code + " recovers")


def settings(node):
    tiers = node.json("tiers", "list")
    year = node.ask("members.year")
    return {"tiers": tiers["fields"], "preset": tiers["preset"],
            "year": [year[name] for name in ("ends", "grace_days", "fee")],
            "retention": node.ask("retention.show")["years"],
            "backup key": node.ask("keys.show")["backup_key"],
            "links": [link["name"] for link in node.ask("web.list")["links"]],
            "tokens": [token["name"] for token in node.ask("web.token_list")["tokens"]]}
