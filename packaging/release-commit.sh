#!/usr/bin/env bash
# Prints the commit of a release, from the table in docs/compatibility.md: release-commit.sh NUMBER
# Ends with status 1 if the table has no commit for this number.
set -euo pipefail

table=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../docs/compatibility.md
[ $# -eq 1 ] || { echo 'usage: release-commit.sh NUMBER' >&2; exit 2; }

while read -r number commit; do
  if [ "$number" = "$1" ]; then
    printf '%s\n' "$commit"
    exit 0
  fi
done < <(sed -n 's/^| \([0-9]\+\.[0-9]\+\) | `\([0-9a-f]\+\)` |.*/\1 \2/p' "$table")
echo "docs/compatibility.md lists no commit for release $1" >&2
exit 1
