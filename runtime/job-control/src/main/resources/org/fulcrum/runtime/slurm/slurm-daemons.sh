#!/bin/sh
# Starts the inner Slurm of a job network, whose daemons migrate with the parts (docs/engineers/parts.md).
# InnerSlurm.java defines the variables.
#
#   slurm-daemons.sh start

tools=${0%/*}
directory=$FULCRUM_SLURM_DIRECTORY
first=${FULCRUM_SLURM_NODES%% *}
launcher=

fail() {
  echo "fulcrum: cannot start the Slurm of this job network: $*" >&2
  exit 1
}

# The job's variables would change what these programs do. Newer daemons ask the DNS for the name of 0.0.0.0.
inner() {
  $launcher env -i PATH="$FULCRUM_SLURM_PATH:/usr/bin:/bin" ${LD_LIBRARY_PATH:+"LD_LIBRARY_PATH=$LD_LIBRARY_PATH"} \
    LD_PRELOAD="$tools/inner-slurm.so" RES_OPTIONS='timeout:1 attempts:1' SLURM_CONF="$directory/slurm.conf" "$@" \
    </dev/null 2>>"$directory/log" 9>&-
}

start_daemon() { # [NAME=VALUE] COMMAND…
  (launcher='setsid -f' && inner "$@" >>log)
}

# Runs this script in a part, with all CPUs of that part. The user's own shell would read its files for remote commands.
on_node() { # NAME ARGUMENT…
  target=$1 && shift
  SHELL=/bin/sh "$tools/bin/ssh" -n "$target" "$0" "$@" 9>&-
}

enter_directory() {
  mkdir -m 700 "$directory" 2>/dev/null
  [ -O "$directory" ] && [ ! -L "$directory" ] && cd "$directory" || fail "cannot create $directory"
  exec 9>lock
  flock 9
}

quote() { # TEXT
  printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"
}

write_settings() {
  mkdir -p spool state
  printf '%s\n' "$FULCRUM_SLURM_GROUPS" >cgroup.conf
  prolog=$(printf '%s\n' "$FULCRUM_SLURM_SETTINGS" | sed -n 's/^TaskProlog=//p')
  printf '%s\n' "${FULCRUM_SLURM_SHAPES-}" "$FULCRUM_SLURM_SETTINGS" | sed /^TaskProlog=/d >slurm.conf
  printf '%s\n' "TaskProlog=$tools/slurm-task.sh" >>slurm.conf
  ! grep -qx AuthType=auth/slurm slurm.conf ||
    (umask 077 && printf 'inner Slurm %s' "$FULCRUM_PART_SECRET" | sha256sum >slurm.key)
  printf '%s\n' "settings=$(quote "${SLURM_CONF-}")" "server=$(quote "${SLURM_CONF_SERVER-}")" \
    "prolog=$(quote "$prolog")" "job_variables=$(quote "$(job_variables)")" >site
}

# Prints the facts about the job in which the inner Slurm differs from the site's.
job_variables() {
  for name in SLURM_JOB_ACCOUNT SLURM_JOB_QOS SLURM_JOB_START_TIME SLURM_JOB_END_TIME; do
    printf '%s=%s ' "$name" "$(printenv "$name" | tr -d ' ')"
  done
}

# Prints the sockets, the cores per socket and the threads per core that this part may use, and then the positions of
# its CPUs in that order. An uneven allocation counts as one socket, or as one thread per core.
measure() { # CPUS
  lscpu --parse=socket,core,cpu 2>/dev/null | sort -t, -k1,1n -k2,2n -k3,3n | awk -F, -v wanted="$1" '
    function is_even(sizes, count, key) {
      for (key in sizes) if (sizes[key] * count != cpus) return 0
      return 1
    }
    BEGIN {
      while ((getline line <"/proc/self/status") > 0) if (sub(/^Cpus_allowed_list:[ \t]*/, "", line)) list = line
      for (i = 1; i <= split(list, ranges, ","); i++) {
        last = split(ranges[i], ends, "-")
        for (cpu = ends[1] + 0; cpu <= ends[last] + 0; cpu++) position[cpu] = allowed++
      }
    }
    $3 in position {
      if (!of_socket[$1]++) sockets++
      if (!of_core[$1 "," $2]++) cores++
      order = order (cpus++ ? "," : "") position[$3]
    }
    END {
      if (cpus != allowed || wanted != cpus && wanted != cores) { print 1, wanted, 1; exit }
      if (!is_even(of_core, cores)) cores = cpus
      if (!is_even(of_socket, sockets) || cores % sockets) sockets = 1
      print sockets, cores / sockets, cpus / cores, order
    }'
}

# Prints the line of slurm.conf for this node, and stores the same hardware for slurmd in the notation of hwloc.
describe_node() { # NAME ADDRESS CPUS MEBIBYTES
  read -r sockets cores threads order <<TEXT
$(measure "$3")
TEXT
  [ -n "$threads" ] || fail "cannot count the CPUs of $1"
  printf '%s\n' "package:$sockets core:$cores pu:$threads${order:+(indexes=$order)}" >hardware
  echo "NodeName=$1 NodeAddr=$2 CPUs=$3 RealMemory=$4 Sockets=$sockets CoresPerSocket=$cores ThreadsPerCore=$threads State=IDLE"
}

# A job that has started under release 0.3 has no shares, because its settings describe the nodes.
describe_nodes() {
  for share in ${FULCRUM_SLURM_SHARES-}; do
    IFS=, read -r node address cpus memory <<TEXT
$share
TEXT
    if [ "$node" = "$first" ]; then
      describe_node "$node" "$address" "$cpus" "$memory" >"shape.$node"
    else
      on_node "$node" describe "$node" "$address" "$cpus" "$memory" >"shape.$node" &
    fi
  done
  wait
  for share in ${FULCRUM_SLURM_SHARES-}; do
    grep ^NodeName= "shape.${share%%,*}" || fail "${share%%,*} does not answer"
    rm "shape.${share%%,*}"
  done
}

start_node() { # NAME
  [ ! -e node ] || return 0
  [ -e slurm.conf ] || write_settings
  : >node
  stepd=$(PATH=$FULCRUM_SLURM_PATH command -v slurmstepd)
  hardware=$(cat hardware 2>/dev/null)
  start_daemon ${hardware:+"HWLOC_SYNTHETIC=$hardware"} slurmd -D -N "$1" ${stepd:+-d "$stepd"}
}

# Steps use the oldest protocol for a node that has not registered yet. Their tasks then lose all output.
await_registrations() {
  tries=0
  until inner sinfo --noheader --Node --format=%v >versions && ! grep -qv '^[0-9]' versions; do
    [ $((tries += 1)) -lt 2000 ] || fail "a slurmd does not register: $(tail -n 3 log)"
    sleep 0.05
  done
}

start_cluster() {
  [ ! -e ready ] || return 0
  [ ! -e slurm.conf ] || fail "$(tail -n 3 log)"
  FULCRUM_SLURM_SHAPES=$(describe_nodes) || exit 1
  export FULCRUM_SLURM_SHAPES
  write_settings
  start_daemon slurmctld -D -c
  deadline=$(($(date +%s) + 90))
  until inner sinfo >>log; do
    [ "$(date +%s)" -lt "$deadline" ] || fail "$(tail -n 3 log)"
    sleep 0.05
  done
  for node in $FULCRUM_SLURM_NODES; do
    [ "$node" = "$first" ] || on_node "$node" node "$node" &
  done
  start_node "$first"
  wait
  await_registrations
  inner salloc --no-shell --exclusive --immediate=100 --nodes "$(echo "$FULCRUM_SLURM_NODES" | wc -w)" \
    --job-name "${SLURM_JOB_NAME:-job}" || fail "$(tail -n 3 log)"
  # Another job would never run here.
  inner scontrol update "$(grep -o '^PartitionName=[^ ]*' slurm.conf)" State=DRAIN || fail "$(tail -n 3 log)"
  : >ready
}

case $1 in
start) on_node "$first" cluster ;;
cluster) enter_directory && start_cluster ;;
describe) enter_directory && describe_node "$2" "$3" "$4" "$5" ;;
node) enter_directory && start_node "$2" ;;
esac
