"""Breaks and repairs a small lab, and keeps what the product has stored as fixtures of the compatibility tests.

    PYTHONPATH=lab:tests .venv/bin/python tests/capture_stored.py tests/fixtures/stored/VERSION

Run it once for each release, on its code. tests/fixtures/stored/README.md describes the files.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

from scenarios.nodes import ask
from scenarios.recovery import on_a_lab
from scenarios.runs import lab, play
from scenarios.story import ROOT, Story

_FAULTS = {
    "m1": ("pki.certs_near_expiry",),
    "w1": ("host.swap_on", "kubelet.config_missing", "host.service_disabled"),
}
# Only files with these names keep their content. Any other file may hold a key.
_PUBLIC = ("format", "journal", "sha256", "written", "fstab", "config.yaml")
_ROLE = ROOT / "roles" / "scheduled_renewal"
_ROLE_VARIABLES = {
    "scheduled_renewal_metrics_dir": "/var/lib/prometheus/node-exporter",
    "scheduled_renewal_defaults": {
        "clusters_dir": "clusters",
        "ssh_key": "ssh_key",
        "known_hosts": "known_hosts",
        "parallel": 2,
        "time_limit": 3600,
        "keep": 5,
        "notify": {"command": ["logger", "-t", "kuberevive"], "outcomes": ["failed", "timeout"]},
    },
}


def _jobs_file(scratch: Path) -> str:
    """Return the jobs file that the role's template writes."""
    path = scratch / "rendered.yml"
    task = ["-m", "template", "-a", json.dumps({"src": f"{_ROLE}/templates/jobs.yml.j2", "dest": str(path)})]
    variables = [f"-e@{_ROLE}/defaults/main.yml", f"-e@{_ROLE}/vars/main.yml", f"-e{json.dumps(_ROLE_VARIABLES)}"]
    subprocess.run([ROOT / ".venv/bin/ansible", "localhost", *task, *variables], cwd=ROOT, check=True)
    return path.read_text(encoding="utf-8")


def _job_files(story: Story, scratch: Path) -> dict[str, str]:
    """Run the job `diagnose` on the broken lab. Return its result, metrics and reports by file name."""
    state = scratch / "state"
    state.mkdir(mode=0o700)
    shutil.copy(story.inventory, scratch / "prod.yml")
    jobs = {
        "state_dir": str(state),
        "metrics_dir": str(state),
        "ansible_config": str(ROOT / "ansible.cfg"),
        "jobs": {"diagnose": {"playbook": "kuberevive.cluster.diagnose", "inventories": ["prod.yml"]}},
    }
    (scratch / "jobs.yml").write_text(yaml.safe_dump(jobs), encoding="utf-8")
    command = [sys.executable, "-m", "kuberevive_run", "--jobs-file", scratch / "jobs.yml", "diagnose"]
    if (rc := subprocess.run(command, cwd=ROOT / "src", check=False).returncode) != 2:
        raise SystemExit(f"the job ended with {rc}, but a broken cluster gives 2")
    names = ("diagnose@prod.json", "kuberevive-diagnose@prod.prom", "report.json", "certificates.json")
    texts = {name: next(state.rglob(name)).read_text(encoding="utf-8") for name in names}
    return {
        name: text.replace(str(state), "/var/lib/kuberevive-run").replace(str(scratch), "/etc/kuberevive")
        for name, text in texts.items()
    }


def _run_directory(story: Story, host: str) -> str:
    """Return the only run's directory on a node, and the files that the run has written, as JSON."""
    (directory,) = ask(story, host, "dirname /var/lib/kuberevive/*/journal").split()
    listed = ask(story, host, f"find {directory} -type f ! -name '*.db*'; cut -f2 {directory}/written")
    files, checksums = {}, {}
    for path in sorted(set(listed.splitlines())):
        quoted = shlex.quote(path)
        modified, checksum, _ = ask(story, host, f"stat -c %Y {quoted}; sha256sum <{quoted}").split()
        if Path(path).name in _PUBLIC:
            text = ask(story, host, f"cat {quoted}")
        else:
            text = f"stands for {checksum[:16]}\n"
            checksums[checksum] = hashlib.sha256(text.encode()).hexdigest()
        files[path] = {"modified": int(modified), "text": text}
    run = {"run": Path(directory).name, "modified": int(ask(story, host, f"stat -c %Y {directory}")), "files": files}
    document = json.dumps(run, indent=2) + "\n"
    for real, of_placeholder in checksums.items():
        document = document.replace(real, of_placeholder)
    return document


def _main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", type=Path, help="a new directory for the files")
    target = parser.parse_args().directory
    if target.exists():
        parser.error(f"{target} exists, and the files of a release are never written again: name a new directory")
    story = Story("capture-stored", "", "v1.34", topology="1+1", allow=("repair.apply=swap_off",))
    with tempfile.TemporaryDirectory() as scratch, on_a_lab(story):
        for host, faults in _FAULTS.items():
            for fault in faults:
                lab("break", "--name", story.lab, fault, "--on", host)
        files = {"jobs.yml": _jobs_file(Path(scratch)), **_job_files(story, Path(scratch))}
        if (repair := play(story, story.playbook, "repair")).rc:
            raise SystemExit(f"the repair ended with {repair.rc}: see {repair.log}")
        files |= {f"{host}.json": _run_directory(story, host) for host in story.nodes}
    target.mkdir(parents=True)
    for name, text in files.items():
        (target / name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    _main()
