#!/usr/bin/env bash
# The first process of a lab's virtual machine, after its files were mounted. Prepares the machine, so that it is like a
# node in namespaces. Then becomes the first process of a normal node. Without a node, runs the script of `vm.sh run`.
set -euo pipefail

state=$1 # /var/lib/fulcrum-lab/<lab>/<node>
node=${2:-}
export PATH=${state%/*}/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root

mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mkdir -p /dev/pts /dev/shm
mount -t devpts devpts /dev/pts
mount -t tmpfs tmpfs /run
mkdir -p /run/fulcrum
mount -t cgroup2 cgroup2 /sys/fs/cgroup
if [ -z "$node" ]; then
  repository=${BASH_SOURCE[0]%/testing/lab/*}
  mkdir -p /run/lock /run/shared-lib /run/repository
  mount --bind "$repository" /run/repository # the new /tmp could hide it
  # The last lab of the surrounding machine removes /var/lib/fulcrum-lab, and a mount on it would disappear.
  mount --bind /var/lib /run/shared-lib
  for directory in /tmp /dev/shm /var/lib; do mount -t tmpfs tmpfs "$directory"; done
  find /run/shared-lib -mindepth 1 -maxdepth 1 ! -name fulcrum-lab -exec ln -st /var/lib {} +
  [ -d "$repository" ] || mount --mkdir --bind /run/repository "$repository"
  ln -s /proc/self/fd /dev/fd
  ln -s /proc/self/fd/0 /dev/stdin
  ip link set lo up
  status=0
  bash "$state/script" >"$state/output" 2>&1 </dev/null || status=$?
  echo "$status" >"$state/status"
  sync
  exit # the kernel panics, and the machine ends
fi
ip addr add "$(sed -n 's/^bind.address=//p' "$state/node.properties")/24" dev eth0
ip link set eth0 up
exec "${BASH_SOURCE[0]%/*}/node-init.sh" "$state" "$node"
