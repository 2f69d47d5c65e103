"""No name that was ever public disappears without an alias, or an error that names its successor."""

from __future__ import annotations

import subprocess
from collections.abc import Collection
from pathlib import Path

import generated
import public_names
import pytest
import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.former_names import CODES, PART_OPTIONS

ROOT = Path(__file__).resolve().parents[3]
ROUTING = yaml.safe_load((ROOT / "meta" / "runtime.yml").read_text(encoding="utf-8"))["plugin_routing"]["modules"]
RULES = ROOT / "extras" / "prometheus" / "kuberevive.rules.yml"
FORMER_RULES = RULES.parent / "names-0.1" / RULES.name
UNREACHABLE = {
    # Returned only with an option that is an error now.
    *(f"result kubelet_serving_approve {name}" for name in ("api", "missing", "request", "seen")),
    # In the catalogue of 0.1.0, but no check reported it.
    "finding etcd.crash_loop_backoff",
}


def lost(today: Collection[str]) -> list[str]:
    tombstones = [f"{kind} {module} " for module in ROUTING for kind in ("module", "option", "result")]
    tombstones += [f"option {module} {option} " for module, options in PART_OPTIONS.items() for option in options]
    missing = set(public_names.listed()) - set(today) - UNREACHABLE
    return sorted(name for name in missing if not f"{name} ".startswith(tuple(tombstones)))


def test_no_name_has_disappeared() -> None:
    assert lost(public_names.today()) == [], "keep it as an alias, or leave a tombstone: docs/compatibility.md"


def test_the_list_has_the_names_of_today() -> None:
    assert sorted(public_names.today() - set(public_names.listed())) == [], "run `make generated`"


@pytest.mark.parametrize(
    "name",
    [
        "alert KubereviveNobodyLeads",
        "command lab birth-objects",
        "consent etcd.member_data_lost",
        "filter findings severity",
        "finding kubelet.serving_csr_strange",
        "flag kuberevive-run --validate",
        "key certificates.json certificates.not_after",
        "key jobs.yml side_by_side",
        "key report.json findings.code",
        "metric kuberevive_findings",
        "module swap_off",
        "option judge show findings",
        "outcome locked",
        "playbook playbooks/repair-kubelet.yml",
        "result judge blind",
        "role etcd",
        "tag recover_power_loss pki",
        "tasks_from host swap_off",
        "variable kuberevive_allow",
    ],
)
def test_the_loss_of_each_kind_of_name_is_noticed(name: str) -> None:
    assert lost(public_names.today() - {name}) == [name]


def test_successors_exist() -> None:
    named = {f"finding {code}" for former in CODES.values() for code in former.successors}
    for entry in ROUTING.values():
        text = entry.get("redirect") or entry["tombstone"]["warning_text"]
        modules = [word.strip(",.") for word in text.split() if word.startswith("kuberevive.cluster.")]
        assert modules
        named |= {f"module {name.rpartition('.')[2]}" for name in modules}
    assert named <= public_names.today()


@pytest.mark.parametrize("path", sorted((ROOT / "plugins" / "modules").glob("*.py")), ids=lambda path: path.stem)
def test_version_added_is_the_release_that_brought_it(path: Path) -> None:
    documented = public_names.documentation(path)
    version = documented["version_added"]
    assert version == public_names.since(f"module {path.stem}")
    options = {name: option.get("version_added", version) for name, option in (documented.get("options") or {}).items()}
    assert options == {name: public_names.since(f"option {path.stem} {name}") for name in options}


def test_the_former_alerts_are_the_same_rules_under_the_names_of_their_release() -> None:
    now, former = (
        [rule for group in yaml.safe_load(path.read_text(encoding="utf-8"))["groups"] for rule in group["rules"]]
        for path in (RULES, FORMER_RULES)
    )
    assert [{**rule, "alert": ""} for rule in former] == [{**rule, "alert": ""} for rule in now]
    first = {
        name for name, release in public_names.listed().items() if name.startswith("alert ") and release == "0.1.0"
    }
    assert first <= {f"alert {rule.get('alert')}" for rule in former}


@pytest.mark.needs("promtool")
def test_an_alert_fires_under_its_former_name(tmp_path: Path) -> None:
    cases = yaml.safe_load((ROOT / "tests" / "rules" / "controllers.test.yml").read_text(encoding="utf-8"))
    text = yaml.safe_dump({**cases, "rule_files": [str(FORMER_RULES)]}, width=10_000)
    assert "KubereviveControllerNoLeader" in text
    text = text.replace("ControllerNoLeader", "NobodyLeads")
    (tmp_path / "test.yml").write_text(text, encoding="utf-8")
    done = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_manual_has_every_former_name() -> None:
    page = (ROOT / "docs" / "compatibility.md").read_text(encoding="utf-8")
    assert [name for name in (*CODES, *PART_OPTIONS, *ROUTING) if f"`{name}`" not in page] == []
    assert [new for new, old in generated.FORMER_ALERTS.items() if f"| `{old}` | `{new}` |" not in page] == []
