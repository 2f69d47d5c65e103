says: |
  The kubelet's package was never held, and a nightly update has taken it to 1.34, which lacks a flag that the site uses.
  A control plane node has the repositories of both versions, and still runs the old program. A worker only has the new
  repository, and has restarted its kubelet since.
nodes: [m1, w1]
steps:
  - sh: |
      sed -i 's|="|="--register-schedulable=true |' /var/lib/kubelet/kubeadm-flags.env
      systemctl restart kubelet
      mkdir -p /srv/repository
      ln /usr/bin/kubelet /srv/repository/old
  - package: kubelet of v1.34
  - sh: |
      cd /srv/repository
      # publish PROGRAM: put it into the repository of its minor version, and print the line for apt.
      publish() {
        version=$("$1" --version | sed 's/.* v//')
        folder=$PWD/core:/stable:/v${version%.*}/deb file=kubelet_$version-1.1_all.deb
        mkdir -p tree/DEBIAN tree/usr/bin "$folder"
        ln "$1" tree/usr/bin/kubelet
        printf 'Package: kubelet\nVersion: %s-1.1\nArchitecture: all\nMaintainer: lab\nDescription: node agent\n' \
          "$version" >tree/DEBIAN/control
        dpkg-deb -Znone -b tree "$folder/$file" >/dev/null
        (
          cat tree/DEBIAN/control
          cd "$folder"
          printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c 1-64)"
        ) >"$folder/Packages"
        rm -r tree
        echo "deb [trusted=yes] file:$folder/ ./"
      }
      old=$(publish ./old) new=$(publish /usr/bin/kubelet)
      rm -f old /etc/apt/sources.list /etc/apt/sources.list.d/*
      list=/etc/apt/sources.list.d/kubernetes.list
      echo "$old" >$list
      apt-get -q update && apt-get -q -y install kubelet
      case $1 in m*) echo "$new" >>$list ;; *) echo "$new" >$list ;; esac
      apt-get -q update && apt-get -q -y upgrade
      kubelet --version | grep -F v1.34.
      case $1 in m*) ;; *) systemctl restart kubelet || true ;; esac
