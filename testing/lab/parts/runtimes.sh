# shellcheck shell=bash
# A part of lab.sh: starts the runtimes, and waits until they see each other.

start_runtime() { # NODE
  timeout "$namespace_seconds" sh -c 'echo start >"$0"' "$state/$1/start"
}

# True if the start of a runtime is over, or if the lab cannot watch it.
has_started() { # NODE
  ! starts_runtimes || is_machine "$1" || [ -e "$state/$1/runtime.exit" ] || grep -qs ' is up: ' "$state/$1/runtime.log"
}

# The first node of each site starts before the others. Nodes that start together wait up to 6 s for a coordinator.
start_runtimes() {
  local node site previous_site=
  local -a first=() others=()
  for node in $(node_names); do
    site=$(site_of "$node")
    if [ "$site" = "$previous_site" ]; then others+=("$node"); else first+=("$node"); fi
    previous_site=$site
  done
  for node in "${first[@]}"; do start_runtime "$node"; done
  for node in "${first[@]}"; do
    until_deadline "$namespace_seconds" has_started "$node" || true # await_joined reports the cause
  done
  local -a starting=()
  for node in "${others[@]}"; do
    start_runtime "$node"
    starting+=("$node")
    # Many starts at once would take the processors from the running nodes, which would then lose each other.
    if is_large && [ "${#starting[@]}" -ge "$(nproc)" ]; then
      until_deadline "$namespace_seconds" has_started "${starting[0]}" || true
      starting=("${starting[@]:1}")
      [ $((${node#n} % 10)) -ne 0 ] || say "starting $node … $SECONDS s"
    fi
  done
}

runtime_exit() { # NODE; prints the exit status of its runtime, if the runtime has ended
  cat "$state/$1/runtime.exit" 2>/dev/null
}

check_alive() {
  local node
  for node in $(node_names); do
    if runtime_exit "$node" >/dev/null; then
      tail -n 20 "$state/$node/runtime.log" >&2 || true
      die 1 "the runtime of $node ended with status $(runtime_exit "$node"); its log is above"
    fi
  done
}

# Prints the names of the nodes from which a node has no data yet. Prints all names while the node does not answer.
unseen_by() { # NODE
  comm -23 <(node_names | sort) <(seen_by "$1" 2>/dev/null | sort)
}

seen_by() { # NODE
  local socket
  if is_machine "$1"; then
    # Beside other work, the start of a command in an emulated machine can take more than 20 s.
    timeout 120 "$0" --name "$lab" exec "$1" -- "$state/$1/members.py" /run/fulcrum/fulcrum.sock
  else
    socket=/proc/$(init_of "$1")/root/run/fulcrum/fulcrum.sock
    [ ! -S "$socket" ] || timeout $((10 * slowdown)) "$here/members.py" "$socket"
  fi
}

# Prints a text that changes while a node makes progress. It contains the length of its log and, until the node is up,
# the processor time of its runtime. Later, a node also uses processor time while it waits without progress.
progress_of() { # NODE
  local log=$state/$1/runtime.log
  stat -c %s "$log" 2>/dev/null || true
  if grep -q ' is up: ' "$log" 2>/dev/null; then return; fi
  if is_machine "$1"; then
    cut -d ' ' -f 14 "/proc/$(init_of "$1")/stat" || true
  else
    { cat "/proc/$(init_of "$1")/root/proc"/[0-9]*/stat 2>/dev/null || true; } |
      awk '/\(java\)/ { ticks += $14 + $15 } END { print ticks }'
  fi
}

await_joined() {
  local node member started=$SECONDS shown=0 unseen progress former= moved=$SECONDS
  for node in $(node_names | sed -n "1,${small_lab_nodes}p; \$p" | uniq); do # an answer needs lists from all nodes
    while unseen=$(unseen_by "$node" | xargs) && [ -n "$unseen" ]; do
      check_alive
      progress=$node:$unseen:$(for member in $node $unseen; do progress_of "$member"; done)
      if [ "$progress" != "$former" ]; then
        former=$progress
        moved=$SECONDS
      fi
      if [ $((SECONDS - moved)) -ge "$stall_seconds" ] || [ $((SECONDS - started)) -ge "$join_seconds" ]; then
        die 1 "$node has not joined after $((SECONDS - started)) s: it has no data from $unseen"
      fi
      if [ $((SECONDS - started - shown)) -ge 2 ]; then
        shown=$((SECONDS - started))
        say "waiting until $node has data from $unseen … $shown s"
      fi
      sleep 0.25 # each check takes processor time from the starting runtimes
    done
  done
}
