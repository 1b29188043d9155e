#!/usr/bin/env bash
# Dumps and restores a program with CRIU, and prints the times: criu.sh DIRECTORY
# The image is written below DIRECTORY. Requires root. The first run installs a small Debian 13 into the cache of the labs.
set -euo pipefail

here=$(dirname "$(readlink -f "$0")")
root=$("$here/../lab/debian-root.sh" trixie criu python3)
scratch=$(mktemp -d "$1/criu.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
cp "$here/criu.py" "$scratch"

# CRIU needs a root directory that is the root of its mount namespace.
# shellcheck disable=SC2016
unshare --mount --pid --net --fork --kill-child sh -ec '
  ip link set lo up
  mount --bind "$0" "$0"
  cd "$0"
  mount -t proc proc proc
  mount --rbind /dev dev
  mount --rbind /sys sys
  mount --bind "$1" tmp
  pivot_root . mnt
  cd /
  umount -l /mnt
  exec /usr/bin/python3 /tmp/criu.py' "$root" "$scratch"
