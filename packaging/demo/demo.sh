#!/usr/bin/env bash
# Starts three nodes on this machine and a console, and plays the scenes of one story. Then the cluster runs until
# Ctrl-C or until the terminal is closed. Each story is a file beside this one, with a function play.
set -euo pipefail

repository=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
readonly repository
readonly lab=$repository/testing/lab/lab.sh
readonly picture=$repository/target/demo.png
readonly console_log=$repository/target/console.log
readonly console_seconds=180 picture_seconds=120 # on a busy machine, the start of the console alone may take a minute

say() { printf '\n== %s\n' "$*"; }

usage() {
  cat <<'TEXT'
usage: ./fulcrum demo [reboot | crash] [--once]

Starts three nodes on this machine, and opens the console. An MPI job spreads by itself, a process leaves a node that
is short of memory, and a second cluster lends its node and takes it back. Then you drag a job, and drain a node.
Ctrl-C ends the demo and removes the nodes.

  reboot   instead, reboot two nodes while a job runs on them, and switch off the node with the mpirun of an MPI job
  crash    instead, let a protected MPI job survive a power failure
  --once   end after the last scene, without waiting for you
TEXT
}

# Runs once, no matter how the demo ends. If the terminal was closed, all messages fail, but the lab must still end.
clean_up() {
  trap '' INT TERM HUP PIPE
  trap - EXIT
  set +e
  say 'cleaning up'
  if [ -n "${console_pid:-}" ]; then
    kill "$console_pid" 2>/dev/null
    wait "$console_pid" 2>/dev/null
  fi
  "$lab" down && echo 'all nodes and programs are removed'
  [ -z "${job_directory:-}" ] || rm -rf "$job_directory"
  [ -z "${has_played:-}" ] || name_other_stories
}

on() { # NODE CMD…
  local node=$1
  shift
  "$lab" exec "$node" -- "$@" </dev/null
}

until_deadline() { # SECONDS CMD…
  local deadline=$((SECONDS + $1)) printed=$SECONDS dots=
  shift
  until "$@" 2>/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    if [ $((SECONDS - printed)) -ge 2 ]; then
      printf '.'
      dots=yes
      printed=$SECONDS
    fi
    sleep 0.2
  done
  [ -z "$dots" ] || echo
}

die() {
  printf 'demo: %s\n' "$*" >&2
  exit 1
}

# Shows a text in the terminal, and above a screen of the console.
caption() { # SCREEN TEXT
  say "$2"
  printf '%s\n' "$@" >"$job_directory/next-caption"
  mv "$job_directory/next-caption" "$job_directory/caption"
}

compile() { # MPI-PROGRAM FILE
  mpicc -O2 -o "$job_directory/$2" "$repository/testing/system/src/main/resources/org/fulcrum/lab/programs/mpi/$1.c" -lm
}

console_there() {
  on n1 fulcrum nodes --json | grep '"name" *: *"console' >/dev/null
}

console_there_or_ended() {
  console_there || ! kill -0 "$console_pid"
}

start_console() { # CONSOLE-OPTION…
  if [ -n "${DISPLAY:-}" ]; then say 'the console'; else say 'the console, on a virtual display'; fi
  rm -f "$picture"
  FULCRUM_BUILT=yes "$repository/fulcrum" console --size 1280x800 --screenshot "$picture" --nodes 3 --delay 3 \
    --captions "$job_directory/caption" "$@" >"$console_log" 2>&1 </dev/null &
  console_pid=$!
  if ! until_deadline "$console_seconds" console_there_or_ended || ! kill -0 "$console_pid" 2>/dev/null; then
    die "the console did not join the cluster; see $console_log"
  fi
}

await_picture() {
  if until_deadline "$picture_seconds" test -s "$picture"; then
    echo "picture of the console: $picture"
  else
    echo "the console has not stored its picture; see $console_log"
  fi
}

has_cgroups() {
  [ -w /sys/fs/cgroup/memory ] || [ -w /sys/fs/cgroup/cgroup.subtree_control ]
}

# A node with a limit has its own control groups. Without them, it shows the memory and the pressure of the machine.
start_three_nodes() {
  local limit=()
  say 'three nodes, each with its own network, host name, files in /tmp, processes and clock'
  if has_cgroups; then
    limit=(--memory "$(awk '/^MemTotal/ { share = int($2 / 1024 / 3); print (share < 1024 ? 1024 : share) }' /proc/meminfo)")
  else
    echo 'this machine offers no cgroups, so each node shows the memory and the pressure of the whole machine'
  fi
  "$lab" up --nodes 3 --while $$ "${limit[@]}"
}

name_other_stories() {
  echo 'There is more to see: ./fulcrum demo reboot, and ./fulcrum demo crash'
}

main() {
  local story=balance word
  once=
  for word; do
    case $word in
      reboot | crash) story=$word ;;
      --once) once=yes ;;
      -h | --help)
        usage
        exit 0
        ;;
      *)
        usage >&2
        exit 2
        ;;
    esac
  done
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT TERM
  "$lab" down
  job_directory=$(mktemp -d /var/tmp/fulcrum-demo.XXXXXX) # all nodes see /var/tmp
  chmod 755 "$job_directory"
  # shellcheck source=packaging/demo/balance.sh
  [ "$story" != balance ] || source "$repository/packaging/demo/balance.sh"
  # shellcheck source=packaging/demo/reboot.sh
  [ "$story" != reboot ] || source "$repository/packaging/demo/reboot.sh"
  # shellcheck source=packaging/demo/crash.sh
  [ "$story" != crash ] || source "$repository/packaging/demo/crash.sh"
  play
  has_played=yes
  [ -z "$once" ] || exit 0
  say "the cluster runs until Ctrl-C. In another terminal, try for example:
   ./fulcrum lab exec n1 -- fulcrum top
   ./fulcrum lab exec n1 -- fulcrum decisions"
  name_other_stories
  while true; do sleep 1; done
}

main "$@"
