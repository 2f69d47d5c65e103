"""An upgrade that goes well gets no finding and no change. Only in make test-all, in its first shard."""

from __future__ import annotations

from scenarios.recovery import is_kept, on_a_lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import Story
from scenarios.upgrade_watched import watch_upgrade

__test__ = is_first_shard_of_all()


def test_an_upgrade_that_goes_well_is_left_alone():
    story = Story("upgrade-watched", "", "v1.33", topology="1+0")
    held = [("m1", 'Preparing for "kube-controller-manager"'), ("m1", "Storing the configuration")]
    with on_a_lab(story) as data:
        # While etcd restarts, the only API server does not answer.
        assert watch_upgrade(story, held, running=[("m1", "Waiting for the kubelet")]) == []
        assert is_kept(story, data)
