#!/usr/bin/env bash
# A virtual cluster on one machine. Each node has its own network, host name, mounts (/tmp, /dev/shm, /run/fulcrum),
# process numbers and clock. The nodes can reach each other only through their network addresses.
#
#   lab.sh [--name LAB] up [--nodes N | --site SITE:N…] [--vm NODE]… [--debian] [--slurm[=RELEASE] [--no-accounting]] [--cpus F] [--memory MIB] [--swap MIB] [--link MBIT] [--automation LEVEL] [--config 'NODE: KEY=VALUE']… [--while PID] | exec NODE [--] CMD… | desk [--] CMD… | off NODE | on NODE [--no-wait] | status [--json] | down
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
readonly max_nodes=128
readonly small_lab_nodes=16      # a larger lab saves processor time and entries of the ARP table
readonly console_host=250        # last number of the address of consoles
readonly clock_step_seconds=1000 # the clock of node N is N steps ahead, which reveals a clock copied by a move

readonly slowdown=${FULCRUM_LAB_SLOWDOWN:-1}  # factor for the timeouts, for a lab inside an emulated machine
readonly namespace_seconds=$((60 * slowdown)) # timeout for a node's namespaces and mounts
readonly stall_seconds=$((60 * slowdown))     # after this time without progress, a node does not join any more
readonly join_seconds=$((900 * slowdown))     # timeout until all runtimes see each other, even with progress
readonly rejoin_seconds=$((150 * slowdown))   # timeout until a node that was off is a member again
readonly end_seconds=$((120 * slowdown))      # timeout for killed processes to end; the kernel first frees their memory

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

# shellcheck source=testing/lab/parts/holders.sh
source "$here/parts/holders.sh"
# shellcheck source=testing/lab/parts/net.sh
source "$here/parts/net.sh"
# shellcheck source=testing/lab/parts/nodes.sh
source "$here/parts/nodes.sh"
# shellcheck source=testing/lab/parts/limits.sh
source "$here/parts/limits.sh"
# shellcheck source=testing/lab/parts/runtimes.sh
source "$here/parts/runtimes.sh"
# shellcheck source=testing/lab/parts/status.sh
source "$here/parts/status.sh"
# shellcheck source=testing/lab/parts/ending.sh
source "$here/parts/ending.sh"
# shellcheck source=testing/lab/parts/power.sh
source "$here/parts/power.sh"
# shellcheck source=testing/lab/parts/slurm.sh
source "$here/parts/slurm.sh"

# Copies the programs that the nodes run. Otherwise, a build could replace them while a JVM is using them.
copy_programs() {
  local java aot jar=$repository/runtime/target/fulcrum-runtime.jar
  mkdir -p "$state/bin" "$state/lib"
  cp "$here/rsh.py" "$state/bin/lab-rsh"
  cp "$here/debian-node.sh" "$state/bin/"
  if starts_runtimes; then
    [ -n "${FULCRUM_JAVA_HOME:-}" ] || die 78 'requires JDK 25 or later; ./fulcrum build shows how to install it'
    java=$FULCRUM_JAVA_HOME/bin/java
    [ -e "$jar" ] || die 1 "$jar does not exist; run ./fulcrum build first"
    aot=$("$repository/packaging/train.sh" "$java" "$jar")
    cp -p "$jar" "$state/lib/" # with its time, because the caches belong to this jar
    cp "$repository"/packaging/jvm/{common,cli,node}.options "$state/lib/"
    find "$aot" -name '*.aot' -exec cp {} "$state/lib/" \; 2>/dev/null || true
    cp "$repository"/native-btl/target/native/{fulcrum-{run,java,self,mpirun,slurm},mpich-finalize.so} "$state/bin/"
    find "$repository/native-btl/target/native" -maxdepth 1 -name 'openmpi*' -exec cp -r {} "$state/bin/" \;
    cat >"$state/bin/fulcrum" <<TEXT
#!/bin/sh
case \${1:-} in
run) shift; exec "$state/bin/fulcrum-run" "\$@" ;;
mpirun)
    shift
    # A lab has no ssh.
    export OMPI_MCA_plm_rsh_agent="\${OMPI_MCA_plm_rsh_agent:-$state/bin/lab-rsh}"
    export PRTE_MCA_plm_ssh_agent="\${PRTE_MCA_plm_ssh_agent:-$state/bin/lab-rsh}"
    export HYDRA_LAUNCHER="\${HYDRA_LAUNCHER:-rsh}" HYDRA_LAUNCHER_EXEC="\${HYDRA_LAUNCHER_EXEC:-$state/bin/lab-rsh}"
    exec "$state/bin/fulcrum-mpirun" "\$@"
    ;;
node)
    export MALLOC_ARENA_MAX=2
    set -- "@$state/lib/node.options" -jar "$state/lib/fulcrum-runtime.jar" "\$@"
    cache=$state/lib/node.aot starter=
    ;;
*)
    set -- "@$state/lib/cli.options" -jar "$state/lib/fulcrum-runtime.jar" "\$@"
    cache=$state/lib/cli.aot starter=$state/bin/fulcrum-java
    ;;
esac
[ ! -e "\$cache" ] || set -- -XX:AOTCache="\$cache" "\$@"
exec \${starter:+"\$starter"} "$java" "@$state/lib/common.options" \${FULCRUM_JVM_OPTIONS:-} "\$@"
TEXT
    chmod +x "$state/bin/fulcrum"
  fi
}

up() {
  local nodes=3 number owner='' debian='' slurm='' release='' accounting=yes link=''
  while [ $# -gt 0 ]; do
    case $1 in
      --nodes) nodes=${2:-} && shift 2 || usage 2 ;;
      --site) sites+=("${2:-}") && shift 2 || usage 2 ;;
      --vm) machines+=("${2:-}") && shift 2 || usage 2 ;;
      --debian) debian=yes && shift ;;
      --slurm) slurm=yes && shift ;;
      --slurm=?*) slurm=yes release=${1#*=} && shift ;;
      --no-accounting) accounting='' && shift ;;
      --cpus) cpus=${2:-} && shift 2 || usage 2 ;;
      --memory) memory=${2:-} && shift 2 || usage 2 ;;
      --swap) swap=${2:-} && shift 2 || usage 2 ;;
      --link) link=${2:-} && shift 2 || usage 2 ;;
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
  [[ $nodes =~ ^[1-9][0-9]{0,2}$ ]] && [ "$nodes" -le "$max_nodes" ] || die 2 "--nodes takes 1 to $max_nodes"
  if [ "${#configs[@]}" -gt 0 ] && printf '%s\n' "${configs[@]}" | grep -qvE '^n[0-9]+: *[a-z.]+='; then
    die 2 "--config takes 'NODE: KEY=VALUE'"
  fi
  for number in "${machines[@]}"; do
    [[ $number =~ ^n[1-9][0-9]?$ ]] && [ "${number#n}" -le "$nodes" ] || die 2 "--vm takes the name of a node, such as n$nodes"
  done
  [[ $cpus =~ ^([0-9]+(\.[0-9]+)?)?$ ]] || die 2 "--cpus takes a number of processors, such as 0.5"
  [[ $memory =~ ^([1-9][0-9]*)?$ ]] || die 2 '--memory takes MiB'
  [[ $swap =~ ^([1-9][0-9]*)?$ ]] || die 2 '--swap takes MiB'
  [[ $link =~ ^([1-9][0-9]*)?$ ]] || die 2 '--link takes Mbit/s'
  [ -z "$link" ] || [ -z "${machines[*]}" ] || die 2 '--link cannot be combined with --vm'
  [[ $automation =~ ^(manual|partial|full)$ ]] || die 2 '--automation takes manual, partial or full'
  [[ $owner =~ ^([1-9][0-9]*)?$ ]] || die 2 '--while takes the pid of a process'
  [ -z "$debian" ] || [ -z "$cpus$memory${machines[*]}" ] || die 2 '--debian cannot be combined with --cpus, --memory or --vm'
  [ -z "$slurm" ] || [ -z "$debian$cpus$memory${machines[*]}" ] ||
    die 2 '--slurm cannot be combined with --debian, --cpus, --memory or --vm'
  [ -n "$slurm$accounting" ] || die 2 '--no-accounting requires --slurm'
  if is_up; then die 1 "lab '$lab' is already running; end it with ./fulcrum lab down"; fi
  sweep
  rm -rf "${logs:?}/$lab"
  trap 'remove_failed_lab' EXIT
  one_lab_at_a_time make_state_directory
  [ -z "$owner" ] || end_lab_with "$owner"
  name_nodes "$nodes"
  [ -z "$cpus$memory" ] || echo "$cpus:$memory" >"$state/limits"
  [ -z "$link" ] || echo "$link" >"$state/link"
  [ -z "$swap" ] || add_swap
  if [ "${#machines[@]}" -gt 0 ]; then
    "$here/vm.sh" prepare >>"$state/lab.log" 2>&1 ||
      die 1 "cannot prepare the virtual machine: $(tail -n 1 "$state/lab.log")"
  fi
  [ -z "$debian" ] || "$here/debian-root.sh" >"$state/debian-root"
  [ -z "$slurm" ] || prepare_slurm "${release:-${FULCRUM_LAB_SLURM:-}}" "$accounting"
  copy_programs
  start_power_switch
  if starts_runtimes; then make_keys; fi
  write_hosts
  make_bridge
  for number in $(seq "$nodes"); do make_node "n$number" "$number"; done
  make_console_network
  start_runtimes
  if starts_runtimes; then await_joined; elif is_debian; then await_booted; fi
  if has_slurm; then for number in $(seq "$nodes"); do await_slurm "n$number"; done; fi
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
  (cd "$state" && cp --parents lab.log ./*/{runtime,slurm*}.log "$logs/$lab") 2>/dev/null || true
  say "its logs are in $logs/$lab"
  sweep
}

# Creates the network for consoles. A console runs in the network of the lab, but uses everything else of the caller,
# such as the display.
make_console_network() {
  detach --net -- sleep infinity
  remember "$state/desk" $!
  until_deadline "$namespace_seconds" has_own_net "$!" || die 1 'the network for consoles did not start'
  connect_to_bridge "$!" desk "$console_host"
}

enter() { # NODE CMD…
  local node=$1 init
  local -a namespaces=(--mount --uts --ipc --net --pid --time)
  shift
  [ $# -eq 0 ] || [ "$1" != -- ] || shift
  [ $# -gt 0 ] || usage 2
  if is_off "$node"; then die 69 "$node is off; run ./fulcrum lab on $node"; fi
  init=$(init_of "$node") || die 69 "no node '$node' in lab '$lab'"
  if is_machine "$node"; then
    desk "$state/bin/lab-rsh" "$(sed -n 's/^bind.address=//p' "$state/$node/node.properties")" \
      "cd $(printf %q "$PWD") 2>/dev/null;$(printf ' %q' "$@")"
  fi
  if is_debian; then
    enter_systemd_group "$node" "$BASHPID" lab-commands
    exec nsenter --target "$init" "${namespaces[@]}" --cgroup -- \
      /usr/bin/env -i -C /root HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin "TERM=${TERM:-dumb}" "$@" 9>&-
  fi
  # Open MPI warns if neither the user's account nor SHELL names a shell that it knows. The user nobody has no shell.
  export FULCRUM_LAB_MARK=$state PATH=$state/bin:$PATH SHELL=/bin/bash
  unset FULCRUM_LAB
  # shellcheck source=/dev/null
  if has_slurm; then source "$state/slurm/environment"; fi
  if has_cgroup_namespaces; then
    enter_slurm_groups "$node" "$BASHPID"
    namespaces+=(--cgroup)
  fi
  if has_limits; then enter_groups "$node" "$$"; fi
  # nsenter changes the working directory. The command runs in the caller's directory, if the node has this directory.
  # shellcheck disable=SC2016
  exec nsenter --target "$init" "${namespaces[@]}" -- \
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
  case $verb in up | exec | desk | off | on | down) [ "$EUID" = 0 ] || die 77 "'lab $verb' requires root for namespaces" ;; esac
  case $verb in
    up) locked up "$@" ;;
    exec) enter "$@" ;;
    desk) desk "$@" ;;
    off) await_boot "$@"; locked switch_off "$@" ;;
    on) locked switch_on "$@"; complete_boot "$@" ;;
    shut-down) await_boot "$@"; locked shut_down "$@" ;;
    serve-reboots) serve_reboots ;;
    status) status "$@" ;;
    down) locked sweep ;;
    is-up) is_up ;;
    console-arguments) console_arguments ;;
    -h | --help | help) usage 0 ;;
    *) usage 2 ;;
  esac
}

main "$@"
