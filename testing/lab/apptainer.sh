#!/usr/bin/env bash
# apptainer.sh DIRECTORY: installs conda-forge's Apptainer there, with two small images of this machine's programs:
# the directory `sandbox`, and `image.sif`. `other.sif` is another build of them. Requires root and micromamba.
set -euo pipefail

cache=$1
mkdir -p "$cache"
exec 9>"$cache/lock"
flock 9
[ ! -e "$cache/complete" ] || exit 0
rm -rf "$cache"/{programs,sandbox,*.sif}
micromamba create -q -y -p "$cache/programs" -c conda-forge apptainer
PATH=$cache/programs/bin:$PATH

root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
mkdir -p "$root"/{etc,opt}
for name in bash sh cat cmp grep hostname id ls mkdir mv perl seq sleep stat touch; do
  install -D "/usr/bin/$name" "$root/bin/$name"
  ldd "/usr/bin/$name" | grep -o '/[^ ]*' | while read -r library; do install -D "$library" "$root$library"; done
done
touch "$root"/etc/{passwd,group}
seq 100000 >"$root/opt/numbers"
apptainer --silent build "$cache/image.sif" "$root"
apptainer --silent build --sandbox "$cache/sandbox" "$root"
seq 2 100001 >"$root/opt/numbers"
apptainer --silent build "$cache/other.sif" "$root"
touch "$cache/complete"
