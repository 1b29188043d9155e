#!/usr/bin/env bash
# Runs the two commands of the README in a clone of the last commit, on debootstrap's minbase with git and the CA
# certificates. The system uses the kernel, the network and the local CA certificates of this machine, and a copy of its
# Maven cache. It is removed at the end.
set -euo pipefail

readonly usage='usage: ./fulcrum lab clean-system bookworm|trixie [SHELL-COMMAND]
The default command runs the demo and the tests. With FULCRUM_JAVA_HOME, the system gets that JDK instead of fetching one.'
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

copy_into_system() { # DIRECTORY PATH-IN-THE-SYSTEM
  [ ! -d "$1" ] || { mkdir -p "$system$2" && cp -rL "$1/." "$system$2"; }
}

case $#:${1:-} in
  [12]:bookworm | [12]:trixie) ;;
  1:-h | 1:--help) exec echo "$usage" ;;
  *)
    echo "$usage" >&2
    exit 2
    ;;
esac
base=$("$here/debian-root.sh" --minimal "$1")
system=$(mktemp -d "${base%/*}/clean.XXXXXX")
trap 'rm -rf --one-file-system "$system"' EXIT
cp -a "$base/." "$system"
git clone --quiet "$here/../.." "$system/srv/fulcrum"
copy_into_system "$HOME/.m2" /root/.m2
copy_into_system /usr/local/share/ca-certificates /usr/local/share/ca-certificates
copy_into_system "${FULCRUM_JAVA_HOME:-}" /opt/jdk
cp -L --remove-destination /etc/{resolv.conf,hosts} "$system/etc/"

# A process in a chroot may not create user namespaces, so the system becomes the root of a mount namespace.
# shellcheck disable=SC2016
unshare --mount --pid --fork --kill-child bash -ec '
  mount --bind "$0" "$0"
  cd "$0"
  mount -t proc proc proc
  mount --rbind /dev dev
  mount -t tmpfs tmpfs dev/shm
  mount --rbind /sys sys
  pivot_root . mnt
  cd /srv/fulcrum
  umount --lazy /mnt
  report=$(PATH=/usr/sbin:/usr/bin update-ca-certificates 2>&1) || { echo "$report" >&2; exit 1; }
  env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin sh -ec "$1"
  exit' "$system" "${2:-./fulcrum demo --once; ./fulcrum test}"
