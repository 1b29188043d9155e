#!/usr/bin/env bash
# Builds the components for the Open MPI of this system: build.sh DIRECTORY
# If that fails, prints a warning and succeeds, because only the migration of single ranks needs these components.
set -euo pipefail

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
version=$(mpicc --showme:version 2>&1 | sed -n 's/.*Open MPI \([0-9][0-9.]*\).*/\1/p') || true
readonly here version output=$1

warn() { # CAUSE
  echo "fulcrum: warning: $1, so 'fulcrum mpirun' will not work with Open MPI. Whole MPI jobs can still migrate."
}

build() { # SUBDIRECTORY CMD…
  local messages
  messages=$("${@:2}" 2>&1) && return
  printf '%s\n' "$messages"
  rm -rf "${output:?}/$1"
  warn "the components for Open MPI $version do not build ($(grep -m 1 -i 'error' <<<"$messages" || tail -n 1 <<<"$messages"))"
}

case $version in
  4.1.*) build openmpi make -s -j2 -C "$here" "OUT=$output" ;;
  5.0.*) build openmpi5 "$here/../../packaging/openmpi5.sh" "$output" ;;
  '') warn 'mpicc is missing or belongs to another MPI' ;;
  *) warn "Fulcrum has components for Open MPI 4.1 and 5.0, but this system has $version" ;;
esac
