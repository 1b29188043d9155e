#!/bin/bash
# Runs on n1 of slurm-site.sh. The user ann may run one job at a time, so her second job waits for the first one's turn.
set -euo pipefail

await() { # SCRIPT
  local deadline=$((SECONDS + 600))
  until eval "$1" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "timed out: $1" && squeue && exit 1; }
    sleep 3
  done
}
shown() { echo "# $*" && "$@"; }
submit() { setpriv --reuid ann --regid ann --init-groups sbatch --parsable "$@"; }
require() { # STATE-AND-NODE
  [ "$(squeue -h -j "$job" -o '%T %N')" = "$1" ] && [ ! -e rival ] || { echo "the job is not $1, or has lost its turn" && exit 1; }
}

cd /shared/ann
await 'sinfo -h -o %t | grep -x idle && [ "$(fulcrum nodes | grep -c open)" = 2 ]'
shown scontrol --version
shown stat -f -c %T /sys/fs/cgroup
sacctmgr -i add qos one MaxJobsPerUser=1 >/dev/null
sacctmgr -i add account physics >/dev/null
sacctmgr -i add user ann account=physics qos=one defaultqos=one >/dev/null
await 'scontrol show assoc users=ann | grep "Account=physics UserName=ann"'
fulcrum doctor | grep slurm || true

job=$(submit -w n1 -t 90 -o out -e err --wrap 'echo kept >/tmp/note; echo begins; until ls | grep -qx go; do sleep 3; done; cat /tmp/note')
await 'grep begins out && fulcrum jobs | grep running'
submit -J rival -o /dev/null --wrap 'touch rival' >/dev/null
await 'squeue -h -n rival -o %r | grep QOSMaxJobs'

for node in n2 n1 n2; do
  shown fulcrum migrate --job "slurm/$job" "$node"
  require "RUNNING $node"
done
scontrol hold name=rival
shown fulcrum hibernate "slurm/$job"
require 'PENDING '
scontrol update NodeName=n1 State=DRAIN Reason=full
shown fulcrum resume "slurm/$job" || await "fulcrum jobs | grep running"
require 'RUNNING n2'
scontrol release name=rival
shown fulcrum reboot n2 --hibernate --wait
await 'fulcrum jobs | grep running'
require 'RUNNING n2'

touch go
await "[ -e rival ] && sacct -n -X -j $job | grep COMPLETED"
shown sacct --duplicates -X --format JobID,JobName%28,User,QOS,NodeList,State,Elapsed,Timelimit
shown cat out err
[ "$(cat out)" = $'begins\nkept' ]
echo 'the job has run once, and has kept its turn'
