# shellcheck shell=bash
# A part of lab.sh: ends a lab, and removes everything that it has created.

# Ends the lab when a process has ended. A process that was killed with SIGKILL could not do this itself.
end_lab_with() { # PID
  echo "$1" >"$state/owner"
  # shellcheck disable=SC2016
  setsid sh -c 'tail --pid="$0" --follow /dev/null; exec "$@"' "$1" "$here/lab.sh" --name "$lab" down \
    </dev/null >/dev/null 2>&1 9>&- &
  remember "$state/guard" $!
  disown
}

# Ends the guard, which waits for the owner of the lab. The guard can be the current process.
end_guard() {
  local guard
  guard=$(recall "$state/guard") || return 0
  [ "$guard" = $$ ] || kill -- "-$guard" 2>/dev/null || true
}

# Prints the processes of this lab. They have the mark in their environment. Processes in the caller's network are
# excluded, because a shell there can have the mark by accident.
marked() {
  local own file pid
  own=$(readlink /proc/self/ns/net)
  { grep -lzxF "FULCRUM_LAB_MARK=$state" /proc/[0-9]*/environ 2>/dev/null || true; } | while read -r file; do
    pid=${file#/proc/}
    pid=${pid%/environ}
    if [ "$(readlink "/proc/$pid/ns/net" 2>/dev/null || echo "$own")" != "$own" ]; then echo "$pid"; fi
  done
}

saved_processes() {
  local file
  for file in "$state"/*/init "$state"/*/unshare "$state"/bridge "$state"/desk; do
    recall "$file" || true
  done
}

all_have_ended() {
  local pids
  pids=$( (saved_processes; marked) | sort -u)
  [ -n "$pids" ] || return 0
  # shellcheck disable=SC2086
  kill -9 $pids 2>/dev/null || true
  if [ $((SECONDS - ending_shown)) -ge 5 ]; then
    ending_shown=$SECONDS
    say "waiting for $(wc -w <<<"$pids") processes to end"
  fi
  return 1
}

# Ends the lab and removes everything that is left of it, also after a crash. When the first process of a node dies, all
# processes of the node die. With the last process, the namespaces disappear, and with them the mounts and the network
# interfaces.
sweep() {
  end_guard
  end_power_switch
  thaw_slurm_groups
  ending_shown=$SECONDS
  until_deadline "$end_seconds" all_have_ended ||
    die 1 "these processes do not end: $( (saved_processes; marked) | xargs)"
  remove_groups
  remove_swap
  one_lab_at_a_time remove_state_directory
}
