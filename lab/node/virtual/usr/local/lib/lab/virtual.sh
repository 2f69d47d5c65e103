#!/bin/sh
# Runs once in a chroot, and turns the disk of a container into that of a machine that was set up as
# kubeadm's documentation asks.
set -eu
export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1

systemctl unmask systemd-udevd.service systemd-udevd-kernel.socket systemd-udevd-control.socket
systemctl unmask systemd-modules-load.service
systemctl disable own-swaps.service
rm /usr/sbin/swapon /usr/sbin/swapoff
apt-get update -qq
install="apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-confold"
$install --reinstall mount
$install udev initramfs-tools linux-image-amd64 qemu-guest-agent util-linux-extra apparmor
# What faults and scenarios turn on or call.
$install firewalld ufw nftables ipvsadm chrony dmsetup nfs-kernel-server
# Its installation replaces the resolv.conf that apt needs, so it is only fetched here.
$install --download-only systemd-resolved
umount /etc/resolv.conf /etc/hosts
$install systemd-resolved
apt-get clean
# No time server is outside the lab.
sed -i '/^pool /d' /etc/chrony/chrony.conf
rm -rf /var/lib/apt/lists/*
ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
systemctl enable systemd-networkd.service systemd-resolved.service
systemctl disable firewalld.service ufw.service nftables.service chrony.service
systemctl disable nfs-server.service nfs-blkmap.service rpcbind.service rpcbind.socket

sed -i -e 's/^cgroupDriver: .*/cgroupDriver: systemd/' -e '/^resolvConf: /d' /var/lib/kubelet/config.yaml
echo 'resolvConf: /run/systemd/resolve/resolv.conf' >>/var/lib/kubelet/config.yaml
config=/etc/containerd/config.toml
plugin='"io.containerd.grpc.v1.cri"'
if grep -q '^version = 3' $config; then plugin="'io.containerd.cri.v1.runtime'"; fi
sed -i '/OOM score\|restrict_oom_score_adj/d' $config
cat >>$config <<END

[plugins.$plugin.containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"

[plugins.$plugin.containerd.runtimes.runc.options]
  SystemdCgroup = true
END
