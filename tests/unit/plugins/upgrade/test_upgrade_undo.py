"""upgrade_undo: which backup the plan takes, and the step with its real scripts on a node in a directory."""

from __future__ import annotations

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.kubeadm_files import edited, written
from builders.small_steps import Machine
from builders.upgrades import OLD, before, upgraded
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import image_of, pod_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.dropped_files import (
    Copy,
    ReplacedFile,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.upgrade.upgrade_undo_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments

API, MANAGER = "kube-apiserver", "kube-controller-manager"
KEYS = "--encryption-provider-config=/e"
PATCH = {name: image.replace("v1.36.3", "v1.36.9") for name, image in OLD.items()}
STOPPED = upgraded(before(allow=["upgrade.go_back"]), "m1", 2, new=PATCH)
BACKUPS = "/etc/kubernetes/tmp/kubeadm-backup-manifests"


def decided(cluster):
    steps, refusals = plan(cluster, diagnose(cluster)[0])
    (repair,) = (repair for repair in (*steps, *refusals) if repair.kind == "upgrade_undo")
    return repair


def with_backups(*images):
    saved = (Directory(f"kubeadm-backup-manifests-{at}", 600 + at, {API: image}) for at, image in enumerate(images))
    return changed(STOPPED, "m1", "upgrade", directories=tuple(saved))


def test_the_newest_backup_of_the_old_version_is_chosen():
    (saved,) = decided(with_backups(PATCH[API], "", OLD[API], OLD[API])).args["manifests"]
    assert saved["source"] == f"{BACKUPS}-2/{API}.yaml"


def test_without_a_backup_of_the_old_image_nothing_is_asked():
    refusal = decided(with_backups(OLD[API].replace("registry.k8s.io", "elsewhere")))
    assert (refusal.consent, f"no backup of {API}.yaml with {OLD[API]}" in refusal.reason) == ("", True)


def test_a_backup_that_is_known_to_lack_the_keys_is_not_planned():
    copy = Copy(f"{BACKUPS}-1/{API}.yaml", "", 0, 0, written(36, API))
    file = ReplacedFile(f"/etc/kubernetes/manifests/{API}.yaml", "", 9, (copy,), text=edited(copy.text, KEYS))
    assert "lacks --encryption-provider-config" in decided(changed(STOPPED, "m1", "kubelet", replaced=(file,))).reason


class Upgraded:
    """A node on which kubeadm has replaced the manifests of the API server and of the controller manager."""

    def __init__(self, root, shell):
        self.root, self.machine = root, Machine(root, shell)
        self.staged = root / "tmp/kubeadm-upgraded-manifests1"
        for directory in (self.staged, root / "manifests", root / "saved"):
            directory.mkdir(parents=True)
        (self.staged / "kube-scheduler.yaml").write_text("prepared")
        for name in (MANAGER, API):
            self.manifest(name).write_text(written(34, name))
            self.saved(name).write_text(written(33, name))

    def manifest(self, name):
        return self.root / f"manifests/{name}.yaml"

    def saved(self, name):
        return self.root / f"saved/{name}.yaml"

    def restored(self):
        return [name for name in (MANAGER, API) if self.manifest(name).read_bytes() == self.saved(name).read_bytes()]

    def undo(self, before_it="false", more="", may_run=False, may_reset=""):
        """Apply the step. before_it: what kr_since does while the component has its new manifest."""
        node = f"""
            KR_STEP=upgrade_undo@m1
            kr_since() {{
              if cmp -s {self.root}/manifests/$1.yaml {self.root}/saved/$1.yaml; then KR_SINCE=9000000009
              else {before_it}; fi
            }}
            kr_alone() {{ echo "lock $1" >>{self.root}/calls; }}
            kr_wait() {{ echo "$2" >>{self.root}/calls; waited=yes; shift 2; "$@"; }}
            {more}"""

        def pipe(script, args, limit=0, at=""):
            return self.machine.run(script, "\n".join([*assignments(args), node]))

        manifests = [
            {
                "component": name,
                "path": str(self.manifest(name)),
                "source": str(self.saved(name)),
                "new_image": image_of(pod_of(written(34, name)), name),
                "old_image": image_of(pod_of(written(33, name)), name),
                "may_run": may_run,
            }
            for name in (MANAGER, API)
        ]
        step = planned("upgrade_undo", {"manifests": manifests, "staged": [str(self.staged)], "may_reset": may_reset})
        work = Work(None)
        work.pipe = pipe
        parts = apply(work, step)
        return next((part.failed for part in parts if part.failed), "")


@pytest.fixture
def node(tmp_path, shell):
    return Upgraded(tmp_path, shell)


def on_a_node(test):
    return pytest.mark.needs("root")(pytest.mark.needs("openssl")(test))


@on_a_node
def test_each_component_has_started_before_the_next_goes_back_and_the_journal_undoes_all(node):
    assert node.undo("KR_SINCE=9000000000", may_run=True) == ""
    assert (node.restored(), node.staged.exists()) == ([MANAGER, API], False)
    assert (node.root / f"vault/run1/files{node.staged}/kube-scheduler.yaml").read_text() == "prepared"
    lock = "lock control_plane"
    turns = [[lock, f"the old {name} to end", f"{name} to start"] for name in (MANAGER, API)]
    assert (node.root / "calls").read_text().splitlines()[-7:] == [*turns[0], *turns[1], lock]
    told = node.machine.run("run_undo.sh", do="tell", id="run1")
    undo = run_undo.undo_in(told.values, ["upgrade_undo"])
    assert (undo.back, undo.away, undo.kept) == ((str(node.manifest(API)), str(node.manifest(MANAGER))), (), ())


@on_a_node
@pytest.mark.parametrize(
    ("process", "words"),
    [
        (f"KR_SINCE=9000000000; [ $1 = {API} ]", f"{API} is running by now"),
        (f"KR_SINCE=1; [ $1 = {API} ]", f"the kubelet has not stopped the old {API}"),
    ],
)
def test_no_manifest_goes_back_if_a_process_forbids_it_for_one(node, process, words):
    with pytest.raises(StepRefused, match=words):
        node.undo(process)
    assert (node.restored(), node.staged.exists()) == ([], True)


@on_a_node
def test_the_old_process_is_waited_for(node):
    assert node.undo('KR_SINCE=1; [ -z "${waited:-}" ]') == ""
    assert node.restored() == [MANAGER, API]


@on_a_node
@pytest.mark.parametrize(
    ("saved", "code"),
    [
        pytest.param("", "no_backup", id="emptied"),
        pytest.param(written(33, API).partition("  hostNetwork")[0], "no_backup", id="cut off"),
        pytest.param(edited(written(32, API), KEYS), "no_backup", id="another version"),
        pytest.param(written(33, API), "encrypted", id="without the flag"),
        pytest.param(f"{written(33, API)}# - {KEYS}\n", "encrypted", id="with the flag as a comment"),
    ],
)
def test_no_manifest_goes_back_if_one_backup_is_of_no_use(node, saved, code):
    node.manifest(API).write_text(edited(written(34, API), KEYS))
    node.saved(API).write_text(saved)
    with pytest.raises(StepRefused) as refusal:
        node.undo()
    assert (refusal.value.code, node.restored(), node.staged.exists()) == (code, [], True)


@on_a_node
def test_a_backup_with_the_keys_goes_back_and_a_manifest_of_a_third_version_stays(node):
    node.manifest(API).write_text(edited(written(34, API), KEYS))
    node.saved(API).write_text(edited(written(33, API), KEYS))
    node.manifest(MANAGER).write_text(written(32, MANAGER))
    assert (node.undo(), node.restored()) == ("", [API])


@on_a_node
@pytest.mark.parametrize("may_reset", ["yes", ""])
def test_a_kubelet_that_keeps_the_pod_of_the_earlier_manifest_is_restarted(node, may_reset):
    """A kubelet that has reached no API server since its start ignores the new manifest."""
    kubelet = f"""kr_since() {{ [ -e {node.root}/restarted-for-$1 ]; }}
        kr_restart_kubelet_to() {{ : >{node.root}/restarted-for-$2; }}"""
    failed = node.undo(more=kubelet, may_reset=may_reset)
    assert failed == ("" if may_reset else f"upgrade_undo: {MANAGER} has not started")
    assert node.restored() == ([MANAGER, API] if may_reset else [MANAGER])


@on_a_node
def test_a_directory_that_is_gone_by_now_does_not_keep_the_others_from_moving(node):
    args = {"paths": [str(node.root / "tmp/kubeadm-upgraded-manifests0"), str(node.staged)]}
    node.machine.run("file_away.sh", "\n".join([*assignments(args), "kr_alone() { :; }"]))
    assert not node.staged.exists()
    assert (node.root / f"vault/run1/files{node.staged}/kube-scheduler.yaml").read_text() == "prepared"
