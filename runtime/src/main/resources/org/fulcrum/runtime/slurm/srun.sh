#!/bin/sh
# The srun of a job with a job network (docs/engineers/parts.md). Its first call starts a Slurm of the job's own, whose
# daemons move with the parts. InnerSlurm.java defines the variables.

tools=${FULCRUM_PART_TOOLS:?srun needs this variable of the job}
directory=${FULCRUM_SLURM_DIRECTORY:?srun needs this variable of the job}

fail() {
  echo "srun: cannot start the Slurm of this job network: $*" >&2
  exit 1
}

# The job's variables would change what these programs do.
inner() {
  env -i PATH="$FULCRUM_SLURM_PATH:/usr/bin:/bin" ${LD_LIBRARY_PATH:+"LD_LIBRARY_PATH=$LD_LIBRARY_PATH"} \
    SLURM_CONF="$directory/slurm.conf" "$@" </dev/null >>"$directory/log" 2>&1 9>&-
}

# The user's own shell would read its files for remote commands.
on_node() { # NAME ARGUMENTS…
  target=$1 && shift
  SHELL=/bin/sh "$tools/bin/ssh" -n "$target" "$tools/bin/srun" "$@" 9>&-
}

enter_directory() {
  mkdir -m 700 "$directory" 2>/dev/null
  [ -O "$directory" ] && [ ! -L "$directory" ] && cd "$directory" || fail "cannot create $directory"
  exec 9>lock
  flock 9
}

write_settings() {
  mkdir -p spool state
  printf '%s\n' "$FULCRUM_SLURM_GROUPS" >cgroup.conf
  printf '%s\n' "$FULCRUM_SLURM_SETTINGS" >slurm.conf
}

start_node() { # NAME
  [ ! -e node ] || return 0
  [ -e slurm.conf ] || write_settings
  : >node
  stepd=$(PATH=$FULCRUM_SLURM_PATH command -v slurmstepd)
  inner setsid -f slurmd -D -N "$1" ${stepd:+-d "$stepd"}
}

# Steps use the oldest protocol for a node that has not registered yet. Their tasks then lose all output.
await_registrations() {
  tries=0
  until inner sh -c 'sinfo --noheader --Node --format=%v >versions' && ! grep -qv '^[0-9]' versions; do
    [ $((tries += 1)) -lt 2000 ] || fail "a slurmd does not register: $(tail -n 3 log)"
    sleep 0.05
  done
}

start_cluster() {
  [ ! -e ready ] || return 0
  [ ! -e slurm.conf ] || fail "$(tail -n 3 log)"
  write_settings
  inner setsid -f slurmctld -D -c
  tries=0
  until inner sinfo; do
    [ $((tries += 1)) -lt 10 ] || fail "$(tail -n 3 log)"
  done
  for node in $FULCRUM_SLURM_NODES; do
    [ "$node" = "${FULCRUM_SLURM_NODES%% *}" ] || on_node "$node" --fulcrum-node "$node" &
  done
  start_node "${FULCRUM_SLURM_NODES%% *}"
  wait
  await_registrations
  inner salloc --no-shell --exclusive --immediate=100 --nodes "$(echo "$FULCRUM_SLURM_NODES" | wc -w)" \
    --job-name "${SLURM_JOB_NAME:-job}" || fail "$(tail -n 3 log)"
  : >ready
}

case ${1-} in
--fulcrum-node) enter_directory && start_node "$2" && exit ;;
--fulcrum-cluster) enter_directory && start_cluster && exit ;;
-V | --version | -h | --help | --usage) ;;
*)
  [ -e "$directory/ready" ] || on_node "${FULCRUM_SLURM_NODES%% *}" --fulcrum-cluster || exit 1
  export SLURM_CONF="$directory/slurm.conf"
  unset SLURM_WORKING_CLUSTER SLURM_STEPMGR SLURM_CONF_SERVER
  ;;
esac
exec "$tools/real/bin/srun" "$@"
