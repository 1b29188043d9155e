# shellcheck shell=bash
# A part of lab.sh: the bridge, the addresses and the state directory.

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

# Connects the network of a process with the bridge, and sets the addresses of the process. A node keeps its hardware
# address when it boots again, because the other nodes have that address in their caches.
connect_to_bridge() { # PID NAME NUMBER
  in_net "$(recall "$state/bridge")" sh -ec "
    ip link add 'to-$2' type veth peer name eth0 address $(hardware_address "$3") netns $1
    ip link set 'to-$2' master br0 up"
  in_net "$1" sh -ec "ip addr add $(address "$3")/24 dev eth0; ip link set eth0 up; ip link set lo up"
  if [ -e "$state/link" ]; then
    in_net "$1" tc qdisc add dev eth0 root tbf rate "$(<"$state/link")mbit" burst 256k latency 50ms
  fi
  if is_large; then neighbours | in_net "$1" ip -batch -; fi
}

hardware_address() { # NUMBER
  printf '02:00:00:00:00:%02x\n' "$1"
}

# All networks of a machine share one ARP table, which has room for 1,024 entries. Permanent entries do not count.
neighbours() {
  local prefix node
  prefix=$(address '')
  for node in $(node_names) "n$console_host"; do
    if is_machine "$node" || [[ " ${machines[*]} " == *" $node "* ]]; then continue; fi # these have other addresses
    printf 'neigh replace %s dev eth0 nud permanent lladdr ' "$prefix${node#n}"
    hardware_address "${node#n}"
  done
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
