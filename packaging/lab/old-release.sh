#!/usr/bin/env bash
# Prints the directory with a built copy of an earlier commit, and builds it if it does not exist:
# old-release.sh COMMIT JAVA-HOME
set -euo pipefail

repository=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..
readonly repository commit=$1 copy=/var/cache/fulcrum-lab/release-$1

if [ ! -e "$copy/built" ]; then
  git -C "$repository" cat-file -e "$commit" || { echo "this clone lacks $commit; run git fetch --unshallow" >&2; exit 1; }
  mkdir -p "$copy"
  git -C "$repository" archive "$commit" | tar -x -C "$copy"
  (cd "$copy" && JAVA_HOME=$2 mvn -B -q -pl runtime -am -Dmaven.test.skip=true package >&2)
  touch "$copy/built"
fi
printf '%s\n' "$copy"
