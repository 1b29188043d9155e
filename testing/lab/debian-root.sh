#!/usr/bin/env bash
# Prints the directory with the files of a small Debian server, and creates it with debootstrap if it does not exist.
# The release and the mirror are those from which this machine gets its packages. Callers must not change the directory.
#
#   debian-root.sh [RELEASE PACKAGE…]   another release, with further packages
#   debian-root.sh --minimal RELEASE    only debootstrap's minbase, git and the CA certificates
set -euo pipefail

readonly cache=/var/cache/fulcrum-lab
packages=systemd-sysv,dbus,udev,kmod,iproute2,procps,libssl3,openssh-server,python3-minimal
if [ "${1:-}" = --minimal ]; then
  packages=git,ca-certificates
  shift
fi

# shellcheck disable=SC1091
# shellcheck source=/dev/null
own_release=$(. /etc/os-release && echo "$VERSION_CODENAME")
release=${1:-$own_release}
further=("${@:2}")
root=$cache/$release-$(cksum <<<"$packages${further[*]}" | cut -d' ' -f1)
readonly packages own_release release further root

create() {
  local mirror proxy=
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $own_release" 'Component: main' |
    grep -E '/(debian|ubuntu)/?$' | sed -n 1p) || { echo "apt has no source for $own_release; add one in /etc/apt"; exit 1; }
  eval "$(apt-config shell proxy Acquire::http::Proxy)"
  [ -z "$proxy" ] || export http_proxy=$proxy
  rm -rf --one-file-system "$root.new"
  # The mounts and processes of debootstrap end with these namespaces.
  unshare --mount --pid --fork --kill-child --mount-proc \
    debootstrap --variant=minbase --include="${packages/libssl3,/$([ "$release" != bookworm ] || echo libssl3,)}" "$release" "$root.new" "$mirror"
  [ -z "$proxy" ] || echo "Acquire::http::Proxy \"$proxy\";" >"$root.new/etc/apt/apt.conf.d/proxy"
  [ "${#further[@]}" -eq 0 ] || DEBIAN_FRONTEND=noninteractive unshare --mount --pid --fork --kill-child \
    --root "$root.new" sh -ec 'mount -t proc proc /proc; apt-get update; apt-get install -y --no-install-recommends "$@"' - "${further[@]}"
  rm -f "$root.new"/var/cache/apt/archives/*.deb
  : >"$root.new/etc/machine-id" # each machine creates its own
  mv "$root.new" "$root"
}

install -d -m 700 "$cache"
exec 9<"$cache"
flock 9
[ -d "$root" ] || create >&2
printf '%s\n' "$root"
