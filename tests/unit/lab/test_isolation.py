"""No packet leaves a lab. A host, its node and its router are three network namespaces of this test."""

from __future__ import annotations

import sys

import pytest
from builders.isolation import CONNECT, OUTCOMES, on_a_host


@pytest.mark.needs("root", "nft", "ip")
@pytest.mark.parametrize(("bridge", "error"), OUTCOMES)
def test_the_host_routes_nothing_out_of_the_bridge_of_a_lab(bridge, error):
    script = 'link node 10.77.0; ip netns exec node "$@"'
    assert on_a_host(bridge, script, [sys.executable, "-c", CONNECT]).strip() == error
