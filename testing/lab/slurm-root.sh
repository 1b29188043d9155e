#!/usr/bin/env bash
# Prints the directory with Slurm, munge and MariaDB from Debian's packages, and creates it if it does not exist. The
# packages are only unpacked, because their installation would start daemons on this machine.
#
#   slurm-root.sh           the release that this machine's system has
#   slurm-root.sh RELEASE   22.05, 24.11 or 26.05, with all libraries of the Debian release that has it
set -euo pipefail

readonly cache=/var/cache/fulcrum-slurm release=${1:-}
readonly packages=(slurmctld slurmd slurmdbd slurm-client slurm-wlm-basic-plugins slurm-wlm-mysql-plugin munge
  liblua5.1-0 mariadb-server-core)

fail() { echo "$*" >&2 && exit 1; }

case $release in
  '') suite= ;;
  22.05) suite=bookworm ;;
  24.11) suite=trixie ;;
  26.05) suite=forky ;;
  *) fail "Debian has no Slurm $release; choose 22.05, 24.11 or 26.05" ;;
esac

# Lets apt see another Debian release, of which nothing is installed. The mirror is that of this machine.
use_suite() {
  local mirror
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Component: main' | grep -E '/debian/?$' | sed -n 1p) ||
    fail "apt has no source for Debian, which --slurm=$release requires"
  mkdir -p apt/lists/partial
  printf "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror//%/%%} %s main\n" "$suite" bookworm | uniq >apt/sources.list
  # With version 3.4.10 of MariaDB's client library, each query of slurmdbd fails with "maximum allowed number of columns".
  printf 'Package: libmariadb3\nPin: release n=bookworm\nPin-Priority: 990\n' >apt/preferences
  apt+=(-o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::Lists=$PWD/apt/lists" -o Dir::State::Status=/dev/null -o "Dir::Etc::Preferences=$PWD/apt/preferences")
  "${apt[@]}" --error-on=any update
}

# The programs and plugins find their libraries without LD_LIBRARY_PATH, which would also apply to the jobs.
relocate() {
  local libraries=$root/usr/lib/x86_64-linux-gnu file
  local -a loader=()
  [ -z "$suite" ] || loader=(--set-interpreter "$root/$(find . -type f -name ld-linux-x86-64.so.2 -printf %P)")
  for file in $(realpath -e bin/*) usr/lib/x86_64-linux-gnu/slurm-wlm/*.so; do
    [[ ! -L $file && $(head -c 4 "$file" | tail -c 3) == ELF ]] || continue
    patchelf --force-rpath --set-rpath "$libraries/slurm-wlm:$libraries:$root/lib/x86_64-linux-gnu" "$file"
    [[ $file == usr/lib/* || ${#loader[@]} -eq 0 ]] || patchelf "${loader[@]}" "$file"
  done
}

create() {
  local file name
  local -a apt=(apt-get -qq -y -o APT::Sandbox::User=root -o "Dir::Cache=$root.new/apt" -o Debug::NoLocking=true)
  rm -rf "$root.new"
  mkdir -p "$root.new"/{apt/archives/partial,programs}
  cd "$root.new"
  [ -z "$suite" ] || use_suite
  "${apt[@]}" install --download-only --reinstall --no-install-recommends "${packages[@]}" >/dev/null
  for file in apt/archives/*.deb; do dpkg-deb --extract "$file" .; done
  for file in apt/archives/{slurm,munge_,mariadb-server-core_}*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -t
  done | grep -E '^\./usr/s?bin/.' | while read -r file; do
    # Under its long name slurmstepd-wlm, the daemon cannot lock its control groups.
    name=${file##*/}
    [ -L "$file" ] || ln -sf "../${file#./}" "programs/${name%-wlm}"
  done
  rm -rf apt bin usr/share/{doc,man,locale}
  mv programs bin
  relocate
  mv "$root.new" "$root"
}

# A change to the packages or to the steps gives a new directory.
root=$cache/${suite:-root}-$(cksum <<<"${packages[*]} $(declare -f use_suite create relocate)" | cut -d ' ' -f 1)
readonly root

umask 022
mkdir -p "$cache"
exec 9>"$root.lock"
flock 9
[ -d "$root" ] || create >&2
printf '%s\n' "$root"
