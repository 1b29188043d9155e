#!/usr/bin/env bash
# Builds the components for Open MPI 5 into DIRECTORY/openmpi5: openmpi5.sh [DIRECTORY]
# Without an argument, they go to the other programs of this checkout. The headers come from Debian 13, through the
# mirror of this machine. They are kept in a cache, and nothing is installed.
set -euo pipefail

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
output=$(realpath -m "${1:-$here/../native-btl/target/native}")
readonly here output release=trixie
readonly root=${XDG_CACHE_HOME:-$HOME/.cache}/fulcrum/openmpi5-$release

download() {
  local work=$root.new mirror package
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Component: main' | grep -E '/debian/?$' | sed -n 1p) ||
    { echo 'the headers of Open MPI 5 require a Debian mirror in /etc/apt; FULCRUM_OPENMPI5=no makes packages without them'; exit 1; }
  rm -rf "$work"
  mkdir -p "$work"/apt/lists/partial
  printf '%s [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] %s %s main\n' \
    deb "$mirror" "$release" deb-src "$mirror" "$release" >"$work/apt/sources.list"
  local -a apt=(apt-get -qq -o "Dir::State::Lists=$work/apt/lists" -o "Dir::Cache=$work/apt" -o Dir::State::Status=/dev/null
    -o "Dir::Etc::SourceList=$work/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
  cd "$work/apt"
  "${apt[@]}" update --error-on=any
  "${apt[@]}" download libopenmpi-dev libopenmpi40 libpmix-dev libpmix2t64
  for package in *.deb; do dpkg-deb --extract "$package" "$work"; done
  # The binary package lacks the headers for threads.
  "${apt[@]}" source --download-only --tar-only openmpi
  tar -xf openmpi_*.orig.tar.* -C "$work/usr/lib/x86_64-linux-gnu/openmpi/include/openmpi" --strip-components=1 \
    --wildcards '*/opal/mca/threads/pthreads/*.h'
  cd /
  rm -rf "$work/apt"
  mv "$work" "$root"
}

mkdir -p "${root%/*}"
exec 9<"${root%/*}"
flock 9
[ -d "$root" ] || download >&2
make -s -j2 -C "$here/../native-btl/openmpi" "OUT=$output" "OPENMPI5=$root/usr/lib/x86_64-linux-gnu"
