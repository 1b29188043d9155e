#!/usr/bin/env bash
# Prints the directory with a built copy of an earlier commit, and builds it if it does not exist:
# old-release.sh COMMIT JAVA-HOME [MODULE]
# The build contains the Maven module, by default the runtime, and the modules that it needs.
set -euo pipefail

repository=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..
readonly repository module=${3:-runtime} cache=/var/cache/fulcrum-lab
readonly max_copies=5 # the copies that were used last stay in the cache

commit=$(git -C "$repository" rev-parse --quiet --verify "$1^{commit}") ||
  { echo "this clone lacks $1; run git fetch --unshallow" >&2; exit 1; }
readonly commit copy=$cache/release-$commit

mkdir -p "$copy"
exec 9<"$copy"
flock 9
if [ ! -e "$copy/built-$module" ]; then
  git -C "$repository" archive "$commit" | tar -x -C "$copy"
  (cd "$copy" && JAVA_HOME=$2 mvn -B -q -pl "$module" -am -Dmaven.test.skip=true package >&2 9<&-)
  touch "$copy/built-$module"
fi
touch "$copy"
find "$cache" -maxdepth 1 -name 'release-*' -printf '%T@ %p\n' | sort -rn | tail -n "+$((max_copies + 1))" |
  cut -d ' ' -f 2 | xargs -r rm -rf
printf '%s\n' "$copy"
