"""If any file that a node reports is missing or empty, as after a power loss, a finding names that node."""

from __future__ import annotations

import re

import pytest
from builders.diagnosed import diagnose
from builders.records import Answer, captured_answers, cluster_of

# The node goes on without these.
HARMLESS = {
    "/etc/containerd/config.toml": ("missing",),  # the defaults
}
_NO_PART = re.compile(r"/var/log/|/member/|kubelet-client-\d")  # a dated certificate counts by the link to it


def _files(answer: Answer) -> list[str]:
    found = re.findall(r"^\w+\|file\t([^\t]+)\tok\t", answer.text, re.MULTILINE)
    return sorted({path for path in found if not _NO_PART.search(path)})


def _without(answer: Answer, path: str, state: str) -> Answer:
    """As the probe would tell of it, in every section."""
    for section in dict.fromkeys(re.findall(rf"^(\w+)\|file\t{re.escape(path)}\t", answer.text, re.MULTILINE)):
        answer = answer.file(section, path, "", state).without(section, rf"val\tpem\t{re.escape(path)}\|")
    for component in ("the kubelet", "kube-apiserver"):  # it was captured before the probe told this
        answer = answer.also("kubelet", f"val\tnamed_file\t{component}|--client-ca-file|/etc/kubernetes/pki/ca.crt")
    return answer


CASES = [
    (answer.name, path, state)
    for answer in captured_answers("current")
    if answer.name in ("m2", "w1")
    for path in _files(answer)
    for state in ("missing", "empty")
    if state not in HARMLESS.get(path, ())
]


@pytest.mark.slow
@pytest.mark.parametrize(("host", "path", "state"), CASES)
def test_a_lost_file_is_a_finding(host: str, path: str, state: str) -> None:
    answers = tuple(_without(a, path, state) if a.name == host else a for a in captured_answers("current"))
    findings, _ = diagnose(cluster_of(answers))
    roots = [finding for finding in findings if not finding.cause]
    assert roots
    assert {finding.host for finding in roots} == {host}


def test_all_of_a_control_plane_were_tried() -> None:
    assert len(CASES) > 70
