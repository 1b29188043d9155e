#!/bin/bash
# Runs on n1 of slurm-site.sh, and follows docs/administrators/slurm-rollout.md. The user ann may run one job at a time.
set -euo pipefail

await() { # SCRIPT
  local deadline=$((SECONDS + 600))
  until eval "$1" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "timed out: $1" && squeue && tail ./*out ./*err && exit 1; }
    sleep 3
  done
}
shown() { echo "# $(date +%T) $*" && "$@"; }
on_both() { echo "# $(date +%T) on both nodes: $1" && { ssh -n n2 "$1" & } && sh -c "$1" && wait $!; }
submit() { setpriv --reuid ann --regid ann --init-groups env HOME=/shared/ann sbatch --parsable "$@"; }
await_end() { await "sacct -n -X -j $1 | grep COMPLETED"; }
require() { # STATE-AND-NODE
  [ "$(squeue -h -j "$job" -o '%T %N')" = "$1" ] && [ ! -e rival ] || { echo "the job is not $1, or has lost its turn" && exit 1; }
}
apply() { # enable|disable
  shown fulcrum slurm "$1" --apply || [ $? = 3 ]
  scp -qp /etc/slurm/{slurm.conf,epilog} n2:/etc/slurm/
  systemctl restart slurmctld
  await 'scontrol reconfigure'
  await 'sinfo -h -o %t | grep -x idle'
}
readonly pause='until ls | grep -qx go; do sleep 3; done'

survey() {
  job=$(submit -w n2 -t 90 -o first.out --wrap "echo begins; $pause")
  await 'grep begins first.out'
  for node in n1 n2; do ssh -n "$node" fulcrum survey --local --json | sed "s/^/$node: /"; done >/tmp/survey
  shown fulcrum survey --merge /tmp/survey
  scancel "$job"
}

enable() {
  on_both 'systemctl enable --quiet --now fulcrum'
  await '[ "$(fulcrum nodes | grep -c open)" = 2 ]'
  cp -a /etc/slurm /tmp/slurm.before
  apply enable
}

# The second job waits for the first one's turn.
migrate_and_hibernate() {
  job=$(submit -w n1 -t 90 -o out -e err --open-mode=truncate --wrap "echo kept >/tmp/note; echo begins; $pause; cat /tmp/note")
  await 'grep begins out && fulcrum jobs | grep running'
  submit -J rival -o /dev/null --wrap 'touch rival' >/dev/null
  await 'squeue -h -n rival -o %r | grep QOSMaxJobs'
  for node in n2 n1; do
    shown fulcrum migrate --job "slurm/$job" "$node"
    require "RUNNING $node"
  done
  scontrol hold name=rival
  shown fulcrum hibernate "slurm/$job"
  require 'PENDING '
  shown fulcrum resume "slurm/$job" || await 'fulcrum jobs | grep running'
  scontrol release name=rival
  touch go
  await_end "$job"
  await '[ -e rival ]'
  shown cat out err
  [ "$(cat out)" = $'begins\nkept' ]
  rm go rival
}

reboot_under_mpi() {
  job=$(submit -N 2 -t 90 --mem 300 -o ring.out -e ring.err --wrap 'mpirun ./ring')
  await 'grep begins ring.out'
  if grep 'without a job network' ring.err; then exit 1; fi
  sbatch -Q -J queue -a 1-9 -t 8:00:00 -o /dev/null --wrap 'exec sleep 8h'
  await '[ "$(squeue -h -n queue -t R | wc -l)" = 2 ]'
  shown fulcrum reboot n2 --hibernate --plan
  shown fulcrum reboot n2 --hibernate --wait
  require 'RUNNING n[1-2]'
  scancel -n queue
  touch go-ring
  await_end "$job"
  shown cat ring.out ring.err
  [ "$(cat ring.out)" = $'begins\n2 ranks end' ]
}

crash_under_protection() {
  printf '#!/bin/sh\n#FULCRUM --protect=1m\necho begins; %s; echo ends\n' "$pause" >safe
  job=$(submit -w n2 -t 90 -o safe.out -e safe.err safe)
  await 'grep begins safe.out'
  await "fulcrum checkpoint slurm/$job"
  timeout 20 ssh -n n2 'echo b >/proc/sysrq-trigger' || true
  await 'grep "from its last checkpoint" safe.err'
  touch go
  await_end "$job"
  shown cat safe.out safe.err
  [ "$(cat safe.out)" = $'begins\nends' ]
  rm go
}

# One job is stored, and one waits, when the package goes.
disable_and_remove() {
  await '[ "$(fulcrum nodes | grep -c open)" = 2 ]'
  job=$(submit -t 90 -o stored.out -e /dev/null --wrap "echo begins; $pause")
  await 'grep begins stored.out && fulcrum jobs | grep running'
  shown fulcrum hibernate "slurm/$job"
  queued=$(submit --hold -o queued.out --wrap 'echo runs')
  apply disable
  diff -r -I '^JobFileAppend=1' /tmp/slurm.before /etc/slurm # the stored job still needs this line
  on_both 'apt-get -qq remove -y fulcrum-node >/dev/null'
  scontrol release "$job,$queued"
  await_end "$queued"
  await "[ \"\$(squeue -h -j $job -O State:,RestartCnt:,PriorityLong:)\" = PENDING20 ]"
  [ "$(cat stored.out queued.out)" = $'begins\nruns' ] && [ -z "$(sinfo -h -R)" ]
}

cd /shared/ann
await 'sinfo -h -o %t | grep -x idle'
shown scontrol --version
shown stat -f -c %T /sys/fs/cgroup
sacctmgr -i add qos one MaxJobsPerUser=1 >/dev/null
sacctmgr -i add account physics >/dev/null
sacctmgr -i add user ann account=physics qos=one defaultqos=one >/dev/null
await 'scontrol show assoc users=ann | grep "Account=physics UserName=ann"'
[ $# -gt 0 ] || set -- survey enable migrate_and_hibernate reboot_under_mpi crash_under_protection disable_and_remove
for step in "$@"; do
  echo "## $step"
  "$step"
done
shown sacct --duplicates -X -u ann --format JobID,JobName%28,QOS,NodeList,State,Elapsed,Timelimit
echo 'each job has run once, and Slurm works without Fulcrum'
