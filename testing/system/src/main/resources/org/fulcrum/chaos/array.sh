#!/bin/bash
# A task of an array. Creates, appends to and deletes files in a scratch directory, and checks them at each step.
# Leaves the directory, and describes it in the files `scratch` and `scratch-content`.
readonly kept_parts=5

fail() {
  echo "step $n: $*"
  exit 1
}

check() {
  local log part text lines parts=("$scratch"/parts/*)
  for log in open closed; do
    mapfile -t lines <"$scratch/$log"
    [ "${#lines[@]} ${lines[*]: -1}" = "$n $n" ] || fail "the $log log has ${#lines[@]} lines"
  done
  [ "${#parts[@]}" -eq $((n < kept_parts ? n : kept_parts)) ] || fail "the parts are ${parts[*]}"
  for part in "${parts[@]}"; do
    read -r text <"$part"
    [ "$text" = "$FULCRUM_JOB ${part##*/}" ] && [ "${part##*/}" -gt $((n - kept_parts)) ] || fail "$part has '$text'"
  done
}

scratch=$(mktemp -d)
mkdir "$scratch/parts"
echo "$FULCRUM_JOB" >"$scratch/unchanged"
exec 5>"$scratch/open"
n=0
until [ -e end ]; do
  n=$((n + 1))
  echo "$n" >&5
  echo "$n" >>"$scratch/closed"
  echo "$FULCRUM_JOB $n" >"$scratch/parts/$n"
  [ "$n" -le "$kept_parts" ] || rm "$scratch/parts/$((n - kept_parts))"
  echo "$n" >>numbers
  sleep 0.3
  check
done
seq "$n" | cmp - "$scratch/open"
seq "$n" | cmp - "$scratch/closed"
cmp id "$scratch/unchanged"
echo "$scratch" >scratch
(cd "$scratch" && grep -r '' . | sort) >scratch-content
exit 7
