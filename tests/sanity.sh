#!/usr/bin/env bash
# ansible-test sanity, on the files that ansible-galaxy packs. Arguments go to ansible-test.
# In the checkout it would test nothing: it does not follow the links in collections/.
set -euo pipefail
cd "$(dirname "$0")/.."
# It tries every pythonX.Y on the PATH, and those of pyenv fail unless they are selected.
PATH=$PWD/.venv/bin:/usr/bin:/bin
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
collection=$work/ansible_collections/kuberevive/cluster
mkdir -p "$collection"
ansible-galaxy collection build --output-path "$work" </dev/null >/dev/null
tar -C "$collection" -xzf "$work"/*.tar.gz --exclude MANIFEST.json --exclude FILES.json
cp galaxy.yml "$collection"

# ansible-test downloads pip from a server of its own, unless it has this script. The pip of Python will do.
get_pip=$HOME/.ansible/test/cache/get_pip_24_2.py
if [ ! -e "$get_pip" ]; then
  mkdir -p "${get_pip%/*}"
  echo 'import subprocess, sys; subprocess.check_call([sys.executable, "-m", "ensurepip", "--default-pip"])' >"$get_pip"
fi

cd "$collection"
ansible-test sanity --local --python default --color no "$@" </dev/null
