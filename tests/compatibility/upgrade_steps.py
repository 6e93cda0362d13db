# SPDX-License-Identifier: MPL-2.0
"""Take the changelog's one-time upgrade steps in a release's tests, as an operator would.

old_tests.py appends this file to the release's federation.py."""

import os


def take_upgrade_steps(node_class, failed):
    """Choose a grace period of 0 days when HQ asks for one before a count date."""
    plain_ctl = node_class.ctl

    def ctl(node, *args, **options):
        try:
            result = plain_ctl(node, *args, **options)
            if "declare" not in args or "grace_days" not in result[1] + result[2]:
                return result
        except failed as failure:
            if "declare" not in args or "grace_days" not in str(failure):
                raise
        plain_ctl(node, "members", "year", "grace_days=0")
        return plain_ctl(node, *args, **options)

    node_class.ctl = ctl


def keep_papers(node_class, federation_class):
    """Save each chapter's backup key, and give `chapterd restore` the keys.  All nodes share one
    machine, so a restored one is told that its backups are copied away."""
    plain_start, plain_ctl, plain_daemon = node_class.start, node_class.ctl, federation_class.daemon

    def start(node, wait=True, *args, **options):
        plain_start(node, wait, *args, **options)
        if wait and os.path.exists(node.dir + "/keys/backup"):
            keep(node.federation, plain_ctl(node, "keys", "backup", check=False)[1])
            node.has_unasked_key = True
        return node

    def ctl(node, *args, **options):
        if args[-2:] == ("keys", "backup") and vars(node).pop("has_unasked_key", False):
            args += ("--replace",)
        return plain_ctl(node, *args, **options)

    def keep(federation, text):
        vars(federation).setdefault("papers", []).append(text)

    def daemon(federation, *args, **options):
        if args[:1] == ("restore",) and "--identity" not in args and options.get("check", True):
            args += ("--identity", "-")
            options["stdin"] = "\n".join(vars(federation).get("papers", []))
        result = plain_daemon(federation, *args, **options)
        if args[:1] == ("restore",) and "--dir" in args and result[0] == 0:
            with open(args[args.index("--dir") + 1] + "/chapterd.conf", "a") as file:
                file.write("backups_copied = yes\n")
        if args[:1] == ("init",):
            keep(federation, result[1])
        return result

    node_class.start, node_class.ctl, federation_class.daemon = start, ctl, daemon
