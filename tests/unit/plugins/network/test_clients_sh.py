"""Section clients, on files, processes and servers of the test's own."""

from __future__ import annotations

import socket
import threading

import pytest
from builders.probe_functions import follow_up_script, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.balancers import backends_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.clients import PodResolver, parse


def put(root, files):
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)


def read(shell, root, script):
    section = probe_section(
        shell, f"{follow_up_script(root / 'home')}KR_SUMMED=\n{script}\nkr_config_stamps", root=root
    )
    assert "hunter2" not in repr(section)
    return parse(section)


def test_the_environment_of_systemd_is_read_without_secrets(shell, tmp_path):
    line = 'DefaultEnvironment="https_proxy=http://%s@p:1" NO_PROXY=a,10.0.0.0/8,b:6443 other=%s\n'
    put(tmp_path, {"proxy.conf": line % ("me:hunter2", "hunter2")})
    (file,) = read(shell, tmp_path, f"KR_COMPONENT=kubelet; kr_proxy_file unit {tmp_path}/proxy.conf").files["kubelet"]
    assert (file.text, len(file.sha256)) == (line % ("blanked", "blanked"), 64)


def test_nginx_in_a_static_pod_is_found_with_its_file_on_the_node(shell, tmp_path):
    uid = "ab" * 16
    files = {
        "proc/7/cmdline": "nginx: master process nginx -c /conf/n.conf -g daemon off;\0",
        "proc/7/cgroup": f"0::/kubepods.slice/kubepods-burstable-pod{uid}.slice/x.scope\n",
        "proc/7/root/bin": "",
        "manifests/lb.yml": f"  - hostPath:\n      path: {tmp_path}/lb\n",
        "lb/n.conf": "stream {\n include *.up;\n server {\n  listen 127.0.0.1:6443;\n  proxy_pass api;\n }\n}\n",
        "lb/api.up": "upstream api {\n least_conn;\n server 10.0.0.1:6443 max_fails=2; # hunter2\n}\n",
    }
    put(tmp_path, files)
    (tmp_path / "proc/7/root/conf").symlink_to(tmp_path / "lb")
    script = f"kr_own_pids() {{ [ $1 != nginx ] || echo 7; }}; KR_MANIFESTS={tmp_path}/manifests; kr_balancers"
    (balancer,) = read(shell, tmp_path, script).balancers
    (backend,) = backends_of(balancer, 6443)
    assert (balancer.pod, backend.file.path, backend.line) == (uid, f"{tmp_path}/lb/api.up", 3)
    assert backend.found.string == " server 10.0.0.1:6443 max_fails=2; blanked"


def test_only_pods_that_search_the_cluster_are_listed(shell, tmp_path):
    put(tmp_path, {"a": "search shop.svc.c.local svc.c.local\nnameserver 10.0.0.53\n", "b": "nameserver 10.0.0.1\n"})
    script = f"for name in a b; do kr_pod_resolver shop/$name <{tmp_path}/$name; done"
    assert read(shell, tmp_path, script).pods == (PodResolver("shop/a", "10.0.0.53", "c.local"),)


@pytest.mark.needs("curl")
def test_a_trial_tells_a_closed_port_from_a_proxy_that_hangs_up(shell, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as proxy, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        threading.Thread(target=lambda own: own.accept()[0].close(), args=[proxy], daemon=True).start()
        to = f"/dev/null https://127.0.0.1:{closed.getsockname()[1]}/"
        script = f"kr_attempt direct.0 {to}; kr_attempt proxied.0 {to} me:hunter2@127.0.0.1:{proxy.getsockname()[1]}"
        facts = read(shell, tmp_path, script)
    assert (facts.direct[0].result, facts.proxied[0].result) == ("refused", "closed")
