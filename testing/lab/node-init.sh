#!/usr/bin/env bash
# The first process of a lab node, in the namespaces of the node. Creates the private directories of the node, starts
# its runtime, and then reaps processes. Bash reaps all orphaned processes, also those that it did not start. When this
# process dies, all processes of the node end.
set -euo pipefail

state=$1 # /var/lib/fulcrum-lab/<lab>/<node>
node=$2

private_directory() { # DIRECTORY OPTIONS
  mount -t tmpfs -o "$2" "fulcrum-lab-$node" "$1"
}

hostname "$node"
private_directory /tmp mode=1777
private_directory /dev/shm mode=1777
private_directory /run/fulcrum mode=755,nosuid,nodev,noexec # as Debian and Ubuntu mount /run
mount --bind "${state%/*}/hosts" /etc/hosts
[ ! -e "${state%/*}/fuse" ] || mount --bind "${state%/*}/fuse" /dev/fuse # from Apptainer.java
ip link set lo up
touch "$state/ready"

# The lab writes to this pipe when the node has its address. If the lab dies before, the pipe is closed without data.
read -r _ <"$state/start" || exit 1

[ ! -e "${state%/*}/debian-root" ] || exec unshare --cgroup "${state%/*}/bin/debian-node.sh" "$state" "$node"

slurm=${state%/*}/slurm
if [ -e "$slurm/environment" ]; then
  # shellcheck source=/dev/null
  source "$slurm/environment"
  private_directory "$slurm/spool" mode=755
  # After `sbatch --export=ALL,…`, Slurm 26.05 logs in as the job's user to read that user's environment.
  sed -E '/^nobody:/ s,[^:]*$,/bin/sh,' /etc/passwd >"$state/passwd"
  mount --bind "$state/passwd" /etc/passwd
  munged --force --key-file "$slurm/munge.key" --socket /run/fulcrum/munge.socket --pid-file /tmp/munge.pid \
    --log-file "$state/munge.log" --seed-file /tmp/munge.seed
  if [ "$node" = "$(cat "$slurm/controller")" ]; then
    [ ! -e "$slurm/slurm-accounting.sh" ] || "$slurm/slurm-accounting.sh" "$state/database" >>"$state/slurm-accounting.log" 2>&1
    slurmctld -L "$state/slurmctld.log"
  fi
  (
    if [ -e /sys/fs/cgroup/cgroup.controllers ]; then # as systemd starts a service
      mkdir -p "/sys/fs/cgroup/system.slice/${node}_slurmd"
      echo 0 >"/sys/fs/cgroup/system.slice/${node}_slurmd/cgroup.procs"
      export INVOCATION_ID=lab
    fi
    exec slurmd -b -L "$state/slurmd.log" -d "$(command -v slurmstepd)"
  )
fi </dev/null

# Open MPI uses this server to start programs on this node.
"${state%/*}/bin/lab-rsh" --serve "$(sed -n 's/^bind.address=//p' "$state/node.properties")" \
  >"$state/rsh.log" 2>&1 </dev/null &

# The runtime has its own session. So Ctrl-C in the terminal where the lab was started does not reach the runtime.
# shellcheck disable=SC2086
setsid ${FULCRUM_LAB_NODE_COMMAND:-"${state%/*}/bin/fulcrum" node} --config "$state/node.properties" \
  >"$state/runtime.log" 2>&1 </dev/null &
echo $! >"$state/runtime.pid"
# The kernel shares the processors between sessions (sched(7)). In a large lab, the first nodes watch all others, and a
# node that boots again must connect to them in time.
[ ! -e "$state/favoured" ] || (sleep 1 && echo -10 >"/proc/$!/autogroup") || true
status=0
wait $! || status=$?
echo "$status" >"$state/runtime.exit"

while true; do
  sleep infinity &
  wait $! || true
done
