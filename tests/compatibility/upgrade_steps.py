# SPDX-License-Identifier: MPL-2.0
"""Take the changelog's one-time upgrade steps in a release's tests, as an operator would.

old_tests.py appends this file to the release's federation.py."""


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
