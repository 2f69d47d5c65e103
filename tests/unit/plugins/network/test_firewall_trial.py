"""firewall_allow is on trial: ports that help no connection are closed again, and earlier openings stay."""

from __future__ import annotations

import subprocess

import pytest
from builders.firewalls import ports_first
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network import firewall_allow_apply

WANTED = ports_first("tcp:2380", "tcp:6443")
BEFORE = {("m2", 2380), ("w1", 6443)}
EARLIER = "INPUT -s 10.0.0.1/32 -p tcp -m multiport --dports 2380,6443 -j ACCEPT"
NFT = "table inet filter {\n\tchain input { type filter hook input priority 0; policy drop; }\n}\n"
OPEN = "firewall_allow.sh"


@pytest.mark.parametrize(("after", "stays"), [(set(), True), ({("w1", 6443)}, True), (BEFORE, False)])
def test_the_ports_stay_open_only_if_a_connection_is_made(monkeypatch, after, stays):
    work, looked = Work(lambda *call: "@changed\n@done\n"), []
    work.cluster_known, work.inspect_again = lambda: None, looked.extend
    monkeypatch.setattr(firewall_allow_apply, "_failing", lambda cluster, host: after if looked else BEFORE)
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())
    step = planned("firewall_allow", {**WANTED, "has_ports": True, "caveats": []})
    part, *__ = firewall_allow_apply.apply(work, step)
    assert [script for script, __ in work.asked] == ["firewall_allow"] + ([] if stays else ["firewall_close"])
    assert (looked, "m2 still cannot connect to port 2380" in part.failed) == (["m2", "w1"], not stays)


@pytest.fixture
def machine(shell, tmp_path):
    here = Machine(tmp_path, shell)
    (tmp_path / "etc/iptables").mkdir(parents=True)
    here.places["/etc"] = tmp_path / "etc"
    return here


@pytest.fixture
def kernel(machine):
    """Return what runs a command in a network namespace of the test, as the machine's iptables and nft do."""
    command = ["unshare", "--net", "sh", "-c", "echo; exec cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        enter = f"nsenter --target {holder.pid} --net"
        for name in ("iptables", "nft"):
            machine.program(name, f'exec {enter} /usr/sbin/{name} "$@"')
        yield lambda text: subprocess.check_output([*enter.split(), "sh", "-ec", text], text=True)


@pytest.mark.needs("root", "iptables", "nft", "nsenter")
@pytest.mark.parametrize("is_edited", [False, True])
def test_real_rules_and_their_files_are_as_before(machine, kernel, is_edited):
    saved, boot = machine.root / "etc/iptables/rules.v4", machine.root / "etc/nftables.conf"
    texts = {saved: "*filter\n:INPUT DROP\nCOMMIT\n", boot: NFT}
    for path, text in texts.items():
        path.write_text(text)
    started = f"ExecStart={{ argv[]=/usr/sbin/nft -f {boot} ; }}"
    machine.program("systemctl", f"case $* in *ExecStart*) echo '{started}' ;; esac")
    listing = "iptables -S INPUT; nft list table inet filter"
    before = kernel(f"nft -f {boot}; iptables -P INPUT DROP; iptables -A {EARLIER}; {listing}")
    assert machine.run(OPEN, **WANTED).changed
    assert kernel(listing).count("10.0.0.2") == 3, "one rule of iptables, and one of nft for each port"
    assert all(path.read_text() != text for path, text in texts.items())
    if is_edited:
        boot.write_text(boot.read_text() + "# edited\n")
    answer = machine.run("firewall_close.sh")
    assert kernel(listing) == before
    assert boot.with_name("kuberevive.nft").exists() == is_edited, "the edited file includes it"
    if is_edited:
        assert str(boot) in answer.failure
    else:
        assert (answer.changed, {path: path.read_text() for path in texts}) == (True, texts)
        assert not machine.run("firewall_close.sh").changed


@pytest.mark.needs("root")
def test_ufw_loses_only_the_new_rule_and_a_failure_is_told(machine):
    log = machine.root / "told"
    answers = f"status) echo 'Status: active' ;; delete*) echo \"$*\" >>{log}; exit 1 ;; *10.0.0.1*) echo Skipping ;;"
    machine.program("ufw", f"case $* in {answers} esac")
    assert machine.run(OPEN, **WANTED).done
    assert "this failed: ufw delete" in machine.run("firewall_close.sh").failure
    assert (
        log.read_text()
        == "delete allow proto tcp from 10.0.0.2 to 0.0.0.0/0 port 2380,6443 comment Kubernetes, by Kuberevive\n"
    )


@pytest.mark.needs("root")
def test_firewalld_loses_only_the_new_rules(machine):
    log, rule = machine.root / "told", "rule family=ipv4 source address=10.0.0.{} port port=6443 protocol=tcp accept"
    listed = 'rule family="ipv4" source address="10.0.0.1" port port="6443" protocol="tcp" accept'
    answers = f"*--get*) echo public ;; --zone*--list*) echo '{listed}' ;; *--remove*) printf '%s\\n' \"$@\" >>{log} ;;"
    machine.program("firewall-cmd", f"case $* in {answers} esac")
    assert machine.run(OPEN, **ports_first("tcp:6443")).done
    assert machine.run("firewall_close.sh").changed
    one, two = (f"--remove-rich-rule={rule.format(number)}" for number in (1, 2))
    assert log.read_text().splitlines() == ["--permanent", "--zone=public", one, two, "--zone=public", two]
