# shellcheck shell=bash
# A part of lab.sh: switches a node off and on.

is_off() { [ -e "$state/$1/off" ]; } # NODE

require_switchable() { # NODE
  [ $# -eq 1 ] || usage 2
  is_up && node_names | grep -qxF -- "$1" || die 69 "no node '$1' in lab '$lab'"
  if is_machine "$1" || is_debian; then die 2 'nodes of --vm and --debian cannot be switched off and on'; fi
}

has_no_init() { ! init_of "$1" >/dev/null; } # NODE

# Cuts the power of a node. The link goes first, so that the other nodes see no connection end.
switch_off() { # NODE
  local node=${1:-} init
  require_switchable "$@"
  if init=$(init_of "$node"); then
    in_net "$(recall "$state/bridge")" ip link set "to-$node" down || true
    kill -9 "$init"
    until_deadline "$end_seconds" has_no_init "$node" || die 1 "the processes of $node do not end"
  fi
  in_net "$(recall "$state/bridge")" ip link delete "to-$node" 2>/dev/null || true
  remove_groups_of "$node"
  touch "$state/$node/off"
  say "$node is off"
}

# Reads the whole list first. In a pipe, grep would end at its match, and the writer would then fail.
sees() { grep -qxF "$2" <<<"$(seen_by "$1" 2>/dev/null)"; } # NODE OTHER

# True if a node has data from all running nodes of its site, and these have data from the node. Other sites may never
# receive data from the node: gateways report only open nodes, and only to attached sites. In a large lab, such a question
# makes a node connect to all others, so a view with another member is enough.
has_rejoined() { # NODE
  local other seen
  if runtime_exit "$1" >/dev/null; then die 1 "the runtime of $1 has ended; see $state/$1/runtime.log"; fi
  has_started "$1" || return 1
  if is_large; then
    grep -q ' sees [0-9]* members: .*,' "$state/$1/runtime.log"
    return
  fi
  seen=$(seen_by "$1" 2>/dev/null) || return 1
  for other in $(node_names); do
    [ "$(runtime_state "$other")" = running ] && [ "$(site_of "$other")" = "$(site_of "$1")" ] || continue
    grep -qxF "$other" <<<"$seen" && sees "$other" "$1" || return 1
  done
}

switch_on() { # NODE [--no-wait]
  local node=${1:-}
  if [ "${2:-}" = --no-wait ]; then set -- "$node"; fi
  require_switchable "$@"
  is_off "$node" || die 1 "$node is not off; run ./fulcrum lab off $node first"
  cat "$state/$node/runtime.log" >>"$state/$node/runtime.earlier.log"
  : >"$state/$node/runtime.log"
  rm -f "$state/$node"/{ready,runtime.exit}
  mv "$state/$node/off" "$state/$node/booting"
  if is_large; then touch "$state/$node/favoured"; fi
  boot_node "$node" "${node#n}"
  start_runtime "$node"
}

# Exchanges the lock of the lab for that of the node. So other nodes can be switched while this one joins.
complete_boot() { # NODE [--no-wait]
  local node=$1
  exec 8>"$state/$node/boot.lock"
  flock 8
  exec 9>&8 8>&-
  if starts_runtimes && [ -z "${2:-}" ]; then
    until_deadline "$rejoin_seconds" has_rejoined "$node" || die 1 "$node has not joined after $rejoin_seconds s"
  fi
  rm "$state/$node/booting"
  if has_slurm; then await_slurm "$node"; fi
  if has_limits; then
    IFS=: read -r cpus memory <"$state/limits"
    limit "$node"
  fi
  say "$node is on"
}

await_boot() { [ ! -e "$state/${1:-}/boot.lock" ] || flock "$state/$1/boot.lock" true; } # NODE

# Slurm's controller saves its state first. After a crash, it would start jobs again that have ended in its last seconds.
shut_down() { # NODE
  # shellcheck disable=SC2016
  "$here/lab.sh" --name "$lab" exec "$1" sh -c \
    'pid=$(cat /tmp/slurmctld.pid) && kill "$pid" && while kill -0 "$pid"; do sleep 0.1; done' 2>/dev/null 9>&- || true
  switch_off "$1"
}

# Creates lab-reboot, with which root on a node cuts that node's power and boots it. Like a real reboot,
# lab-shutdown stops the runtime first. lab-fence cuts the power of another node, unless that has just happened.
start_power_switch() {
  mkfifo -m 600 "$state/reboots"
  cat >"$state/bin/lab-reboot" <<TEXT
#!/bin/sh
hostname >"$state/reboots"
TEXT
  cat >"$state/bin/lab-shutdown" <<TEXT
#!/bin/sh
pid=\$(cat "$state/\$(hostname)/runtime.pid")
kill "\$pid" && while kill -0 "\$pid" 2>/dev/null; do sleep 0.1; done
exec "$state/bin/lab-reboot"
TEXT
  cat >"$state/bin/lab-fence" <<TEXT
#!/bin/sh
cd "$state/\$1" || exit
[ ! -e machine.log ] || { echo "\$1 is a virtual machine"; exit 2; }
[ -e off ] || [ -e booting ] || echo "\$1 off" >"$state/reboots"
until [ -e off ] || [ -e booting ]; do sleep 0.1; done
TEXT
  chmod +x "$state/bin"/lab-{reboot,shutdown,fence}
  setsid "$here/lab.sh" --name "$lab" serve-reboots </dev/null >>"$state/lab.log" 2>&1 9>&- &
  remember "$state/power-switch" $!
  disown
}

end_power_switch() {
  local switch
  switch=$(recall "$state/power-switch") || return 0
  kill -9 -- "-$switch" 2>/dev/null || true
}

# The file reboot-seconds, if it exists, has the time for which a node stays off.
serve_reboots() {
  local node order
  exec 8<>"$state/reboots"
  while read -r node order <&8; do
    if [ "$order" = off ]; then
      "$here/lab.sh" --name "$lab" off "$node" 8>&- &
      continue
    fi
    { "$here/lab.sh" --name "$lab" shut-down "$node" && sleep "$(cat "$state/reboot-seconds" 2>/dev/null || echo 0)" &&
      "$here/lab.sh" --name "$lab" on "$node"; } 8>&- &
  done
}
