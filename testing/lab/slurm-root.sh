#!/usr/bin/env bash
# Prints the directory with Slurm and munge from Debian's packages, and creates it if it does not exist. The packages are
# only unpacked, because their installation would start daemons on this machine.
set -euo pipefail

readonly cache=/var/cache/fulcrum-slurm
readonly packages=(slurmctld slurmd slurm-client slurm-wlm-basic-plugins munge libmunge2 liblua5.1-0)

create() {
  local file name
  rm -rf "$root.new"
  mkdir -p "$root.new/bin"
  cd "$root.new"
  apt-get -qq -o APT::Sandbox::User=root download "${packages[@]}"
  for file in *.deb; do dpkg-deb --extract "$file" . && rm "$file"; done
  # Under its long name slurmstepd-wlm, the daemon cannot lock its control groups.
  for file in usr/bin/* usr/sbin/*; do
    name=${file##*/}
    [ -L "$file" ] || ln -sf "../$file" "bin/${name%-wlm}"
  done
  # Newer daemons execute themselves without LD_LIBRARY_PATH, for example to run the Prolog.
  patchelf --set-rpath "$root/usr/lib/x86_64-linux-gnu/slurm-wlm" bin/{slurmctld,slurmd,slurmstepd}
  mv "$root.new" "$root"
}

# A change to the packages or to the steps gives a new directory.
root=$cache/root-$(cksum <<<"${packages[*]} $(declare -f create)" | cut -d ' ' -f 1)
readonly root

umask 022
mkdir -p "$cache"
exec 9<"$cache"
flock 9
[ -d "$root" ] || create >&2
printf '%s\n' "$root"
