# SPDX-License-Identifier: MPL-2.0
"""Other requests go on while a daemon indexes the member numbers after its start."""

import signal

from control import Control
from federation import MENDED, Federation, check, main

MEMBERS = 40000  # more than one turn indexes
BATCH = 4000


def put(name, **fields):
    return {"op": "put", "fields": {"name": name, **fields}}


def test_other_clients_overtake_the_first_number():
    with Federation() as f:
        hq = f.hq
        for at in range(0, MEMBERS, BATCH):
            hq.ask("members.apply", 60, brief=True,
                   ops=[put(f"Member {n}", external_id=f"m{n}") for n in range(at, at + BATCH)])
        hq.stop()
        hq.start()
        hq.add(name="After The Start")
        with Control(hq.socket) as first, Control(hq.socket) as other:
            for control in first, other:
                control.ask("version")
            hq.process.send_signal(signal.SIGSTOP)
            first.send("members.apply", {"ops": [put("Twin", external_id=f"m{MEMBERS - 1}")]})
            first.send("members.apply", {"ops": [put("Same Client")]})
            for _ in range(5):  # the daemon reads from its clients in turn
                other.send("version")
            other.send("members.apply", {"ops": [put("Other Client")]})
            first.receive(1)  # ZeroMQ sends in the background
            hq.process.send_signal(signal.SIGCONT)
            twin, same = (first.receive(MENDED)[2]["results"][0] for _ in range(2))
            overtaker = [other.receive(MENDED) for _ in range(6)][-1][2]["results"][0]
        check(overtaker["seq"] < twin["seq"] < same["seq"], (overtaker, twin, same))
        check([warning["code"] for warning in twin["warnings"]] == ["likely-duplicate"], twin)


if __name__ == "__main__":
    main(test_other_clients_overtake_the_first_number)
