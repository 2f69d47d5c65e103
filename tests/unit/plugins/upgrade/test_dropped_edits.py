"""What an upgrade has dropped is found in kubeadm's backup directories, and is put back with consent."""

from __future__ import annotations

import base64
import json
import os
import subprocess
import time
from dataclasses import replace
from hashlib import sha256

import pytest
import yaml
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.kubeadm_files import MINORS, edited, written
from builders.probe_functions import probe_section, tool
from builders.sh_files import sh_file
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption.encryption import (
    Candidate,
    EncryptionProof,
    Key,
    KeyRecords,
    Provider,
    Rule,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import CONTROL_PLANE
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.dropped_files import (
    Accepted,
    Copy,
    ReplacedFile,
    parse_accepted,
    parse_replaced,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import UpgradeSigns
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import with_repairs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_goal import Goal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.upgrade import dropped_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import Criterion, StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

HEALTHY = captured("current", "healthy")
API, CONFIG, ENV = "kube-apiserver", "config.yaml", "kubeadm-flags.env"
CONSENT, MANIFESTS, SETTINGS = "upgrade.put_back", "kubelet.manifest_edits_dropped", "kubelet.settings_dropped"
INSTALLED, EDITED, UPGRADED = 1_700_000_000, 1_700_100_000, 1_800_000_000
OLD, NEW = written(33, API), written(34, API)
AUDITED = edited(OLD, "--audit-log-path=/var/log/audit/log", mounts=["/var/log/audit"])
ENCRYPTED = edited(OLD, "--encryption-provider-config=/etc/enc/keys", mounts=["/etc/enc"])


def path_of(name):
    return f"/etc/kubernetes/manifests/{name}.yaml" if name in CONTROL_PLANE else f"/var/lib/kubelet/{name}"


def checksum(text):
    return sha256(text.encode()).hexdigest()


def copy(text, modified=EDITED, replaced=UPGRADED):
    return Copy(f"/etc/kubernetes/tmp/kubeadm-{replaced}/file", checksum(text), modified, replaced, text)


def file(name, new, *copies, modified=UPGRADED - 5, before_repairs=()):
    copies = tuple(copy(text) if isinstance(text, str) else text for text in copies)
    return ReplacedFile(path_of(name), checksum(new), modified, copies, before_repairs, new)


def upgraded(*files, cluster=HEALTHY, **accepted):
    cluster = changed(cluster, "m1", "kubelet", replaced=files)
    return replace(cluster, nodes=(replace(cluster.nodes[0], dropped=Accepted(**accepted)), *cluster.nodes[1:]))


def found(cluster):
    return [finding for finding in diagnose(cluster)[0] if finding.code in (MANIFESTS, SETTINGS)]


def planned(cluster, *allow):
    cluster = replace(cluster, allow=frozenset(allow))
    steps, refusals = plan(cluster, with_repairs(cluster, diagnose(cluster)[0]))
    return [repair for repair in (*steps, *refusals) if repair.host == "m1"]


def put_back(cluster):
    return [name for step in planned(cluster, CONSENT) for change in step.args["changes"] for name in change["edits"]]


@pytest.mark.parametrize("minor", MINORS[1:])
def test_an_ordinary_upgrade_gives_no_finding(minor):
    names = (*CONTROL_PLANE, CONFIG, ENV)
    assert found(upgraded(*(file(name, written(minor, name), written(minor - 1, name)) for name in names))) == []


def test_an_edit_that_breaks_nothing_is_a_warning_with_an_offer_that_shows_its_lines():
    cluster = upgraded(file(API, NEW, AUDITED))
    (finding,), (refusal,), (step,) = found(cluster), planned(cluster), planned(cluster, CONSENT)
    assert (finding.severity, refusal.consent) == ("warning", CONSENT)
    assert "+     - --audit-log-path=/var/log/audit/log" in refusal.diff
    assert not [line for line in refusal.diff if line.startswith("-")]
    assert (step.kind, step.phase, step.args["working"]) == ("manifest_edits", "apiserver", True)


def test_nothing_is_found_while_kubeadm_runs_on_any_node():
    assert found(changed(upgraded(file(API, NEW, AUDITED)), "m3", "kubelet", upgrade=UpgradeSigns(pid=7))) == []


def saved(text, modified=UPGRADED - 5):
    return (FileFact("/saved", "ok", mtime=modified, content=text),)


def test_who_has_changed_the_file_since_has_decided_but_a_repair_has_not():
    later, now = UPGRADED + 600, edited(NEW, "--v=2")
    assert found(upgraded(file(API, now, AUDITED, modified=later))) == []
    assert found(upgraded(file(API, now, AUDITED, modified=later, before_repairs=saved(NEW))))
    assert found(upgraded(file(API, now, AUDITED, modified=later, before_repairs=saved(NEW, later - 60)))) == []


def test_what_a_repair_has_changed_since_is_not_taken_back():
    old = edited(OLD, "--encryption-provider-config=/etc/kubernetes/pki/old", "--v=2")
    now = edited(NEW.replace("192.0.2.11", "192.0.2.99"), "--encryption-provider-config=/etc/kubernetes/pki/proven")
    cluster = upgraded(file(API, now, old, modified=UPGRADED + 600, before_repairs=saved(NEW)))
    assert [line for line in found(cluster)[0].evidence if line.startswith("dropped")] == ["dropped: --v=2"]


def test_the_last_api_server_of_several_is_not_restarted():
    cluster = upgraded(file(API, NEW, AUDITED))
    for host in ("m2", "m3"):
        cluster = changed(cluster, host, "apiserver", listening=False, readyz=0)
    (refusal,) = [repair for repair in planned(cluster, CONSENT) if repair.kind == "manifest_edits"]
    assert "only the API server of m1 works" in refusal.reason


@pytest.mark.parametrize(
    ("text", "modified", "is_found"),
    [
        pytest.param(NEW, UPGRADED - 5, True, id="a retry"),
        pytest.param(written(35, API), UPGRADED + 300, True, id="a later version that was taken back"),
        pytest.param("\0\0", UPGRADED - 5, True, id="a damaged copy"),
        pytest.param(NEW, UPGRADED + 300, False, id="an edit between the two upgrades"),
    ],
)
def test_the_newest_backup_need_not_be_the_one_with_the_edits(text, modified, is_found):
    newer = copy(text, modified, UPGRADED + 900)
    now = UPGRADED + 895 if text == NEW else UPGRADED - 5
    assert bool(found(upgraded(file(API, NEW, newer, AUDITED, modified=now)))) == is_found


def test_a_flag_that_was_taken_out_of_kubeadm_config_is_no_edit_by_hand():
    old = OLD.replace("    - --proxy-client-cert", "    - --profiling=false\n    - --proxy-client-cert")
    others = [file(name, written(34, name), copy(written(33, name), INSTALLED)) for name in CONTROL_PLANE[2:]]
    assert found(upgraded(file(API, NEW, copy(old, INSTALLED)), *others)) == []
    assert found(upgraded(file(API, NEW, copy(old, EDITED)), *others))


def test_what_the_new_program_rejects_is_not_offered():
    old = edited(OLD, "--feature-gates=Gone=true,Kept=true", "--cloud-provider=aws")
    rejected = {f"{API} --feature-gates=Gone=true": "unknown", f"{API} --cloud-provider=aws": "unknown"}
    assert put_back(upgraded(file(API, NEW, old), rejected=rejected)) == ["--feature-gates Kept"]
    useless = upgraded(file(API, NEW, edited(OLD, "--cloud-provider=aws")), rejected=rejected)
    assert ([finding.severity for finding in found(useless)], planned(useless, CONSENT)) == (["info"], [])


def test_nothing_is_put_back_before_the_programs_were_asked():
    (refusal,) = planned(upgraded(file(API, NEW, AUDITED), unread="timed out"), CONSENT)
    assert "timed out" in refusal.reason


def test_a_flag_whose_file_is_gone_stays_out():
    old = edited(OLD, "--audit-policy-file=/etc/audit/policy", "--v=2", mounts=["/etc/audit"])
    assert put_back(upgraded(file(API, NEW, old), missing=("/etc/audit/policy",))) == ["--v", "the mount /etc/audit"]


def test_anonymous_requests_are_only_closed_again_with_probes_that_pass():
    probes = {f"{kind}Probe": {"tcpSocket": {"port": 6443}} for kind in ("startup", "liveness", "readiness")}
    assert "--anonymous-auth" in put_back(upgraded(file(API, NEW, edited(OLD, "--anonymous-auth=false", **probes))))
    assert put_back(upgraded(file(API, NEW, edited(OLD, "--anonymous-auth=false")))) == []


def test_probes_of_the_insecure_port_stay_out_with_that_port():
    old = written(19, API).replace("--insecure-port=0", "--insecure-port=8080")
    probe = {
        **yaml.safe_load(old)["spec"]["containers"][0]["livenessProbe"],
        "httpGet": {"path": "/healthz", "port": 8080},
    }
    cluster = upgraded(file(API, written(20, API), edited(old, "--anonymous-auth=false", livenessProbe=probe)))
    assert ([finding.severity for finding in found(cluster)], put_back(cluster)) == (["warning"], [])


def test_the_place_of_etcds_data_is_named_and_never_changed():
    old = edited(written(33, "etcd").replace("path: /var/lib/etcd\n", "path: /restored\n"), "--quota-backend-bytes=8")
    cluster = upgraded(file("etcd", written(34, "etcd"), old))
    (step,) = planned(cluster, CONSENT)
    assert any("/var/lib/etcd (is not put back" in line for line in found(cluster)[0].evidence)
    assert (step.phase, put_back(cluster)) == ("etcd", ["--quota-backend-bytes"])
    assert step.args["changes"][0]["quorum"]["needed"] == 2


@pytest.mark.parametrize(
    ("flags", "variable"),
    [
        (["--wal-dir=/var/lib/etcd/log"], "GOGC"),
        (["--config-file=/var/lib/etcd/settings"], "GOGC"),
        (["--force-new-cluster", "--listen-peer-urls=https://192.0.2.1:1"], "GOGC"),
        ([], "ETCD_WAL_DIR"),
        ([], "ETCD_FORCE_NEW_CLUSTER"),
    ],
)
def test_no_edit_that_decides_about_the_member_is_put_on_trial(flags, variable):
    old = edited(written(33, "etcd"), *flags, env=[{"name": name, "value": "1"} for name in {"GOGC", variable}])
    assert put_back(upgraded(file("etcd", written(34, "etcd"), old))) == ["the variable GOGC"]


def without_encryption(*providers):
    cluster = HEALTHY
    for master in HEALTHY.masters:
        cluster = changed(cluster, master.name, "apiserver", encryption=None)
    rules = (Rule(("secrets",), (Provider("aescbc", (Key("key1", "right"),)), *providers)),)
    proof = EncryptionProof(
        cluster.now,
        opened=(KeyRecords("secrets", "aescbc", "key1", "right", 5),),
        others=(KeyRecords("secrets", "identity", "", "", 1),),
        candidates=(Candidate("m1", "/etc/enc/keys", False, rules),),
    )
    return upgraded(file(API, NEW, ENCRYPTED), cluster=replace(cluster, encryption=proof))


def test_a_dropped_edit_is_the_root_cause_of_what_it_breaks_and_either_consent_repairs_that():
    cluster = without_encryption(Provider("identity"))
    causes = {finding.id: finding.cause for finding in diagnose(cluster)[0]}
    assert (causes["apiserver.encryption_key_differs@m1"], causes[f"{MANIFESTS}@m1"]) == (f"{MANIFESTS}@m1", "")
    assert [step.kind for step in planned(cluster, CONSENT)] == ["manifest_edits"]
    assert planned(cluster, "apiserver.encryption_flag")[0].title.startswith("give kube-apiserver --encryption")


def test_encryption_stays_out_if_it_would_hide_the_secrets_that_were_written_since():
    steps = [step for step in planned(without_encryption(), CONSENT) if step.kind == "manifest_edits"]
    assert steps[0].args["changes"][0]["edits"] == ["the mount /etc/enc"]


@pytest.mark.parametrize("answer", ["@value way 1\n@done\n", "@value least yes\n@failed it exits\n", "\n"])
def test_a_trial_that_fails_takes_back_all_but_the_encryption(monkeypatch, answer):
    """The API server does harm, does not stay up, or the answer is lost."""
    old = edited(ENCRYPTED, "--v=2")
    cluster = upgraded(replaced := file(API, NEW, old), cluster=without_encryption(Provider("identity")))
    (step,), texts = planned(cluster, CONSENT), {replaced.path: NEW, replaced.copies[0].path: old}
    answers = iter([answer, "@value way 1\n@done\n"])

    def node(script, args, host):
        if script == "file_copy":
            return f"@value piece {base64.b64encode(texts[args['path']].encode()).decode()}\n@done\n"
        if script != "change_files":
            return ""
        said = next(answers)
        texts[replaced.path] = base64.b64decode(args["least" if "least" in said else "contents_1"][0][1:]).decode()
        return said

    monkeypatch.setattr(
        dropped_apply, "_does_no_harm", lambda *about: Criterion(lambda: "harm", seconds=0, goal=Goal())
    )
    (result,) = dropped_apply.apply(Work(node), step)
    has = [words in texts[replaced.path] for words in ("--encryption-provider-config", "mountPath: /etc/enc", "--v=2")]
    assert (has, result.changed) == ([True, True, False], True)
    assert "--encryption-provider-config must stay" in result.failed


def lasting(cluster):
    return [line for line in found(cluster)[0].evidence if line.startswith("to make it last")]


def test_the_report_gives_the_entries_of_kubeadm_config_and_a_patch_for_the_rest():
    address = HEALTHY.node("m1").apiserver.address
    old = edited(AUDITED, f"--bind-address={address}", resources={"requests": {"cpu": "1"}})
    shared, own, patch = lasting(upgraded(file(API, NEW, old)))
    assert 'extraArgs: [{"name": "audit-log-path", "value": "/var/log/audit/log"}] and extraVolumes: [{"name"' in shared
    assert f'"value": "--bind-address={address}"' in own
    container = {"name": API, "resources": {"requests": {"cpu": "1"}}}
    assert json.loads(patch.partition("kube-apiserver+strategic.json: ")[2]) == {"spec": {"containers": [container]}}


def test_before_1_31_extra_arguments_are_a_mapping():
    pods = tuple(replace(pod, image=f"k/{pod.pod[12:]}:v1.30.2") for pod in HEALTHY.node("m1").kubelet.pods)
    cluster = upgraded(file(API, written(30, API), edited(written(29, API), "--v=2")))
    assert 'extraArgs: {"v": "2"} to apiServer' in lasting(changed(cluster, "m1", "kubelet", pods=pods))[0]


@pytest.mark.parametrize(
    ("old", "new", "names"),
    [
        (("kind:", "maxPods: 150\nkind:"), ("", ""), ["maxPods"]),
        (("shutdownGracePeriod: 0s", "shutdownGracePeriod: 30s"), ("", ""), ["shutdownGracePeriod"]),
        (("- 10.96.0.10", "- 169.254.20.10\n- 10.96.0.10"), ("", ""), ["clusterDNS"]),
        (("- 10.96.0.10", "- 169.254.20.10"), ("", ""), ["clusterDNS"]),
        (("kind:", "registryPullQPS: 0\nfailSwapOn: false\nkind:"), ("", ""), ["registryPullQPS", "failSwapOn"]),
        (("kind:", "evictionHard: {memory.available: 1Gi}\nkind:"), ("", ""), ["evictionHard.memory.available"]),
        (("memorySwap:", "maxPods: 150\nmemorySwap:"), ("memorySwap:", "maxPods: 200\nmemorySwap:"), []),
        (("syncFrequency: 0s", "syncFrequency: 5m # slow"), ("syncFrequency: 0s", "syncFrequency: 5m0s"), []),
        (("kind:", "providerID: aws:///zone/i-1\nkind:"), ("", ""), ["providerID"]),
        (("cgroupDriver: systemd", "cgroupDriver: cgroupfs"), ("", ""), []),
    ],
)
def test_settings_of_the_kubelet_are_told_from_changes_of_its_config_map(old, new, names):
    config = file(CONFIG, written(34, CONFIG).replace(*new), written(33, CONFIG).replace(*old))
    assert put_back(changed(upgraded(config), "m1", "kubelet", cgroup_drivers=("systemd",))) == names


def test_a_gate_of_the_kubelet_waits_for_the_new_kubelet():
    cluster = upgraded(file(CONFIG, written(34, CONFIG), written(33, CONFIG) + "featureGates: {Old: true}\n"))
    assert put_back(cluster) == ["featureGates.Old"]
    assert put_back(changed(cluster, "m1", "kubelet", version="v1.20.1")) == []


def test_flags_of_the_kubelet_that_kubeadm_has_joined_are_split_again():
    old = 'KUBELET_KUBEADM_ARGS="--rotate-server-certificates --node-ip=192.0.2.1 --pod-infra-container-image=p"\n'
    new = 'KUBELET_KUBEADM_ARGS="--rotate-server-certificates=--node-ip=192.0.2.1"\n'
    (refusal,) = planned(upgraded(file(ENV, new, old)))
    assert refusal.diff[-1] == '+ KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.1 --rotate-server-certificates=true"'


@pytest.fixture
def node(tmp_path):
    """A node on which an upgrade has dropped a secret flag and a secret variable."""
    old = edited(OLD, "--oidc-client-secret=hunter2", env=[{"name": "TOKEN", "value": "hunter2"}])
    for name, text in {f"manifests/{API}.yaml": NEW, f"tmp/kubeadm-backup-manifests-1/{API}.yaml": old}.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text)
    return tmp_path


def inspected(shell, node):
    script = f"""KR_CONF_DIR={node} KR_MANIFESTS={node}/manifests KUBELET_CONFIG=
        kr_replaced_files ''; kr_replaced_by_runs {node} {node}/manifests/{API}.yaml component
        kr_guarded {node}/manifests/{API}.yaml component"""
    return parse_replaced(probe_section(shell, script))


def test_an_upgrade_of_long_ago_is_not_read(shell, node):
    assert inspected(shell, node)
    os.utime(node / "tmp/kubeadm-backup-manifests-1", (0, time.time() - 31 * 86400))
    assert inspected(shell, node) == ()


def test_the_text_before_a_repair_only_counts_while_the_file_is_as_the_repair_left_it(shell, node):
    manifest = node / f"manifests/{API}.yaml"
    kept = node / f"run/files{manifest}"
    kept.parent.mkdir(parents=True)
    kept.write_text(NEW)
    os.utime(kept, (0, UPGRADED))
    (node / "run/written").write_text(f"{checksum(NEW)}\t{manifest}\n")
    assert [(fact.mtime, fact.content) for fact in inspected(shell, node)[0].before_repairs] == [(UPGRADED, NEW)]
    manifest.write_text(edited(NEW, "--v=2"))
    assert inspected(shell, node)[0].before_repairs == ()


def test_the_program_is_asked_about_each_flag_and_its_words_stay_on_the_node(shell, tmp_path):
    """The errors are those of kube-apiserver 1.34."""
    program = """case $1:$2 in
      --help:) echo '--enable-admission-plugins: NodeRestriction, AlwaysPullImages' ;;
      --version:--gone=*) echo "Error: unknown flag: --gone" >&2 ;;
      --version:--age=*) echo 'Error: invalid argument "hunter2" for "--age" flag' >&2 ;;
      --version:*Locked=false) echo 'err="cannot set feature gate Locked to false, feature is locked to true"' >&2 ;;
      --version:*) echo Kubernetes v1.34.3 ;;
    esac"""
    tool(tmp_path / "7", "exe", program)
    words = ("--v=2", "--gone=1", "--age=hunter2", "--feature-gates=Locked=false", "AlwaysPullImages", "PodPreset")
    asked, named = [f"{API} {word}" for word in words], [str(tmp_path), f"{tmp_path}/a file"]
    text = read_script(sh_file("dropped_accepted.sh")).replace("/proc/", f"{tmp_path}/")
    head = f"""KR_ARG_QUESTIONS='{chr(10).join(asked)}' KR_ARG_NAMED='{chr(10).join(named)}'
        kr_own_process() {{ echo 7; }}; kr_limit() {{ shift; "$@"; }}; kr_value() {{ echo "@value $1 $2"; }}"""
    said = subprocess.run([*shell, "-c", f"{head}\n{text}"], capture_output=True, text=True, check=True)
    verdicts = {asked[1]: "unknown", asked[2]: "invalid", asked[3]: "invalid", asked[5]: "unknown"}
    assert parse_accepted(asked, named, Answer(0, said.stdout, "").values) == Accepted("", verdicts, (named[1],))
    assert "hunter2" not in said.stdout + said.stderr


def test_a_secret_comes_back_without_being_shown(shell, node, monkeypatch):
    cluster = upgraded(*inspected(shell, node))
    (step,) = planned(cluster, CONSENT)
    sent = []

    def answer(script, args, host):
        if args.get("do") == "piece":
            return f"@value piece {base64.b64encode((node / args['path']).read_bytes()).decode()}\n@done\n"
        sent.append(base64.b64decode(args["contents_1"][0][1:]).decode())
        return "@value way 1\n@done\n"

    monkeypatch.setattr(dropped_apply, "_container", lambda *about: "")
    results = list(dropped_apply.apply(Work(answer), step))
    assert sent[0].count("hunter2") == 2
    assert "blanked" not in sent[0]
    assert "hunter2" not in repr((cluster, found(cluster), planned(cluster), step, results))
    assert [result.failed for result in results] == ["", ""]

    (node / f"tmp/kubeadm-backup-manifests-1/{API}.yaml").write_text(AUDITED)
    with pytest.raises(StepRefused, match="was changed after it was inspected"):
        list(dropped_apply.apply(Work(answer), step))
