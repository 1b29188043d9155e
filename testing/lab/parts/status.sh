# shellcheck shell=bash
# A part of lab.sh: reports the state of a lab.

is_up() {
  [ -e "$state/up" ] && recall "$state/bridge" >/dev/null
}

runtime_state() { # NODE
  local status
  if is_off "$1"; then
    echo off
  elif status=$(runtime_exit "$1"); then
    printf 'ended with %s\n' "$status"
  elif ! init_of "$1" >/dev/null; then
    echo 'node is gone'
  else
    echo running
  fi
}

status() {
  local node number=0
  if [ "${1:-}" = --json ]; then
    status_json
    return
  fi
  [ $# -eq 0 ] || usage 2
  is_up || { echo "lab '$lab' is not running"; return 1; }
  for node in $(node_names); do
    number=$((number + 1))
    printf '%-4s %-12s init %-8s runtime %s, log %s\n' "$node" "$(address "$number")" "$(init_of "$node" || echo -)" \
      "$(runtime_state "$node")" "$state/$node/runtime.log"
  done
}

status_json() {
  local node number=0 up=false comma=
  if is_up; then up=true; fi
  printf '{"lab":"%s","up":%s,"nodes":[' "$lab" "$up"
  for node in $(node_names); do
    number=$((number + 1))
    printf '%s\n{"name":"%s","address":"%s","initPid":%s,"runtime":"%s","log":"%s"}' "$comma" "$node" \
      "$(address "$number")" "$(init_of "$node" || echo null)" "$(runtime_state "$node")" "$state/$node/runtime.log"
    comma=,
  done
  printf ']}\n'
}

console_arguments() {
  printf '%s\n' --cluster "$(site_of n1)" --bind "$(address "$console_host")" --seeds "$(seeds "$(site_of n1)" 7800)" \
    --key "$state/n1/cluster.key"
}
