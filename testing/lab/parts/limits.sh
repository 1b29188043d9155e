# shellcheck shell=bash
# A part of lab.sh: the control groups of each node, and swap space.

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

# Prints the control groups that the runtime of a node has made for guests and for jobs of Slurm. Their names contain
# its PID namespace. If another lab has got the same number meanwhile, its groups contain processes.
guest_groups_of() { # NODE
  local namespace
  read -r namespace 2>/dev/null <"$state/$1/pid-namespace" || return 0
  find /sys/fs/cgroup -type d -name "fulcrum-*-$namespace-*" ! -exec grep -q . {}/cgroup.procs \; -print 2>/dev/null || true
}

# Removes the control groups. This is possible only after the last process in them has ended.
remove_groups() {
  local node
  for node in '' $(node_names); do remove_groups_of "$node"; done
}

remove_groups_of() { # NODE
  local group
  for group in $(guest_groups_of "$1") $(slurm_groups_of "$1") $(groups_of "$1"); do
    [ ! -d "$group" ] || until_deadline "$namespace_seconds" find "$group" -type d -delete 2>/dev/null ||
      say "the control group $group is still in use"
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
