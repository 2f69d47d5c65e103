"""The values that flow through one run: inspected nodes in, findings and steps out.

Everything here is frozen and uses no Ansible, file or clock, so judging and planning can be tested on any machine.
"""

from .cluster import LAYERS, Cluster, Node, facts_of, once
from .diagnosis import Diagnosis, Forecast
from .findings import Finding, Outcome, Severity, by_key
from .steps import EFFECT_LABELS, Args_co, Choice, Effects, Refusal, Step, effects_of

__all__ = [
    "EFFECT_LABELS",
    "LAYERS",
    "Args_co",
    "Choice",
    "Cluster",
    "Diagnosis",
    "Effects",
    "Finding",
    "Forecast",
    "Node",
    "Outcome",
    "Refusal",
    "Severity",
    "Step",
    "by_key",
    "effects_of",
    "facts_of",
    "once",
]
