# shellcheck shell=sh
# Section ahead_programs: the versions of the kubelet, containerd and a kube-apiserver in a unit; the packages that own
# them, who changed those, and which other versions can be had. No repository is contacted.

# kr_ahead_path UNIT NAME: print the real path of the program that the unit starts, even if a wrapper starts it.
kr_ahead_path() {
  local path
  path=$(kr_unit "$1" | head -n 1)
  if [ "${path##*/}" != "$2" ] && kr_find_own "$2"; then
    kr_program "$(kr_own_process "$2")"
    path=$KR_PROGRAM
  fi
  case $path in /*/"$2") ;; *) path=$(command -v "$2") ;; esac
  [ -f "$path" ] && readlink -f "$path"
}

# kr_ahead_requester PACKAGE <HISTORY: print the program and the user that last changed the package, from apt's history.
# guard:            kr_ahead_requester kubelet <FILE
# leaves the node:  Requested-By: ops\nUpgrade: kubelet:amd64 (1, 2)\nRequested-By: ops
# stays:            Commandline: apt -o Acquire::http::Proxy=http://me:hunter2@proxy\nUpgrade: kubelet:amd64 (1, 2)
kr_ahead_requester() {
  awk -v package=" $1:" '
    $1 == "Start-Date:" { program = user = "" }
    $1 == "Commandline:" { program = $2 }
    $1 == "Requested-By:" { user = " " $2 }
    /^(Install|Upgrade|Downgrade): / && index($0, package) { last = program user }
    END { print last }'
}

# kr_ahead_of_dpkg NAME PATH: report the package of the program, or fail if dpkg has none.
kr_ahead_of_dpkg() {
  local package file offered
  package=$(kr_limit 10 dpkg-query -S "$2" "${2#/usr}" | sed -n '/^[^ ]*: \//{s/:.*//p;q;}')
  [ -n "$package" ] || return 1
  # shellcheck disable=SC2016 # a field of dpkg-query
  kr_val "$1.package" "apt $package $(kr_limit 10 dpkg-query -W -f '${Version}' "$package")"
  kr_val "$1.by" "$(gzip -dcf /var/log/apt/history.log.1.gz /var/log/apt/history.log | kr_ahead_requester "$package")"
  for file in /var/cache/apt/archives/"$package"_*.deb; do
    [ ! -f "$file" ] || kr_val "$1.cached" "$(kr_limit 10 dpkg-deb -f "$file" Version) $file"
  done
  # Without these options, apt-cache writes its caches. Only versions leave the node: an address may have a password.
  offered=$(kr_limit 30 apt-cache -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= madison "$package") || return 0
  kr_text "$1.offered" "$(printf '%s\n' "$offered" | awk '$NF == "Packages" { print $3 }')"
}

# kr_ahead_of_zypper NAME PACKAGE: report who last changed the package, and the versions in the repositories.
kr_ahead_of_zypper() {
  local offered
  kr_val "$1.by" "$(awk -F '|' -v package="$2" '
    $2 == "command" { split($4, words, "\047"); split($3, login, "@"); command = words[2] " " login[1] }
    $2 == "install" && $3 == package { last = command }
    END { print last }' /var/log/zypp/history)"
  offered=$(kr_limit 30 zypper -n -q --no-refresh search -s --match-exact -t package "$2") || return 0
  kr_text "$1.offered" "$(printf '%s\n' "$offered" |
    awk -F ' *[|] *' -v package="$2" '$2 == package && $6 !~ /^\(System/ { print $4 }')"
}

# kr_ahead_of_dnf NAME PACKAGE MANAGER: the same for dnf and yum, and whether they can hold a package.
kr_ahead_of_dnf() {
  local offered unhide
  kr_val "$1.by" "$(kr_limit 20 "$3" -C history info "$2" |
    awk -v manager="$3" '$1 == "User" { gsub(/.*<|>.*/, ""); print manager, $0; exit }')"
  if [ "$3" = dnf5 ] || [ -f /etc/dnf/plugins/versionlock.conf ] || [ -f /etc/yum/pluginconf.d/versionlock.conf ]; then
    kr_val "$1.can_hold" yes
  fi
  # The instructions of Kubernetes hide its packages with "exclude".
  if [ "$3" = dnf5 ]; then unhide='--setopt=disable_excludes=*'; else unhide=--disableexcludes=all; fi
  offered=$(kr_limit 30 "$3" -q -C "$unhide" list --showduplicates "$2") || return 0
  kr_text "$1.offered" "$(printf '%s\n' "$offered" | awk -v package="$2." '
    tolower($1) == "available" { is_offered = 1 }
    is_offered && index($1, package) == 1 { print $2 }')"
}

# kr_ahead_of_rpm NAME PATH: report the package of the program, or fail if rpm has none.
kr_ahead_of_rpm() {
  local owner package manager file
  owner=$(kr_limit 10 rpm -qf --qf '%{NAME} %{VERSION}-%{RELEASE}\n' "$2") || return 1
  owner=${owner%%"$NL"*} package=${owner%% *}
  for manager in dnf5 dnf yum zypper rpm; do ! kr_have "$manager" || break; done
  kr_val "$1.package" "$manager $owner"
  for file in /var/cache/dnf/*/packages/"$package"-[0-9]*.rpm /var/cache/libdnf5/*/packages/"$package"-[0-9]*.rpm \
    /var/cache/yum/*/*/*/packages/"$package"-[0-9]*.rpm /var/cache/zypp/packages/*/*/"$package"-[0-9]*.rpm; do
    [ ! -f "$file" ] || kr_val "$1.cached" "$(kr_limit 10 rpm -qp --qf '%{VERSION}-%{RELEASE}' "$file") $file"
  done
  case $manager in
    zypper) kr_ahead_of_zypper "$1" "$package" ;;
    dnf* | yum) kr_ahead_of_dnf "$1" "$package" "$manager" ;;
  esac
}

# kr_ahead_program UNIT NAME: report the program on the disk, the one that runs, and its package.
kr_ahead_program() {
  local path pid
  path=$(kr_ahead_path "$1" "$2") || return 0
  kr_val "$2.path" "$path"
  kr_val "$2.changed" "$(stat -c %Z "$path")"
  kr_val "$2.version" "$(kr_limit 10 "$path" --version | head -n 1)"
  if pid=$(kr_own_process "$2"); then
    kr_val "$2.running" "$(kr_limit 10 "/proc/$pid/exe" --version | head -n 1)"
  fi
  kr_progress
  [ "$2" != kube-apiserver ] || return 0
  if kr_have dpkg-query && kr_ahead_of_dpkg "$2" "$path"; then return 0; fi
  ! kr_have rpm || kr_ahead_of_rpm "$2" "$path"
}

kr_section_ahead_programs() {
  kr_ahead_program kubelet kubelet
  [ "$KR_RUNTIME" != containerd ] || kr_ahead_program containerd containerd
  [ -z "$APISERVER_UNIT" ] || kr_ahead_program "$APISERVER_UNIT" kube-apiserver
  kr_packages
  # Kubernetes has one repository for each minor version. Its mirrors keep this part of the address.
  kr_each_line "$(grep -ls '^[^#]*core:/stable:/v1\.[0-9]' /etc/apt/sources.list /etc/apt/sources.list.d/*.list \
    /etc/apt/sources.list.d/*.sources /etc/yum.repos.d/*.repo /etc/zypp/repos.d/*.repo)" kr_val minor_repository
}
