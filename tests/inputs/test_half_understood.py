"""Input that Ansible reads only in part, or that names nothing, stops each way to start a run. Needs no lab."""

import pytest
from builders.ansible_playbook import ansible_playbook
from builders.job_place import ROOT, Place
from builders.replayed import replayed

HALF = "[masters]\nm1 ansible_connection=local\n[workers]\nw1 ansible_host = b\n"
RUN = "20261220T031500Z-0a1b2c3d"


@pytest.mark.parametrize(
    "play",
    [
        "import_playbook: kuberevive.cluster.backup",
        "{hosts: all, gather_facts: false, roles: [kuberevive.cluster.survey]}",
        "{hosts: all, gather_facts: false, tasks: [kuberevive.cluster.node_info: {}]}",
    ],
    ids=["playbook", "role", "module"],
)
def test_half_an_inventory_and_a_dropped_negation(tmp_path, play):
    hosts = replayed(tmp_path, "echo @done", "healthy", today=False, log=tmp_path / "inspected")
    (tmp_path / "more.ini").write_text("[workers]\nw1 ansible_host = b\n")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/workers").write_text("kuberevive_checks:\n- {name: a, advice: b, command: ! true }\n")
    (tmp_path / "play.yml").write_text(f"- {play}")
    done = ansible_playbook("-i", str(hosts), "-i", f"{tmp_path}/more.ini", f"{tmp_path}/play.yml")
    assert done.returncode == 2, done.stdout + done.stderr
    assert f"Nothing was done: {tmp_path}/more.ini, line 2: " in done.stdout
    assert f"{tmp_path}/group_vars/workers, line 2: YAML drops a !" in done.stdout
    assert not (tmp_path / "inspected").exists()


def test_a_job_and_its_validation(tmp_path):
    place = Place(tmp_path)
    place.cluster("prod")
    (tmp_path / "clusters/prod/more").write_text(HALF)
    (tmp_path / "ansible.cfg").write_text(f"[defaults]\ncollections_path = {ROOT / 'collections'}\n")
    place.jobs()
    rc, out, _ = place.run()
    assert (rc, "prod/more, line 4: " in out) == (2, True), out
    place.cluster("stage")
    place.jobs(playbook="kuberevive.cluster.diagnose", extra_vars={"kuberevive_renew_within": "soon"})
    rc, out, err = place.run("renew", "--validate")
    assert (rc, out) == (3, "")
    assert f"prod: {tmp_path}/clusters/prod/more, line 4: " in err
    assert "stage: kuberevive_renew_within must be a number of days" in err


def test_validation_reads_the_playbook_of_a_site(tmp_path):
    place = Place(tmp_path)
    place.cluster("prod")
    place.jobs()
    (tmp_path / "play.yml").write_text("- hosts: all\n  task: []\n")
    rc, _, err = place.run("renew", "--validate")
    assert (rc, "'task' is not a valid attribute" in err, "play.yml:2" in err) == (3, True, True), err


def test_the_rollback_of_a_run_that_no_node_has(tmp_path):
    hosts = replayed(tmp_path, f"echo '@value {RUN} 4 '; echo @done", "healthy", today=False)
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all").write_text("kuberevive_accept: [{code: site.b, hosts: all, reason: known}]")
    words = f"kuberevive_run=20260101T000000Z-12345678 kuberevive_report_dir={tmp_path}"
    done = ansible_playbook("-i", str(hosts), "playbooks/rollback.yml", "-e", words)
    assert done.returncode == 2, done.stdout + done.stderr
    assert "Nothing was done: the run 20260101T000000Z-12345678 is on none of these nodes" in done.stdout, done.stdout
    assert f"Their newest runs are {RUN}" in done.stdout
    assert "Verdict" not in done.stdout
    assert "kuberevive_accept contains site.b, which no check defines" in " ".join(done.stderr.split())
