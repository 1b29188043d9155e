#!/bin/bash
# Holds a lock. Each number passes through a file in /tmp, a new process and a pipe.
exec 7>lock
flock 7
last=$(mktemp)
echo 0 >"$last"
until [ -e end ]; do
  read -r n <"$last"
  expr "$n" + 1 | tee "$last"
  sleep 0.2
done | cat >>numbers
flock -n lock echo the lock is gone
rm "$last"
exit 7
