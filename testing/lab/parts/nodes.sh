# shellcheck shell=bash
# A part of lab.sh: the configuration and the namespaces of each node.

node_names() {
  sed -n '1,$p' "$state/nodes" 2>/dev/null || true
}

is_large() { [ "$(node_names | wc -l)" -gt "$small_lab_nodes" ]; }

init_of() { # NODE
  recall "$state/$1/init"
}

# Creates one key per site. The public part of each key is in the same directory, where the other sites find it.
make_keys() {
  local site
  for site in $(cut -d ' ' -f 2 "$state/sites" | uniq | grep . || echo "$lab"); do
    "$state/bin/fulcrum" key new --key "$state/keys/$site.key" >>"$state/lab.log" 9>&-
    if [ "${#sites[@]}" -gt 0 ]; then
      "$state/bin/fulcrum" key export --key "$state/keys/$site.key" >"$state/keys/$site.pem" 9>&-
    fi
  done
}

write_properties() { # NODE NUMBER
  [ ! -d "$state/keys" ] || cp -p "$state/keys/$(site_of "$1").key" "$state/$1/cluster.key"
  install -d -m 1777 "$state/checkpoints/$(site_of "$1")"
  cat >"$state/$1/node.properties" <<TEXT
node.name=$1
bind.address=$(address "$2")
cluster.name=$(site_of "$1")
cluster.port=7800
stream.port=7801
seeds=$(seeds "$(site_of "$1")" 7800)
run.directory=/run/fulcrum
run.accept=all
cluster.key=$state/$1/cluster.key
tls.sites=$state/keys
state.directory=$state/$1/state
checkpoint.directory=$state/checkpoints/$(site_of "$1")
checkpoint.lease=10
reboot.command=$state/bin/lab-reboot
automation=$automation
warm.up=${FULCRUM_LAB_WARM_UP:-yes}
TEXT
  # A virtual machine does not reach the power switch.
  is_machine "$1" || echo "fence.command=$state/bin/lab-fence \"\$1\"" >>"$state/$1/node.properties"
  if [ "${#sites[@]}" -gt 0 ]; then write_site "$(site_of "$1")" >>"$state/$1/node.properties"; fi
  printf '%s\n' "${FULCRUM_LAB_CONFIG:-}" >>"$state/$1/node.properties"
  printf '%s\n' "${configs[@]}" | sed -n "s/^$1: *//p" >>"$state/$1/node.properties"
  # The nodes of a large lab are so busy that they would measure each other.
  if is_large && ! grep -q '^speed=' "$state/$1/node.properties"; then echo speed=1 >>"$state/$1/node.properties"; fi
}

site_of() { # NODE
  if [ -s "$state/sites" ]; then sed -n "s/^$1 //p" "$state/sites"; else printf '%s\n' "$lab"; fi
}

# Prints the addresses of the nodes of a site. In a small lab, each node can ask all others when it joins, so that nodes
# can start in any order.
seeds() { # SITE PORT [MOST]
  local number=0 node list= left=${3:-$small_lab_nodes}
  for node in $(node_names); do
    number=$((number + 1))
    if [ "$left" -gt 0 ] && [ "$(site_of "$node")" = "$1" ]; then
      list+=${list:+,}$(address "$number")[$2]
      left=$((left - 1))
    fi
  done
  printf '%s\n' "$list"
}

# Prints the settings of a site. Each site has two candidates for its gateway. Each site accepts guests from all other
# sites, and prefers those that were named first.
write_site() { # SITE
  local site gateways= partners=
  for site in "${sites[@]%%:*}"; do
    gateways+=${gateways:+,}$(seeds "$site" 7802 2)
    if [ "$site" != "$1" ]; then partners+=${partners:+, }$site; fi
  done
  printf 'site.gateways=%s\nsite.partners=%s\n' "$gateways" "$partners"
}

name_nodes() { # COUNT
  local number=0 site k
  for number in $(seq "$1"); do echo "n$number"; done >"$state/nodes"
  number=0
  for site in "${sites[@]}"; do
    for k in $(seq "${site#*:}"); do
      number=$((number + 1))
      echo "n$number ${site%%:*}"
    done
  done >"$state/sites"
}

write_hosts() {
  local number=0 node
  {
    printf '127.0.0.1 localhost\n::1 localhost\n'
    for node in $(node_names); do
      number=$((number + 1))
      printf '%s %s\n' "$(address "$number")" "$node"
    done
    printf '%s desk\n' "$(address "$console_host")"
  } >"$state/hosts"
}

is_machine() { [ -e "$state/$1/machine.log" ]; } # NODE

# The file `start` is no pipe here, because a pipe would not reach into the virtual machine. So the runtime starts as
# soon as the machine's kernel is running.
make_machine() { # NODE NUMBER
  local node=$1 bridge machine files
  mkdir "$state/$node"
  touch "$state/$node/machine.log"
  cp "$here/members.py" "$state/$node" # the machine has its own /tmp, which may hide the repository
  echo start >"$state/$node/start"
  write_properties "$node" "$2"
  bridge=$(recall "$state/bridge")
  read -r machine files < <(FULCRUM_LAB_MARK=$state in_net "$bridge" "$here/vm.sh" start "$state/$node" "$node" 9>&-)
  remember "$state/$node/unshare" "$files"
  remember "$state/$node/init" "$machine"
  until_deadline "$namespace_seconds" in_net "$bridge" ip link set "to-$node" master br0 up 2>/dev/null ||
    die 1 "the virtual machine $node did not start: $(tail -n 3 "$state/$node/machine.log")"
}

# True if the nodes are Debian systems without Fulcrum (debian-node.sh).
is_debian() { [ -e "$state/debian-root" ]; }

starts_runtimes() { [ -z "${FULCRUM_LAB_NODE_COMMAND:-}" ] && ! is_debian; }

# Moves a process into the cgroup v2 that belongs to a node's systemd, or into a group below it.
enter_systemd_group() { # NODE PID [SUBGROUP]
  local group
  group=$(groups_of "$1" | tail -n 1)/${3:-}
  mkdir -p "$group"
  [ -e "$group/cgroup.controllers" ] || die 78 '--debian requires cgroup v2; mount it at /sys/fs/cgroup/unified'
  echo "$2" >"$group/cgroup.procs"
}

has_booted() { # NODE
  grep -qsx systemd "/proc/$(init_of "$1")/comm" &&
    [[ $(enter "$1" systemctl is-system-running --wait 2>&1) =~ ^(running|degraded)$ ]]
}

await_booted() {
  local node
  for node in $(node_names); do
    until_deadline "$namespace_seconds" has_booted "$node" || die 1 "$node did not boot: $(tail -n 3 "$state/lab.log")"
  done
}

make_node() { # NODE NUMBER
  local node=$1 number=$2
  if [[ " ${machines[*]} " == *" $node "* ]]; then
    make_machine "$node" "$number"
    return
  fi
  mkdir "$state/$node"
  mkfifo "$state/$node/start"
  if is_large && [ "$number" -le 4 ]; then touch "$state/$node/favoured"; fi
  write_properties "$node" "$number"
  boot_node "$node" "$number"
}

boot_node() { # NODE NUMBER
  local node=$1 number=$2 unshare_pid
  local -a wrapper=()
  if has_cgroup_namespaces; then
    make_slurm_groups "$node"
    wrapper=("$here/cgroup-namespace.sh" "$(slurm_groups_of "$node")")
  fi
  # Because of --kill-child, the node ends when its unshare process ends.
  detach --fork --kill-child --mount-proc --pid --uts --ipc --mount --net \
    --time --monotonic $((number * clock_step_seconds)) --boottime $((number * clock_step_seconds)) \
    -- "${wrapper[@]}" "$here/node-init.sh" "$state/$node" "$node"
  unshare_pid=$!
  remember "$state/$node/unshare" "$unshare_pid"
  until_deadline "$namespace_seconds" test -e "$state/$node/ready" ||
    die 1 "node $node did not start: $(tail -n 3 "$state/lab.log" 2>/dev/null)"
  remember "$state/$node/init" "$(child_of "$unshare_pid")"
  stat -L -c %i "/proc/$(init_of "$node")/ns/pid" >"$state/$node/pid-namespace"
  if has_limits; then enter_groups "$node" "$(init_of "$node")"; fi
  if is_debian; then enter_systemd_group "$node" "$(init_of "$node")"; fi
  connect_to_bridge "$(init_of "$node")" "$node" "$number"
}

child_of() { # PID
  tr -d ' ' <"/proc/$1/task/$1/children"
}
