"""What Kubespray leaves on every node: its user and directories, host settings, and the kubelet's files.

Left out: protectKernelDefaults and its sysctls, which would change the kernel of the lab's host, and
shutdownGracePeriod, which needs logind.
"""

from __future__ import annotations

from kr_lab.layouts.disk import Disk

__all__ = ["SSL", "VOLUME_PLUGINS", "reshape_node"]

SSL = "/etc/kubernetes/ssl"
VOLUME_PLUGINS = "/usr/libexec/kubernetes/kubelet-plugins/volume/exec"
_SOCKET = "unix:///var/run/containerd/containerd.sock"
# Each of these belongs to the node's network namespace.
_SYSCTLS = (
    *("net.ipv4.ip_forward=1", "net.ipv4.ip_local_reserved_ports=30000-32767"),
    *(f"net.bridge.bridge-nf-call-{kind}tables=1" for kind in ("ip", "arp", "ip6")),
)
# The unit names these variables too, but nothing sets them.
_UNSET = ("KUBE_LOGTOSTDERR", "KUBELET_API_SERVER", "KUBELET_PORT", "DOCKER_SOCKET", "KUBELET_NETWORK_PLUGIN")


def reshape_node(disk: Disk) -> None:
    """Set up the host and its kubelet. kubeadm's config.yaml and kubeadm-flags.env stay, unused."""
    disk.sh(f"""
        groupadd -r kube-cert
        useradd -r -M -g kube-cert -s /sbin/nologin kube
        mv /usr/bin/kubeadm /usr/bin/kubelet /usr/bin/kubectl /usr/local/bin
        mv /etc/kubernetes/pki {SSL}
        ln -s {SSL} /etc/kubernetes/pki
        install -d -o kube -m 755 /etc/kubernetes /etc/kubernetes/manifests /etc/cni/net.d /opt/cni/bin {VOLUME_PLUGINS}
        systemctl -q disable kubelet
        rm -r /usr/lib/systemd/system/kubelet.service*
        systemctl -q mask swap.target
        printf '%s\\n' {" ".join(_SYSCTLS)} >>/etc/sysctl.d/99-sysctl.conf
    """)
    endpoints = {f"{kind}-endpoint": _SOCKET for kind in ("runtime", "image")}
    disk.write("/etc/crictl.yaml", {**endpoints, "timeout": 30, "debug": False})
    disk.substitute("/var/lib/kubelet/config.yaml", "/etc/kubernetes/pki", SSL)
    disk.write("/etc/kubernetes/kubelet-config.yaml", _kubelet_config(disk), 0o600)
    _kubelet_unit(disk)


def _kubelet_config(disk: Disk) -> str:
    """Return the configuration in Kubespray's spelling: Python's booleans, quoted numbers, a space before a colon."""
    kubeadm = disk.document("/var/lib/kubelet/config.yaml")
    reserved = '{}Reserved:\n  cpu: "{}"\n  memory: "{}"\n  ephemeral-storage: "500Mi"\n  pid: "1000"'
    lines = (
        *(f"{key}: {kubeadm[key]}" for key in ("apiVersion", "kind")),
        *('nodeStatusUpdateFrequency: "10s"', "failSwapOn: True"),
        *("authentication:", "  anonymous:", "    enabled: false", "  webhook:", "    enabled: True"),
        *("  x509:", f"    clientCAFile: {SSL}/ca.crt", "authorization:", "  mode: Webhook"),
        *(f"{key}: {kubeadm[key]}" for key in ("failCgroupV1", "staticPodPath", "cgroupDriver") if key in kubeadm),
        *("containerLogMaxFiles: 5", "containerLogMaxSize: 10Mi", f"containerRuntimeEndpoint : {_SOCKET}"),
        *("maxPods: 110", "podPidsLimit: -1", f'address: "{disk.node.ip}"', "readOnlyPort: 0"),
        *("healthzPort: 10248", 'healthzBindAddress: "127.0.0.1"', "kubeletCgroups: /system.slice/kubelet.service"),
        *("clusterDomain: cluster.local", "rotateCertificates: true", "clusterDNS:", f"- {kubeadm['clusterDNS'][0]}"),
        *(reserved.format("kube", "100m", "256Mi"), reserved.format("system", "500m", "512Mi")),
        *('resolvConf: "/etc/resolv.conf"', "eventRecordQPS: 50", "maxParallelImagePulls: 1"),
    )
    return "".join(f"{line}\n" for line in lines)


def _kubelet_unit(disk: Disk) -> None:
    """Write the unit and kubelet.env, in which the closing quote of KUBELET_ARGS has a line of its own."""
    flags = (
        "--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf",
        "--config=/etc/kubernetes/kubelet-config.yaml",
        "--kubeconfig=/etc/kubernetes/kubelet.conf",
        "--runtime-cgroups=/system.slice/containerd.service",
    )
    variables = {
        "KUBE_LOG_LEVEL": "--v=2",
        "KUBELET_ADDRESS": f"--node-ip={disk.node.ip}",
        "KUBELET_HOSTNAME": f"--hostname-override={disk.node.name}",
        "KUBELET_ARGS": " \\\n".join((*flags, " ")),
        "KUBELET_VOLUME_PLUGIN": f"--volume-plugin-dir={VOLUME_PLUGINS}",
        "KUBELET_CLOUDPROVIDER": "",
    }
    text = "".join(f'{name}="{value}"\n' for name, value in variables.items())
    path = "/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin"
    disk.write("/etc/kubernetes/kubelet.env", f"{text}\nPATH={path}\n", 0o600)
    start = " \\\n\t\t$".join(("ExecStart=/usr/local/bin/kubelet", *_UNSET, *variables))
    disk.unit("kubelet", "EnvironmentFile=-/etc/kubernetes/kubelet.env", start)
    unit = "/etc/systemd/system/kubelet.service"
    disk.substitute(unit, "After=.*", "After=containerd.service\nWants=containerd.service")
    disk.substitute(unit, "RestartSec=.*", "RestartSec=10s")
