#!/usr/bin/env bash
# A virtual cluster on one machine. Each node has its own network, host name, mounts (/tmp, /dev/shm, /run/fulcrum),
# process numbers and clock. The nodes can reach each other only through their network addresses.
#
#   lab.sh [--name LAB] up [--nodes N | --site SITE:N…] [--vm NODE]… [--debian] [--cpus F] [--memory MIB] [--swap MIB] [--automation LEVEL] [--config 'NODE: KEY=VALUE']… [--while PID] | exec NODE [--] CMD… | desk [--] CMD… | status [--json] | down
#
# The namespaces exist as long as the processes that hold them. Nothing is mounted or linked outside of these
# namespaces. When these holders are dead, only the control groups of nodes and guests, the file of --swap and the
# state directory are left. The holders are recorded in the state directory as soon as they exist, and each of them has
# FULCRUM_LAB_MARK in its environment. So `down` also finds the holders of a lab that crashed while it was starting.
#
# The state directory contains programs, so it is not below /run, which Debian and Ubuntu mount with noexec.
set -euo pipefail

# The code here and the code for `exec` start few subshells and programs, because tests enter nodes hundreds of times.
here=$(readlink -f "${BASH_SOURCE[0]}")
here=${here%/*}
repository=${here%/*/*}
readonly here repository
readonly labs=/var/lib/fulcrum-lab
readonly logs=/var/log/fulcrum-lab # logs of labs that did not start
readonly max_nodes=64
readonly console_host=250        # last number of the address of consoles
readonly namespace_seconds=60    # timeout for a node's namespaces and mounts
readonly stall_seconds=60        # after this time without progress, a node does not join any more
readonly join_seconds=900        # timeout until all runtimes see each other, even with progress
readonly end_seconds=120         # timeout for killed processes to end; the kernel first frees their memory
readonly clock_step_seconds=1000 # the clock of node N is N steps ahead, which reveals a clock copied by a move

lab=${FULCRUM_LAB:-lab}
automation=manual # a lab moves programs automatically only on request
sites=()   # SITE:N per site; without sites, one cluster with the name of the lab
configs=() # NODE: KEY=VALUE, additional configuration of one node
machines=() # nodes that are virtual machines with their own kernel and processor (vm.sh)

# Messages can fail, if the terminal was closed or if nobody reads the pipe. This must not end the command.
say() { printf 'lab: %s\n' "$*" >&2 || true; }

die() { # STATUS TEXT…
  local status=$1
  shift
  say "$@"
  exit "$status"
}

usage() { # STATUS
  sed -n '5,5s/^# *//p' "${BASH_SOURCE[0]}"
  exit "$1"
}

# --- holders: the processes that keep the namespaces ------------------------------------------------------------------

start_time() { # PID; prints nothing if the process is gone or a zombie
  local line=
  local -a fields
  read -r -d '' line 2>/dev/null <"/proc/$1/stat" || [ -n "$line" ] || return 0
  # Reads fields 3 and 22 of proc(5). The name in field 2 can contain any characters, so the fields are counted after
  # its last bracket.
  read -r -a fields <<<"${line##*) }"
  [ "${fields[0]}" = Z ] || printf '%s\n' "${fields[19]}"
}

# Saves a pid with the start time of the process and the id of the boot. The pid alone could belong to another process
# later.
remember() { # FILE PID
  printf '%s %s %s\n' "$2" "$(start_time "$2")" "$(cat /proc/sys/kernel/random/boot_id)" >"$1"
}

# Prints the saved pid if the process still exists.
recall() { # FILE
  local pid started boot this_boot
  read -r pid started boot 2>/dev/null <"$1" || return 1
  read -r this_boot </proc/sys/kernel/random/boot_id
  [ -n "$started" ] && [ "$boot" = "$this_boot" ] &&
    [ "$(start_time "$pid")" = "$started" ] && printf '%s\n' "$pid"
}

until_deadline() { # SECONDS CMD…
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.05
  done
}

# Starts a process in its own namespaces, detached from this script's terminal, lock and pipes.
detach() { # UNSHARE-OPTIONS… -- CMD…
  FULCRUM_LAB_MARK=$state setsid unshare "$@" </dev/null >>"$state/lab.log" 2>&1 9>&- &
  disown # otherwise, bash reports when they are killed
}

# --- network ----------------------------------------------------------------------------------------------------------

# The bridge has its own namespace, so that the network of the machine contains nothing of the lab.
make_bridge() {
  detach --net -- sleep infinity
  remember "$state/bridge" $!
  until_deadline "$namespace_seconds" has_own_net "$!" || die 1 'the bridge did not start'
  in_net "$!" ip link add br0 type bridge
  in_net "$!" ip link set br0 up
}

has_own_net() { # PID
  [ "$(readlink "/proc/$1/ns/net" 2>/dev/null)" != "$(readlink /proc/self/ns/net)" ]
}

in_net() { # PID CMD…
  local pid=$1
  shift
  nsenter --target "$pid" --net -- "$@"
}

# Connects the network of a process with the bridge, and sets the address of the process.
connect_to_bridge() { # PID NAME ADDRESS
  in_net "$(recall "$state/bridge")" sh -ec "
    ip link add 'to-$2' type veth peer name eth0 netns $1
    ip link set 'to-$2' master br0 up"
  in_net "$1" sh -ec "ip addr add $3/24 dev eth0; ip link set eth0 up; ip link set lo up"
}

address() { # NUMBER
  printf '10.77.%s.%s\n' "$(cat "$state/subnet")" "$1"
}

# Chooses the third byte of the addresses: the lowest number that no other lab uses. Labs could use the same number, but
# logs are easier to read if they do not.
claim_subnet() {
  local used k=0
  used=$(cat "$labs"/*/subnet 2>/dev/null || true)
  while grep -qx "$k" <<<"$used"; do k=$((k + 1)); done
  printf '%s\n' "$k" >"$state/subnet"
}

# Each node mounts its own /run/fulcrum over the directory of the machine.
make_state_directory() {
  mkdir -p "$state" /run/fulcrum
  case ,$(findmnt -n -o OPTIONS --target "$state"), in
    *,noexec,*) die 1 "$labs is mounted with noexec, but a lab runs programs from there; mount it with exec" ;;
  esac
  claim_subnet
}

# If a directory is removed, the mounts of other namespaces on it disappear. So /run/fulcrum is removed only with the
# last lab.
remove_state_directory() {
  rm -rf "$state"
  if rmdir "$labs" 2>/dev/null; then rmdir /run/fulcrum 2>/dev/null || true; fi
}

# Runs a command that changes something that all labs share. Only one lab can do this at a time. The lock is the
# directory itself, so that no lock file remains.
one_lab_at_a_time() { # CMD…
  exec 8</run/lock
  flock 8
  "$@"
  exec 8<&-
}

# --- nodes ------------------------------------------------------------------------------------------------------------

node_names() {
  sed -n '1,$p' "$state/nodes" 2>/dev/null || true
}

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
automation=$automation
warm.up=${FULCRUM_LAB_WARM_UP:-yes}
TEXT
  if [ "${#sites[@]}" -gt 0 ]; then write_site "$(site_of "$1")" >>"$state/$1/node.properties"; fi
  printf '%s\n' "${FULCRUM_LAB_CONFIG:-}" >>"$state/$1/node.properties"
  printf '%s\n' "${configs[@]}" | sed -n "s/^$1: *//p" >>"$state/$1/node.properties"
}

site_of() { # NODE
  if [ -s "$state/sites" ]; then sed -n "s/^$1 //p" "$state/sites"; else printf '%s\n' "$lab"; fi
}

# Prints the addresses of all nodes of a site. Each node can ask all others when it joins, so that nodes can start in
# any order.
seeds() { # SITE PORT [MOST]
  local number=0 node list= left=${3:-$max_nodes}
  for node in $(node_names); do
    number=$((number + 1))
    if [ "$(site_of "$node")" = "$1" ] && [ "$left" -gt 0 ]; then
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
  local node=$1 number=$2 unshare_pid
  if [[ " ${machines[*]} " == *" $node "* ]]; then
    make_machine "$node" "$number"
    return
  fi
  mkdir "$state/$node"
  mkfifo "$state/$node/start"
  write_properties "$node" "$number"
  # Because of --kill-child, the node ends when its unshare process ends.
  detach --fork --kill-child --mount-proc --pid --uts --ipc --mount --net \
    --time --monotonic $((number * clock_step_seconds)) --boottime $((number * clock_step_seconds)) \
    -- "$here/node-init.sh" "$state/$node" "$node"
  unshare_pid=$!
  remember "$state/$node/unshare" "$unshare_pid"
  until_deadline "$namespace_seconds" test -e "$state/$node/ready" ||
    die 1 "node $node did not start: $(tail -n 3 "$state/lab.log" 2>/dev/null)"
  remember "$state/$node/init" "$(child_of "$unshare_pid")"
  stat -L -c %i "/proc/$(init_of "$node")/ns/pid" >"$state/$node/pid-namespace"
  if has_limits; then enter_groups "$node" "$(init_of "$node")"; fi
  if is_debian; then enter_systemd_group "$node" "$(init_of "$node")"; fi
  connect_to_bridge "$(init_of "$node")" "$node" "$(address "$number")"
}

child_of() { # PID
  tr -d ' ' <"/proc/$1/task/$1/children"
}

# --- limits: control groups of each node ------------------------------------------------------------------------------

cpus=   # processors that each node may use; empty without a limit
memory= # memory that each node may use, in MiB; empty without a limit
swap=   # swap space that all nodes share, in MiB; without it, a full node kills processes
readonly quota_period_us=20000

has_limits() { [ -e "$state/limits" ]; }

# Prints the directories of a node's control groups: one with cgroup v2, or one per controller with v1. Beside v1, there
# can be a v2 without controllers, which still reports the stalls of a group. Without a node, prints the groups that
# tests add for a part of a node.
groups_of() { # [NODE]
  local root=/sys/fs/cgroup name=fulcrum-$lab${1:+-$1}
  if [ -d "$root/cpu" ]; then
    printf '%s\n' "$root/cpu/$name" "$root/memory/$name"
    if [ -d "$root/unified" ]; then printf '%s\n' "$root/unified/$name"; fi
  else
    printf '%s\n' "$root/$name"
  fi
}

enter_groups() { # NODE PID
  local group
  for group in $(groups_of "$1"); do
    # With cgroup v2, a group with processes cannot limit its children, which are the groups of guests.
    [ -d /sys/fs/cgroup/cpu ] || group+=/fulcrum-node
    mkdir -p "$group"
    echo "$2" >"$group/cgroup.procs"
  done
}

# Sets the limits of a node. This is done last, so that the runtimes start at full speed.
limit() { # NODE
  local group quota
  for group in $(groups_of "$1"); do
    if [ -n "$cpus" ]; then
      quota=$(awk -v cpus="$cpus" -v period="$quota_period_us" 'BEGIN { printf "%d", cpus * period }')
      if [ -e "$group/cpu.cfs_quota_us" ]; then
        echo "$quota_period_us" >"$group/cpu.cfs_period_us"
        echo "$quota" >"$group/cpu.cfs_quota_us"
      elif [ -e "$group/cpu.max" ]; then
        echo "$quota $quota_period_us" >"$group/cpu.max"
      fi
    fi
    if [ -n "$memory" ]; then
      if [ -e "$group/memory.limit_in_bytes" ]; then
        echo $((memory * 1048576)) >"$group/memory.limit_in_bytes"
      elif [ -e "$group/memory.max" ]; then
        echo $((memory * 1048576)) >"$group/memory.max"
      fi
    fi
  done
}

# Prints the control groups that the runtime of a node has made for guests. Their names contain its PID namespace. If
# another lab has got the same number meanwhile, its groups contain processes.
guest_groups_of() { # NODE
  local namespace
  read -r namespace 2>/dev/null <"$state/$1/pid-namespace" || return 0
  find /sys/fs/cgroup -type d -name "fulcrum-guest-$namespace-*" ! -exec grep -q . {}/cgroup.procs \; -print 2>/dev/null || true
}

# Removes the control groups. This is possible only after the last process in them has ended.
remove_groups() {
  local node group
  for node in '' $(node_names); do
    for group in $(guest_groups_of "$node") $(groups_of "$node"); do
      [ ! -d "$group" ] || until_deadline "$namespace_seconds" find "$group" -type d -delete 2>/dev/null ||
        say "the control group $group is still in use"
    done
  done
}

# Adds swap space to the machine. The memory limits decide which nodes need it. The swap file must have no holes
# (swapon(8)). It is in a directory whose files are on a disk.
add_swap() {
  local file=/var/tmp/fulcrum-lab-$lab.swap
  printf '%s\n' "$file" >"$state/swap"
  (umask 077 && dd if=/dev/zero of="$file" bs=1M count="$swap" status=none) &&
    mkswap "$file" >>"$state/lab.log" && swapon "$file" ||
    die 1 "cannot add $swap MiB of swap in $file: $(tail -n 1 "$state/lab.log" 2>/dev/null)"
}

remove_swap() {
  local file
  file=$(cat "$state/swap" 2>/dev/null) || return 0
  if grep -q "^$file " /proc/swaps; then swapoff "$file" || die 1 "cannot remove the swap file $file"; fi
  rm -f "$file"
}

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
  for node in "${others[@]}"; do start_runtime "$node"; done
}

# --- waiting until the nodes see each other ---------------------------------------------------------------------------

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
    timeout 20 "$0" --name "$lab" exec "$1" -- "$state/$1/members.py" /run/fulcrum/fulcrum.sock
  else
    socket=/proc/$(init_of "$1")/root/run/fulcrum/fulcrum.sock
    [ ! -S "$socket" ] || timeout 10 "$here/members.py" "$socket"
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
  for node in $(node_names); do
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

# --- verbs ------------------------------------------------------------------------------------------------------------

find_java() {
  local home=${FULCRUM_JAVA_HOME:-}
  if [ -z "$home" ]; then
    for home in "${JAVA_HOME:-}" /usr/lib/jvm/*; do
      [ "$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release" 2>/dev/null || echo 0)" -ge 25 ] 2>/dev/null && break
      home=
    done
  fi
  [ -n "$home" ] || die 78 'requires JDK 25 or later; ./fulcrum build shows how to install it'
  printf '%s\n' "$home/bin/java"
}

# Copies the programs that the nodes run. Otherwise, a build could replace them while a JVM is using them.
copy_programs() {
  local java aot jar=$repository/runtime/target/fulcrum-runtime.jar
  mkdir -p "$state/bin" "$state/lib"
  cp "$here/rsh.py" "$state/bin/lab-rsh"
  cp "$here/debian-node.sh" "$state/bin/"
  if starts_runtimes; then
    java=$(find_java)
    [ -e "$jar" ] || die 1 "$jar does not exist; run ./fulcrum build first"
    aot=$("$repository/packaging/train.sh" "$java" "$jar")
    cp -p "$jar" "$state/lib/" # with its time, because the caches belong to this jar
    cp "$repository"/packaging/jvm/{common,cli,node}.options "$state/lib/"
    find "$aot" -name '*.aot' -exec cp {} "$state/lib/" \; 2>/dev/null || true
    cp "$repository"/native-btl/target/native/fulcrum-{run,self,mpirun} "$state/bin/"
    cp -r "$repository"/native-btl/target/native/openmpi "$state/bin/"
    cat >"$state/bin/fulcrum" <<TEXT
#!/bin/sh
case \${1:-} in
run) shift; exec "$state/bin/fulcrum-run" "\$@" ;;
mpirun)
    shift
    # A lab has no ssh.
    export OMPI_MCA_plm_rsh_agent="\${OMPI_MCA_plm_rsh_agent:-$state/bin/lab-rsh}"
    exec "$state/bin/fulcrum-mpirun" "\$@"
    ;;
node)
    export MALLOC_ARENA_MAX=2
    set -- "@$state/lib/node.options" -jar "$state/lib/fulcrum-runtime.jar" "\$@"
    cache=$state/lib/node.aot
    ;;
*)
    set -- "@$state/lib/cli.options" -jar "$state/lib/fulcrum-runtime.jar" "\$@"
    cache=$state/lib/cli.aot
    ;;
esac
[ ! -e "\$cache" ] || set -- -XX:AOTCache="\$cache" "\$@"
exec "$java" "@$state/lib/common.options" \${FULCRUM_JVM_OPTIONS:-} "\$@"
TEXT
    chmod +x "$state/bin/fulcrum"
  fi
}

up() {
  local nodes=3 number owner= debian=
  while [ $# -gt 0 ]; do
    case $1 in
      --nodes) nodes=${2:-} && shift 2 || usage 2 ;;
      --site) sites+=("${2:-}") && shift 2 || usage 2 ;;
      --vm) machines+=("${2:-}") && shift 2 || usage 2 ;;
      --debian) debian=yes && shift ;;
      --cpus) cpus=${2:-} && shift 2 || usage 2 ;;
      --memory) memory=${2:-} && shift 2 || usage 2 ;;
      --swap) swap=${2:-} && shift 2 || usage 2 ;;
      --automation) automation=${2:-} && shift 2 || usage 2 ;;
      --config) configs+=("${2:-}") && shift 2 || usage 2 ;;
      --while) owner=${2:-} && shift 2 || usage 2 ;;
      *) usage 2 ;;
    esac
  done
  if [ "${#sites[@]}" -gt 0 ]; then
    if printf '%s\n' "${sites[@]}" | grep -qvE '^[a-z][a-z0-9]*:[1-9][0-9]?$'; then die 2 '--site takes SITE:N'; fi
    nodes=0
    for number in "${sites[@]#*:}"; do nodes=$((nodes + number)); done
  fi
  [[ $nodes =~ ^[1-9][0-9]?$ ]] && [ "$nodes" -le "$max_nodes" ] || die 2 "--nodes takes 1 to $max_nodes"
  if [ "${#configs[@]}" -gt 0 ] && printf '%s\n' "${configs[@]}" | grep -qvE '^n[0-9]+: *[a-z.]+='; then
    die 2 "--config takes 'NODE: KEY=VALUE'"
  fi
  for number in "${machines[@]}"; do
    [[ $number =~ ^n[1-9][0-9]?$ ]] && [ "${number#n}" -le "$nodes" ] || die 2 "--vm takes the name of a node, such as n$nodes"
  done
  [[ $cpus =~ ^([0-9]+(\.[0-9]+)?)?$ ]] || die 2 "--cpus takes a number of processors, such as 0.5"
  [[ $memory =~ ^([1-9][0-9]*)?$ ]] || die 2 '--memory takes MiB'
  [[ $swap =~ ^([1-9][0-9]*)?$ ]] || die 2 '--swap takes MiB'
  [[ $automation =~ ^(manual|partial|full)$ ]] || die 2 '--automation takes manual, partial or full'
  [[ $owner =~ ^([1-9][0-9]*)?$ ]] || die 2 '--while takes the pid of a process'
  [ -z "$debian" ] || [ -z "$cpus$memory${machines[*]}" ] || die 2 '--debian cannot be combined with --cpus, --memory or --vm'
  if is_up; then die 1 "lab '$lab' is already running; end it with ./fulcrum lab down"; fi
  sweep
  rm -rf "${logs:?}/$lab"
  trap 'remove_failed_lab' EXIT
  one_lab_at_a_time make_state_directory
  [ -z "$owner" ] || end_lab_with "$owner"
  name_nodes "$nodes"
  [ -z "$cpus$memory" ] || touch "$state/limits"
  [ -z "$swap" ] || add_swap
  if [ "${#machines[@]}" -gt 0 ]; then
    "$here/vm.sh" prepare >>"$state/lab.log" 2>&1 ||
      die 1 "cannot prepare the virtual machine: $(tail -n 1 "$state/lab.log")"
  fi
  [ -z "$debian" ] || "$here/debian-root.sh" >"$state/debian-root"
  copy_programs
  if starts_runtimes; then make_keys; fi
  write_hosts
  make_bridge
  for number in $(seq "$nodes"); do make_node "n$number" "$number"; done
  make_console_network
  start_runtimes
  if starts_runtimes; then await_joined; elif is_debian; then await_booted; fi
  if has_limits; then for number in $(seq "$nodes"); do limit "n$number"; done; fi
  touch "$state/up"
  trap - EXIT
  say "$nodes nodes are running; run a command on a node with ./fulcrum lab exec n1 -- CMD…"
}

# Removes a lab that did not start, and saves its logs.
remove_failed_lab() {
  say "lab '$lab' did not start; removing it"
  rm -rf "${logs:?}/$lab"
  mkdir -p "$logs/$lab"
  (cd "$state" && cp --parents lab.log ./*/runtime.log "$logs/$lab") 2>/dev/null || true
  say "its logs are in $logs/$lab"
  sweep
}

# Creates the network for consoles. A console runs in the network of the lab, but uses everything else of the caller,
# such as the display.
make_console_network() {
  detach --net -- sleep infinity
  remember "$state/desk" $!
  until_deadline "$namespace_seconds" has_own_net "$!" || die 1 'the network for consoles did not start'
  connect_to_bridge "$!" desk "$(address "$console_host")"
}

enter() { # NODE CMD…
  local node=$1 init
  shift
  [ $# -eq 0 ] || [ "$1" != -- ] || shift
  [ $# -gt 0 ] || usage 2
  init=$(init_of "$node") || die 69 "no node '$node' in lab '$lab'"
  if is_machine "$node"; then
    desk "$state/bin/lab-rsh" "$(sed -n 's/^bind.address=//p' "$state/$node/node.properties")" \
      "cd $(printf %q "$PWD") 2>/dev/null;$(printf ' %q' "$@")"
  fi
  if is_debian; then
    enter_systemd_group "$node" "$BASHPID" lab-commands
    exec nsenter --target "$init" --mount --uts --ipc --net --pid --time --cgroup -- \
      /usr/bin/env -i -C /root HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin "TERM=${TERM:-dumb}" "$@" 9>&-
  fi
  export FULCRUM_LAB_MARK=$state PATH=$state/bin:$PATH
  unset FULCRUM_LAB
  if has_limits; then enter_groups "$node" "$$"; fi
  # nsenter changes the working directory. The command runs in the caller's directory, if the node has this directory.
  # shellcheck disable=SC2016
  exec nsenter --target "$init" --mount --uts --ipc --net --pid --time -- \
    sh -c 'cd "$0" 2>/dev/null || cd /; exec "$@"' "$PWD" "$@" 9>&-
}

desk() { # CMD…
  local holder
  [ $# -eq 0 ] || [ "$1" != -- ] || shift
  [ $# -gt 0 ] || usage 2
  holder=$(recall "$state/desk") || die 69 "lab '$lab' is not running"
  export FULCRUM_LAB_MARK=$state
  exec nsenter --target "$holder" --net -- "$@"
}

is_up() {
  [ -e "$state/up" ] && recall "$state/bridge" >/dev/null
}

runtime_state() { # NODE
  local status
  if status=$(runtime_exit "$1"); then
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

# --- ending a lab -----------------------------------------------------------------------------------------------------

# Ends the lab when a process has ended. A process that was killed with SIGKILL could not do this itself.
end_lab_with() { # PID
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
  ending_shown=$SECONDS
  until_deadline "$end_seconds" all_have_ended ||
    die 1 "these processes do not end: $( (saved_processes; marked) | xargs)"
  remove_groups
  remove_swap
  one_lab_at_a_time remove_state_directory
}

# Runs a command that changes the lab. Only one such command runs at a time. If the previous owner of the lock has
# removed the lock file, the lock must be taken again.
locked() { # CMD…
  local file=/run/lock/fulcrum-lab.$lab
  while true; do
    exec 9>"$file"
    flock -w 120 9 || die 1 "another command is still changing lab '$lab'; try again later"
    [ ! /proc/self/fd/9 -ef "$file" ] || break
  done
  "$@"
  rm -f "$file"
}

main() {
  local verb
  trap : PIPE # writes fail then; an ignored signal would stay ignored in the programs that `exec` starts
  if [ "${1:-}" = --name ]; then
    lab=${2:-}
    shift 2 || usage 2
  fi
  [[ $lab =~ ^[a-z][a-z0-9-]{0,30}$ ]] ||
    die 2 "invalid lab name '$lab': use lower-case letters, digits and '-', and begin with a letter"
  readonly state=$labs/$lab
  verb=${1:-}
  [ $# -eq 0 ] || shift
  case $verb in up | exec | desk | down) [ "$EUID" = 0 ] || die 77 "'lab $verb' requires root for namespaces" ;; esac
  case $verb in
    up) locked up "$@" ;;
    exec) enter "$@" ;;
    desk) desk "$@" ;;
    status) status "$@" ;;
    down) locked sweep ;;
    is-up) is_up ;;
    console-arguments) console_arguments ;;
    -h | --help | help) usage 0 ;;
    *) usage 2 ;;
  esac
}

main "$@"
