# shellcheck shell=bash
# A part of lab.sh: Slurm on all nodes, with its controller on the last one. node-init.sh starts the daemons.

has_slurm() { [ -e "$state/slurm/environment" ]; }

# Slurm names its cgroups after the nodes, and all labs have the same node names. So each node gets a cgroup namespace.
# This requires cgroup v1: slurmstepd enters the root cgroup to remove a job's cgroups, and cgroup v2 allows that only
# for the machine's root cgroup.
has_cgroup_namespaces() { has_slurm && [ ! -e /sys/fs/cgroup/cgroup.controllers ]; }

require_room_for_slurm() {
  local other
  for other in "$labs"/*/slurm; do
    [ ! -d "$other" ] || [ ! -e /sys/fs/cgroup/cgroup.controllers ] ||
      die 1 "with cgroup v2, only one lab can have Slurm; end the lab '$(basename "${other%/*}")' first"
  done
  mkdir "$state/slurm"
}

# Prints cgroup.conf. With cgroup v2, slurmd would ask systemd for its groups, but the nodes have no systemd.
prepare_slurm_groups() {
  local root=/sys/fs/cgroup group
  printf '%s\n' ConstrainCores=yes ConstrainRAMSpace=yes
  if [ -e "$root/cgroup.controllers" ]; then
    mkdir -p "$root/system.slice"
    for group in "$root" "$root/system.slice"; do
      # Slurm 22.05 overlooks the last controller of the list, so pids follows memory.
      echo '+cpuset +cpu +memory +pids' >"$group/cgroup.subtree_control" ||
        die 78 '--slurm requires the controllers cpuset, cpu, memory and pids of cgroup v2'
    done
    printf '%s\n' CgroupPlugin=cgroup/v2 IgnoreSystemd=yes
  else
    echo CgroupPlugin=cgroup/v1
  fi
}

prepare_slurm() { # RELEASE ACCOUNTING
  local root libraries directory=$state/slurm last memory_mib
  one_lab_at_a_time require_room_for_slurm
  root=$("$here/slurm-root.sh" "$1" 2>>"$state/lab.log") || die 1 "cannot get Slurm: $(tail -n 1 "$state/lab.log")"
  libraries=$root/usr/lib/x86_64-linux-gnu
  last=$(node_names | tail -n 1)
  echo "$last" >"$directory/controller"
  memory_mib=$(awk '/^MemTotal/ { print ($2 < 4096000 ? int($2 / 1024) : 4000) }' /proc/meminfo)
  (umask 077 && head -c 128 /dev/urandom >"$directory/munge.key")
  prepare_slurm_groups >"$directory/cgroup.conf"
  mkdir "$directory/spool"
  mkdir -p "$state/lib/fulcrum-slurm"
  ln -s "$state/bin/fulcrum-slurm" "$state/lib/fulcrum-slurm/bash"
  sed -E "s,/usr(/(bin|lib)/fulcrum-slurm),$state\1," "$repository/packaging/slurm/job_submit.lua" >"$directory/job_submit.lua"
  install /dev/stdin "$directory/prolog" <<TEXT
#!/bin/sh
[ ! -x $state/bin/fulcrum-slurm ] || $state/bin/fulcrum-slurm || true
TEXT
  cat >"$directory/slurm.conf" <<TEXT
ClusterName=site
SlurmctldHost=$last
AuthInfo=socket=/run/fulcrum/munge.socket
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
PluginDir=$libraries/slurm-wlm
StateSaveLocation=$directory/state
SlurmdSpoolDir=$directory/spool
SlurmctldPidFile=/tmp/slurmctld.pid
SlurmdPidFile=/tmp/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/cgroup
TaskPlugin=task/cgroup,task/affinity
JobAcctGatherType=jobacct_gather/cgroup
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
DefMemPerCPU=300
ReturnToService=2
JobSubmitPlugins=lua
JobFileAppend=1
Prolog=$directory/prolog
RebootProgram=$state/bin/lab-shutdown
NodeName=n[1-${last#n}] $("$root/bin/slurmd" -C | grep -o 'CPUs=.*ThreadsPerCore=[0-9]*') RealMemory=$memory_mib
PartitionName=all Nodes=ALL Default=YES
PartitionName=short Nodes=ALL MaxTime=60
TEXT
  [ -z "$2" ] || prepare_accounting "$root" "$last"
  echo "export SLURM_CONF=$directory/slurm.conf PATH=$root/bin:\$PATH" >"$directory/environment"
}

# Configures slurmdbd and multifactor priorities. slurm-accounting.sh starts the daemons.
prepare_accounting() { # ROOT CONTROLLER
  local directory=$state/slurm
  install -m 600 /dev/stdin "$directory/slurmdbd.conf" <<TEXT
AuthInfo=socket=/run/fulcrum/munge.socket
DbdHost=$2
SlurmUser=root
PidFile=/run/fulcrum/slurmdbd.pid
PluginDir=$1/usr/lib/x86_64-linux-gnu/slurm-wlm
LogFile=$state/$2/slurmdbd.log
StorageType=accounting_storage/mysql
StorageHost=127.0.0.1
StoragePort=3307
StorageUser=root
TEXT
  cat >>"$directory/slurm.conf" <<TEXT
AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageHost=$2
AccountingStoragePass=/run/fulcrum/munge.socket
AccountingStorageEnforce=associations,limits,qos,safe
PriorityType=priority/multifactor
PriorityWeightAge=1000
PriorityWeightFairshare=10000
PriorityWeightQOS=1000
TEXT
  cp "$here/slurm-accounting.sh" "$state/slurm/"
}

# A node that has not registered since its boot is unknown, down or not responding.
slurm_has() { # NODE
  [[ $(enter "$1" sinfo --noheader --nodes "$1" --partition all --format %t 2>/dev/null) =~ ^(idle|mix|alloc|drain|drng|comp|resv)$ ]]
}

await_slurm() { # NODE
  is_off "$(cat "$state/slurm/controller")" || until_deadline "$rejoin_seconds" slurm_has "$1" ||
    die 1 "Slurm has not started on $1: $(tail -qn 2 "$state/$1"/slurm*.log)"
}

# Prints the root cgroups of a node's cgroup namespace. With cgroup v2, prints the cgroups of its Slurm daemons.
slurm_groups_of() { # NODE
  [ -n "$1" ] && has_slurm || return 0
  if has_cgroup_namespaces; then
    printf '%s\n' /sys/fs/cgroup/{cpuacct,cpuset,devices,freezer,memory}/"fulcrum-$lab-$1"
  else
    printf '%s\n' /sys/fs/cgroup/system.slice/"$1"_{slurmd,slurmstepd.scope}
  fi
}

make_slurm_groups() { # NODE
  local group file
  for group in $(slurm_groups_of "$1"); do
    mkdir -p "$group"
    # A new cpuset has no CPUs and no memory.
    [[ $group == */cpuset/* ]] || continue
    for file in cpuset.cpus cpuset.mems; do cat "${group%/*}/$file" >"$group/$file"; done
  done
}

# With cgroup v1, a job that Slurm has suspended is frozen, and even SIGKILL does not end a frozen process.
thaw_slurm_groups() {
  local node
  for node in "$state"/*/; do
    find "/sys/fs/cgroup/freezer/fulcrum-$lab-$(basename "$node")" -name freezer.state \
      -exec sh -c 'echo THAWED >"$1"' sh {} \; 2>/dev/null || true
  done
}

enter_slurm_groups() { # NODE PID
  local group
  for group in $(slurm_groups_of "$1"); do echo "$2" >"$group/cgroup.procs"; done
}
