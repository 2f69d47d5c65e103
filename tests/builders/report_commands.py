"""Reads the argument lists of a report.json as Ansible would, and plans again with the consents that they give."""

from __future__ import annotations

from typing import Any

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import is_bound, name_of, written
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import is_of_the_cluster, names_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import consents_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["consents_of", "unanswered_questions"]


def consents_of(argv: list[str]) -> list[str]:
    """Return the consents that an argument list of ansible-playbook gives."""
    (given,) = (word for word in argv if "kuberevive_allow" in word)
    return consents_in(yaml.safe_load(given)["kuberevive_allow"] if given.startswith("{") else given.partition("=")[2])


def unanswered_questions(report: dict[str, Any], cluster: Cluster) -> list[str]:
    """Return each refusal whose own argument list does not lift it, or allows more than its question has shown."""
    found = []
    for refusal in report["refused"]:
        for choice in (choice for choice in refusal["choices"] if choice["is_proposed"]):
            consents, repair = consents_of(choice["argv"]), f"{refusal['kind']}@{refusal['host']}"
            new = set(consents) - {*cluster.allow, *written(cluster.bound)}
            found += [
                f"{repair}: {name} is not bound" for name in new if not (is_bound(name) or is_of_the_cluster(name))
            ]
            for again in diagnosed(with_consents(cluster, consents)).refusals:
                if f"{again.kind}@{again.host}" == repair and set(names_in(again.consent)) & set(
                    map(name_of, consents)
                ):
                    found.append(f"{repair} still asks for {again.bound_consent} with {consents}")
    return found
