"""Writes a healthy fleet of pretended hosts, and prints its inventory: pretended.py FOLDER HOSTS.

Each worker answers as the captured one does, with its own name, address, boot, certificate, Node and lease.
"""

from __future__ import annotations

import re
import sys
import uuid
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

from builders.authority import Signer
from builders.records import Answer, Answers, captured_answers
from builders.replayed import ADDRESSES, replayed


def _worker(captured: Answer, number: int) -> Answer:
    name, address = f"n{number:04}", f"10.78.{number // 250}.{number % 250 + 1}"
    own = captured.everywhere(lambda text: re.sub(r"\bw1\b", name, text).replace(ADDRESSES["w1"], address))
    return replace(own.with_values("host", boot_id=str(uuid.UUID(int=number))), name=name)


def _master(captured: Answer, names: list[str]) -> Answer:
    def listed(text: str) -> str:
        text = re.sub(r"(?m)^(kube-(?:node-lease|system) .* )\S+Z$", r"\1@NOW@", text)
        lines = r"(?m)^(kube-node-lease w1 |w1 Ready ).*\n"
        return re.sub(lines, lambda found: "".join(found[0].replace("w1", name) for name in names), text)

    return captured.everywhere(listed)


def fleet(hosts: int) -> Answers:
    """Return the answers of three control plane nodes, and of the workers n0000, n0001 and so on."""
    *masters, worker = captured_answers("current")
    workers = [_worker(worker, number) for number in range(hosts - len(masters))]
    given = (*(_master(master, [each.name for each in workers]) for master in masters), *workers)
    return Signer(later=datetime.now(timezone.utc) - worker.at).signed(given)


def main() -> None:
    """Write the answers and the inventory."""
    print(replayed(Path(sys.argv[1]), "exit 1", fleet(int(sys.argv[2]))))


if __name__ == "__main__":
    main()
