# shellcheck shell=sh
# Reports the versions of the node's programs, and kubeadm's directories. With KR_ARG_ASKS_API, also the versions in
# kubeadm-config and in the images of the add-ons. KR_ARG_DATA_DIR is etcd's, if known. Changes nothing.
# Needs: api.sh data_version.sh etcd_files.sh fields.sh programs.sh
# Requires: admin_conf asks_api ca conf_dir data_dir is_master
# shellcheck disable=SC2034 # for lib.sh
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node
KR_NOW=$(date +%s)

kr_first_version() { grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }

# kr_running_version NAME: report the version of the running program, whose file may have been replaced since.
kr_running_version() {
  local pid
  pid=$(kr_own_process "$1") || return 0
  kr_value "running.$1" "$(kr_limit 10 "/proc/$pid/exe" --version 2>/dev/null | kr_first_version)"
}

# kr_kubeadm_facts: report kubeadm's version, how long ago it was installed, and the tag of the etcd that it installs.
kr_kubeadm_facts() {
  local program version
  program=$(kr_program_at kubeadm) || return 0
  version=$(kr_limit 10 "$program" version -o short 2>/dev/null)
  kr_value kubeadm "$version"
  kr_value kubeadm_age "$((KR_NOW - $(stat -L -c %Z "$program")))"
  [ -n "$KR_ARG_IS_MASTER" ] && [ -n "$version" ] || return 0
  # Without a version, kubeadm would ask the internet for one.
  kr_value kubeadm_etcd "$(kr_limit 10 "$program" config images list --kubernetes-version "$version" 2>/dev/null |
    sed -n 's|^.*/etcd:||p')"
}

# kr_own_image COMPONENT DIRECTORY: print the image of that name in the component's manifest, or else the first one.
kr_own_image() { { kr_images_in "$2/$1.yaml" | grep -E "(^|/)$1[:@]"; kr_images_in "$2/$1.yaml"; } | head -n 1; }

# kr_upgrade_directories: print the newest of kubeadm's directories with their ages, and the image of each manifest.
# The second age is that of the move of the API server's manifest, or 0.
kr_upgrade_directories() (
  cd "$KR_ARG_CONF_DIR/tmp" 2>/dev/null || exit 0
  stat -c '%Y %n' kubeadm-backup-manifests* kubeadm-upgraded-manifests* kubeadm-kubelet-config* 2>/dev/null |
    sort -rn | head -n 40 | while read -r changed name; do
    moved=$KR_NOW
    [ ! -f "$name/kube-apiserver.yaml" ] || moved=$(stat -c %Z "$name/kube-apiserver.yaml")
    echo "directory $((KR_NOW - changed)) $((KR_NOW - ${moved:-$KR_NOW})) $name"
    for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
      [ ! -f "$name/$component.yaml" ] || echo "manifest $component $(kr_own_image "$component" "$name")"
    done
  done
)

# kr_saved_data_dir: print the data directory that kubeadm's last backup of etcd's manifest names, or the usual one.
kr_saved_data_dir() {
  local directory
  for ETCD_MANIFEST in "$KR_ARG_CONF_DIR"/tmp/kubeadm-backup-manifests*/etcd.yaml; do :; done
  directory=$(sed -n 's/^ *- --data-dir=//p' "$ETCD_MANIFEST" 2>/dev/null)
  if [ -n "$directory" ]; then kr_etcd_places "$directory" "" | head -n 1; else echo /var/lib/etcd; fi
}

# kr_installer: print the name of the installer that runs kubeadm with settings of its own, if the node has its files.
kr_installer() {
  if [ -d /usr/local/bin/kube-scripts ] && [ -e "$KR_ARG_CONF_DIR/kubeadm-config.yaml" ]; then echo KubeKey
  elif [ -e "$KR_ARG_CONF_DIR/kubelet.env" ] && [ -e "$KR_ARG_CONF_DIR/kubelet-config.yaml" ]; then echo Kubespray
  elif [ -d /etc/kubeone ]; then echo KubeOne
  elif [ -d /var/lib/sealos ]; then echo Sealos
  elif [ -d /var/lib/kurl ]; then echo kURL
  elif [ -d /var/lib/minikube ]; then echo minikube
  fi
}

# kr_is_ansible_at_work: succeed if a module of Ansible has run for less than half an hour. An older one hangs, as the
# gathering of facts does on a dead NFS mount.
kr_is_ansible_at_work() {
  kr_newest "$(grep -ls 'Ansiball[Z]_' /proc/[0-9]*/cmdline | cut -d/ -f3)" && [ $((KR_NOW - KR_SINCE)) -lt 1800 ]
}

# kr_system_object PATH: set KR_SAID to an object in kube-system. Fail unless the API server has sent it.
kr_system_object() {
  local kr_path
  kr_path=$1
  # shellcheck disable=SC2016 # said when asked
  kr_try 'kr_as "$KR_ARG_ADMIN_CONF" "$KR_ARG_CA" 5 "$KR_URL$kr_path?pretty=0"'
  case $KR_SAID in *@code=200) KR_SAID=${KR_SAID%"$NL"@code=*} ;; *) return 1 ;; esac
}

kr_cluster_versions() {
  local addon
  kr_system_object /api/v1/namespaces/kube-system/configmaps/kubeadm-config || return 0
  kr_value configured "$(kr_field data.ClusterConfiguration "$KR_SAID" | grep '^kubernetesVersion:' | kr_first_version)"
  for addon in daemonsets/kube-proxy deployments/coredns; do
    kr_system_object "/apis/apps/v1/namespaces/kube-system/$addon" || continue
    kr_value "addon.${addon#*/}" "$(kr_field 'spec.template.spec.containers.*.image' "$KR_SAID" | head -n 1)"
  done
}

kr_kubeadm_facts
kr_running_version kubelet
kr_kubelet=$(kr_program_at kubelet) && kr_value kubelet "$(kr_version_of "$kr_kubelet")"
if [ -n "$KR_ARG_IS_MASTER" ]; then
  for kr_name in etcd kube-apiserver kube-controller-manager kube-scheduler; do kr_running_version "$kr_name"; done
  [ -n "$KR_ARG_DATA_DIR" ] || kr_report_data_version "$(kr_saved_data_dir)"
  kr_upgrade_directories
  # A node that is a container has the uptime of its host, but a first process of its own.
  ! kr_newest 1 || kr_value boot_age "$((KR_NOW - KR_SINCE))"
  for kr_log in /var/lib/kuberevive/*/kubeadm-upgrade-*.log; do
    [ ! -e "$kr_log" ] || echo "finishing ${kr_log##*/kubeadm-upgrade-}"
  done
  kr_name=$(kr_installer)
  kr_value installer "$kr_name"
  if [ "$kr_name" = Kubespray ] && kr_is_ansible_at_work; then kr_value installer_runs yes; fi
  [ -z "$KR_ARG_ASKS_API" ] || kr_cluster_versions
fi
