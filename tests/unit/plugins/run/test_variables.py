"""Values as people type them, and names as they mistype them."""

from __future__ import annotations

import re
from datetime import date
from pathlib import Path

import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.kuberevive.cluster.plugins.action.shutdown import _day
from ansible_collections.kuberevive.cluster.plugins.filter.typed import typed as typed_filter
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.options import check_options
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.settings.places import unexpanded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import (
    VARIABLES,
    misspelt,
    misspelt_requirements,
    typed,
    wrong,
)

ROOT = Path(__file__).resolve().parents[4]
RESTORE = "etcd.snapshot_restore=m1:/my backups/a.db"


@pytest.mark.parametrize(
    ("name", "given", "meant"),
    [
        *[("allow", each, ["a.b", "c"]) for each in ("a.b,c", " a.b, c,", "a.b c", "[a.b, c]", "['a.b',\"c\"]")],
        ("allow", "a.b", ["a.b"]),
        ("allow", "", []),
        ("allow", "[]", []),
        ("allow", f"a.b,{RESTORE},c", ["a.b", RESTORE, "c"]),
        ("allow", ["x=m1:/a,b"], ["x=m1:/a,b"]),
        ("allow", '["x=m1:/a,b"]', ["x=m1:/a,b"]),
        ("expected_down", 7, ["7"]),
        *[("renew_all", each, True) for each in ("yes", "On", "TRUE", "y", 1, True)],
        *[("evidence", each, False) for each in ("no", "off", "False", "0", 0, "")],
        *[("renew_within", each, "14") for each in ("14", "14d", "14 days", "2w")],
        ("renew_within", 0.5, 0.5),
        *[("settle_seconds", each, "120") for each in ("120", "120s", "2m", "2 minutes")],
        ("keep_runs", "3", 3),
        *[("backup_keep_days", each, 14) for each in (14, "14d", "14 days", "2w")],
        ("backup_keep_weeks", "4w", 4),
        *[
            ("required_urls", f"http://a/x{between}https://b/y", ["http://a/x", "https://b/y"])
            for between in (";", "; ", " ; ", "|", " , ", "\n")
        ],
        ("required_urls", "http://a/x;v=1?to=http://b", ["http://a/x;v=1?to=http://b"]),
        ("required_workloads", "shop/web; shop/db", ["shop/web", "shop/db"]),
        ("time_factor", "3", 3),
        ("site", "a,b", "a,b"),
    ],
)
def test_a_value(name: str, given: object, meant: object) -> None:
    assert typed(f"kuberevive_{name}", given) == meant
    assert wrong(f"kuberevive_{name}", given) == ""


@pytest.mark.parametrize(
    ("name", "given"),
    [
        ("renew_all", "ture"),
        ("renew_within", "-1"),
        ("renew_within", "2m"),
        ("renew_within", "nan"),
        ("max_clock_skew", "500ms"),
        ("keep_runs", "1.5"),
        ("keep_runs", True),
        ("backup_keep_days", "12h"),
        ("backup_keep_weeks", "30d"),
        ("etcd_snapshot", ["/a"]),
    ],
)
def test_a_wrong_value_stops_the_run(name: str, given: object) -> None:
    (problem,) = problems({"masters": ["m1"]}, [], "2.19", {"m1": {f"kuberevive_{name}": given}})
    assert problem.startswith(f"kuberevive_{name} must be ")
    assert problem.endswith(f", not {given!r}")


@pytest.mark.parametrize("between", ",;|")
def test_two_urls_in_one_entry_stop_the_run(between: str) -> None:
    assert "entry 1 has two URLs" in wrong("kuberevive_required_urls", [f"http://a/x{between}http://b/y"])


def test_the_module_takes_the_units_of_its_variables() -> None:
    options = {"location": "/a", "keep_days": "30d", "keep_weeks": "8 weeks"}
    check_options("backup", options)
    assert options == {"location": "/a", "keep_days": 30, "keep_weeks": 8}


@pytest.mark.parametrize("text", ["2027-03-01", "2027-3-1", "2027/3/1", "2027-03-01 08:00"])
def test_a_date_is_read_alike_wherever_it_stands(text: str) -> None:
    (entry,) = typed("kuberevive_accept", [{"code": "a.b", "hosts": "all", "reason": "known", "until": text}])
    assert entry["until"] == "2027-03-01"
    assert _day(text, date(2027, 1, 9)) == date(2027, 3, 1)


@pytest.mark.parametrize("path", ["$HOME/backups", "${HOME}/backups", "/srv/$USER", "/srv/$(hostname)", ["$HOME/a"]])
def test_a_path_with_a_variable_of_the_shell_stops_the_run(path: object) -> None:
    (error,) = unexpanded([{"kuberevive_backup": path}] * 2)
    assert error.startswith("kuberevive_backup contains $")
    assert "write ~" in error


def test_a_dollar_sign_that_is_no_variable_passes() -> None:
    paths = {"kuberevive_backup": "/mnt/c$/backups", "kuberevive_report_dir": "{{ lookup('pipe', 'echo $HOME') }}"}
    assert unexpanded([{**paths, "kuberevive_fence_command": "ask $BMC"}]) == []


@pytest.mark.parametrize("name", ["kuberevive_required_workload", "kubrevive_required_urls", "kuberevive_check"])
def test_a_misspelt_requirement_stops_the_run_unless_a_setting_uses_it(name: str) -> None:
    (error,) = misspelt_requirements([{name: ["a"], "kuberevive_reportdir": "b"}])
    assert error.startswith(f"{name} is not a variable of Kuberevive: write kuberevive_")
    assert misspelt_requirements([{name: ["a"], "kuberevive_required_urls": f"{{{{ {name} }}}}"}]) == []


def test_the_same_value_in_two_forms_is_no_difference() -> None:
    one = {"kuberevive_allow": "addon.missing", "kuberevive_renew_within": "30d", "kuberevive_renew_all": "no"}
    other = {"kuberevive_allow": ["addon.missing"], "kuberevive_renew_within": 30}
    assert problems({"masters": ["m1", "m2"]}, "addon.missing", "2.19", {"m1": one, "m2": other}) == []


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        *[(each, "allow") for each in ("kuberevive_alow", "kubrevive_allow", "KUBEREVIVE_ALLOW", "kuberevive-allow")],
        ("kube_revive_allowed", "allow"),
        ("kuberevive_snapshot", "etcd_snapshot"),
        ("kuberevive_renew_whithin", "renew_within"),
        ("kuberevive_reportdir", "report_dir"),
    ],
)
def test_a_misspelt_name(name: str, meant: str) -> None:
    (warning,) = misspelt([name, "kuberevive_allow"])
    assert warning.startswith(name)
    assert warning.endswith(f"kuberevive_{meant}?")


def test_the_operators_own_names_are_left_alone() -> None:
    own = "kuberevive_site kuberevive_owner kuberevive_version kubernetes_kubeconfig kube_config kubelet_config run"
    assert misspelt(own.split()) == []


@pytest.mark.parametrize(
    ("name", "meant"), [("etcd.member_data_loss", "etcd.member_data_lost"), ("host.gon=m1", "host.gone=HOST")]
)
def test_a_misspelt_consent(name: str, meant: str) -> None:
    (problem,) = problems({"masters": ["m1"]}, name, "2.19")
    assert problem.endswith(f"did you mean {meant}?")


def test_every_variable_of_the_roles_is_known() -> None:
    files = [*ROOT.glob("roles/*/meta/argument_specs.yml"), ROOT / "roles/survey/README.md", *ROOT.glob("playbooks/*")]
    assert {name for path in files for name in re.findall(r"kuberevive_\w+", path.read_text("utf-8"))} == set(VARIABLES)


def test_the_filter_says_what_is_wrong() -> None:
    assert typed_filter("a,b") == ["a", "b"]
    with pytest.raises(AnsibleFilterError, match="true or false"):
        typed_filter("maybe", "bool")


@pytest.mark.parametrize("own", [{"kuberevive_check": {"changed": False}}, {"kuberevive_required": True}])
def test_a_registered_result_or_a_switch_is_no_misspelt_requirement(own):
    assert misspelt_requirements([own]) == []
