#!/usr/bin/env bash
# Runs a command that sees the given cgroups as the root cgroups. Replaces the cgroup mounts, so the caller must have
# created a mount namespace.
#
#   cgroup-namespace.sh 'DIRECTORY…' CMD…
set -euo pipefail

readonly root=/sys/fs/cgroup

if [ "$1" != --inside ]; then
  for group in $1; do echo 0 >"$group/cgroup.procs"; done
  exec unshare --cgroup "$0" --inside "${@:2}"
fi

# Inherited mounts still show the cgroups of the whole machine (cgroup_namespaces(7)).
mounts=$(grep -E "^\S+ $root\S* cgroup2? " /proc/self/mounts)
while read -r _ directory type options _; do
  umount --lazy "$directory"
  mount -t "$type" -o "$options" "$type" "$directory"
done <<<"$mounts"
exec "${@:2}"
