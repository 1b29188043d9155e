#!/usr/bin/env bash
# Prints the version and the commit of this checkout as Java properties. The build stores them in the runtime's jar.
#
# A version such as 0.2.0+20261225.102204.1 rises from commit to commit. It has the time of the commit, because a
# shallow clone cannot count all commits. The last number counts the commits of that second: a rebase creates several.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

number=$(sed -n 's|^    <version>\([0-9.]*\).*|\1|p' pom.xml)
# With GIT_DIR, git ignores repositories in parent directories, and root can build the clone of another user.
export GIT_DIR=.git
if commit=$(git rev-parse --short=12 HEAD 2>/dev/null); then
  seconds=$(git log -1 --no-show-signature --format=%ct)
  count=$(git rev-list --count --max-age="$seconds" HEAD)
else
  # In an archive from git, all files have the time of the commit.
  commit=unknown seconds=$(stat -c %Y pom.xml) count=0
fi
printf 'version=%s+%s.%s\ncommit=%s\n' "$number" "$(date -u -d "@$seconds" +%Y%m%d.%H%M%S)" "$count" "$commit"
