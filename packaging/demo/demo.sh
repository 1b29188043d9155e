#!/usr/bin/env bash
# Starts three nodes on this machine, real programs on the first node, and a console. Moves one program, reboots two
# nodes below a job, switches off the node with the mpirun of an MPI job, and cuts the power below a protected MPI job. Then
# the cluster runs until Ctrl-C or until the terminal is closed.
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
usage: ./fulcrum demo [--once]

Starts three nodes on this machine and several programs on the first node. Opens the console and moves one program.
Then reboots two nodes, one after the other, while a job runs on them. An MPI job outlives the node with its
mpirun. Finally, a protected MPI job survives a power failure without any warning.
Ctrl-C ends the demo and removes the nodes.

  --once   end when the picture of the console is stored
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
}

on() { # NODE CMD…
  local node=$1
  shift
  "$lab" exec "$node" -- "$@" </dev/null
}

# Starts a managed program on n1. Its pid and its output are in the /tmp of n1.
start() { # NAME SHELL-COMMAND
  on n1 sh -c "cd /tmp; $2" >/dev/null 2>&1 &
  disown # otherwise, bash reports when it is killed
  until_deadline 10 on n1 test -s "/tmp/$1.pid" || die "the program '$1' did not start"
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

# The shell writes its pid. Then the launcher replaces the shell, and the program replaces the launcher, so all three
# are one process. Programs that would use a whole processor for minutes run with nice.
start_programs() {
  start count "echo \$\$ >count.pid; exec fulcrum-run -- /usr/bin/python3 -u -c '
import math, time
for number in range(1, 1000000):
    until = time.monotonic() + 0.3
    while time.monotonic() < until: math.sqrt(number)
    print(number, flush=True)
    time.sleep(0.2)' >count.txt"
  start xz "tar -cf - /usr/lib 2>/dev/null | { echo \$\$ >xz.pid; exec nice fulcrum-run -- xz -T2 -c >lib.tar.xz; }"
  start sqlite "echo \$\$ >sqlite.pid; exec nice fulcrum-run -- sqlite3 numbers.db >sqlite.txt '
create table numbers (n integer primary key, square integer, text);
with recursive n(i) as (select 1 union all select i + 1 from n where i < 20000000)
insert into numbers select i, i * i, hex(randomblob(16)) from n'"
  start pi "echo \$\$ >pi.pid; exec nice fulcrum-run -- bc -lq >pi.txt <<END
scale=30000; 4*a(1)
END"
}

console_there() {
  on n1 fulcrum nodes --json | grep '"name" *: *"console' >/dev/null
}

console_there_or_ended() {
  console_there || ! kill -0 "$console_pid"
}

start_console() {
  rm -f "$picture"
  FULCRUM_BUILT=yes "$repository/fulcrum" console --size 1280x800 --screenshot "$picture" --nodes 3 --moves 1 --delay 3 \
    >"$console_log" 2>&1 </dev/null &
  console_pid=$!
  if ! until_deadline "$console_seconds" console_there_or_ended || ! kill -0 "$console_pid" 2>/dev/null; then
    die "the console did not join the cluster; see $console_log"
  fi
}

# Prints one field of the counter from `fulcrum ps --json`. This command prints one field per line, and the fields of
# each process together.
figure() { # FIELD
  on n1 fulcrum ps --json | sed -n "/\"pid\": $counter,/,/\"lastMove\"/s/^ *\"$1\": \"\{0,1\}\([^\",]*\).*/\1/p"
}

move_the_counter() {
  counter=$(on n1 cat /tmp/count.pid)
  say "the counter is at $(on n1 tail -n 1 /tmp/count.txt). Can it move to n2?  fulcrum explain $counter n2"
  on n1 fulcrum explain "$counter" n2
  say "moving the counter while it counts:  fulcrum migrate $counter n2"
  on n1 fulcrum migrate "$counter" n2
  until_deadline 20 grew_by_four "$(lines_counted)" || die 'the counter has stopped counting'
  say "the counter runs on $(figure node). Its pid and its output file are still on $(figure home), and the file grows:"
  on n1 tail -n 4 /tmp/count.txt
  echo "system calls forwarded to the home node so far: $(figure forwardedCalls)"
}

lines_counted() {
  on n1 sh -c 'wc -l </tmp/count.txt'
}

grew_by_four() { # FORMER-LENGTH
  [ "$(lines_counted)" -ge $(($1 + 4)) ]
}

# The job must inherit no descriptor of this shell, because such a descriptor would tie the job to its node.
start_pool() {
  job_directory=$(mktemp -d /var/tmp/fulcrum-demo.XXXXXX) # all nodes see /var/tmp
  cat >"$job_directory/pool.py" <<'END'
import multiprocessing, os, socket, time
def square(number):
    time.sleep(0.5)
    return f'{number} * {number} = {number * number}, from worker {os.getpid()} on {socket.gethostname()}'
if __name__ == '__main__':
    with multiprocessing.Pool(2) as pool:
        for line in pool.imap(square, range(100000)):
            print(line, flush=True)
END
  on n2 env -C "$job_directory" bash -c 'for fd in {3..254}; do exec {fd}>&-; done
    exec nice fulcrum run --name pool -- /usr/bin/python3 pool.py >pool.txt 2>&1' >/dev/null 2>&1 &
  disown
  until_deadline 30 pool_has_lines 2 || die 'the pool did not start'
}

pool_has_lines() { # COUNT
  [ "$(wc -l <"$job_directory/pool.txt")" -ge "$1" ]
}

reboot_two_nodes() {
  say 'on n2: a job with a pool of Python processes'
  start_pool
  tail -n 2 "$job_directory/pool.txt"
  say "a rolling reboot, in which each node loses its power:  fulcrum reboot 'n[2-3]' --wait"
  on n1 fulcrum reboot 'n[2-3]' --reason 'new kernel' --wait
  until_deadline 20 pool_has_lines $(($(wc -l <"$job_directory/pool.txt") + 4)) || die 'the pool has stopped'
  say 'the same workers continue:'
  tail -n 4 "$job_directory/pool.txt"
}

# The job runs as nobody, because mpirun refuses to run as root.
start_mpi_job() {
  mpi_directory=$job_directory/mpi
  chmod 755 "$job_directory"
  install -d -o nobody "$mpi_directory"
  mpicc -O2 -o "$mpi_directory/round_trips" "$repository/testing/system/src/main/resources/org/fulcrum/lab/programs/mpi/round_trips.c"
  on n2 setpriv --reuid=nobody --regid=nogroup --clear-groups env -C "$mpi_directory" HOME="$mpi_directory" \
    bash -c 'for fd in {3..254}; do exec {fd}>&-; done
    exec fulcrum run --name mpi --nodes n2,n3 -- mpirun --map-by node --bind-to none -n 2 ./round_trips 16 end >>mpi.txt 2>&1' \
    >/dev/null 2>&1 &
  disown
  until_deadline 60 grep -qx ready "$mpi_directory/mpi.txt" || die "the MPI job did not start: $(cat "$mpi_directory/mpi.txt")"
}

switch_off_the_node_of_mpirun() {
  say 'on n2: two MPI ranks that check each message:  fulcrum run --nodes n2,n3 -- mpirun …'
  start_mpi_job
  on n1 fulcrum jobs --name mpi
  say 'n2 gives up its jobs, and then loses its power:  fulcrum drain n2 --jobs --nohup --wait'
  on n1 fulcrum drain n2 --jobs --nohup --wait
  "$lab" off n2
  touch "$mpi_directory/end"
  until_deadline 60 grep -q ' errors=0$' "$mpi_directory/mpi.txt" || die "the MPI job has failed: $(cat "$mpi_directory/mpi.txt")"
  say 'n2 is off, and the MPI job ends without an error:'
  tail -n 1 "$mpi_directory/mpi.txt"
  "$lab" on n2
  on n1 fulcrum undrain n2
}

# Each step appends to one file, and replaces another one. A step that ran twice would show in both.
start_protected_job() {
  sum_directory=$job_directory/sum
  install -d -o nobody "$sum_directory"
  cat >"$sum_directory/sum.sh" <<'END'
mpirun --map-by node --bind-to none --mca mpi_yield_when_idle 1 -n 2 ../mpi/round_trips 16 end >mpi.txt &
until grep -qsx ready mpi.txt; do sleep 0.1; done
echo 0 >sum
for step in $(seq 12); do
  echo $(($(cat sum) + step)) >next && mv next sum
  echo "step $step: the sum is $(cat sum)"
  sleep 0.5
  # The power fails at this point.
  while [ $step = 7 ] && [ ! -e ../power-has-failed ]; do sleep 0.1; done
done
touch end
wait
tail -n 1 mpi.txt
END
  on n1 setpriv --reuid=nobody --regid=nogroup --clear-groups env -C "$sum_directory" HOME="$sum_directory" \
    bash -c 'for fd in {3..254}; do exec {fd}>&-; done
    exec fulcrum run --name sum --nodes n3,n2 --protect 2s -- sh sum.sh >sum.txt 2>&1' >/dev/null 2>&1 &
  disown
  until_deadline 60 grep -q '^step 7:' "$sum_directory/sum.txt" || die "the protected job did not start: $(cat "$sum_directory/sum.txt")"
  until_deadline 60 has_checkpoint sum || die "the protected job has no checkpoint: $(on n1 fulcrum jobs --name sum)"
}

has_checkpoint() { # NAME
  [[ $(on n1 fulcrum jobs --name "$1") == *'its last checkpoint'* ]]
}

cut_the_power_below_a_job() {
  if [ "$(figure node)" = n3 ]; then
    say "the counter has no checkpoints, so it leaves n3 before the power failure:  fulcrum migrate $counter home"
    on n1 fulcrum migrate "$counter" home
  fi
  say 'on n3 and n2: two MPI ranks, and a script that adds up numbers:  fulcrum run --nodes n3,n2 --protect 2s -- sh sum.sh'
  start_protected_job
  "$lab" off n3
  say "n3 has lost its power without a warning, after $(tail -n 1 "$sum_directory/sum.txt")"
  touch "$job_directory/power-has-failed"
  until_deadline 90 grep -q ' errors=0$' "$sum_directory/sum.txt" || die 'the protected job has not restarted'
  say 'the job has restarted from its checkpoint, and its files are as if it had run once:'
  # mpirun and its child both set the child's process group. If the child is quicker, mpirun reports a harmless failure.
  grep -v 'setpgid(.*) failed in parent' "$sum_directory/sum.txt"
  [ "$(cat "$sum_directory/sum") $(grep -cE '^(step |round_trips: )' "$sum_directory/sum.txt")" = '78 13' ] ||
    die 'the files of the protected job are wrong'
  "$lab" on n3
}

# A node with a limit has its own control groups. Without them, it shows the memory and the pressure of the machine.
start_nodes() {
  local limit=()
  if [ -w /sys/fs/cgroup/memory ] || [ -w /sys/fs/cgroup/cgroup.subtree_control ]; then
    limit=(--memory "$(awk '/^MemTotal/ { share = int($2 / 1024 / 3); print (share < 1024 ? 1024 : share) }' /proc/meminfo)")
  else
    echo 'this machine offers no cgroups, so each node shows the memory and the pressure of the whole machine'
  fi
  "$lab" down
  "$lab" up --nodes 3 --while $$ "${limit[@]}"
}

main() {
  case $* in
    '' | --once) ;;
    -h | --help)
      usage
      exit 0
      ;;
    *)
      usage >&2
      exit 2
      ;;
  esac
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT TERM
  say 'three nodes, each with its own network, host name, files in /tmp, processes and clock'
  start_nodes
  say 'on n1: python3 counts, tar and xz pack /usr/lib, sqlite3 builds a database, bc computes pi'
  start_programs
  on n1 fulcrum ps
  if [ -n "${DISPLAY:-}" ]; then
    say 'the console: drag a chip onto another node'
  else
    say 'the console, on a virtual display'
  fi
  start_console
  move_the_counter
  if until_deadline "$picture_seconds" test -s "$picture"; then
    say "picture of the console: $picture"
  else
    say "the console has not stored its picture; see $console_log"
  fi
  reboot_two_nodes
  switch_off_the_node_of_mpirun
  cut_the_power_below_a_job
  until_deadline 20 grew_by_four "$(lines_counted)" || die 'the counter has stopped counting'
  on n1 fulcrum ps
  [ "${1:-}" != --once ] || exit 0
  say "the cluster runs until Ctrl-C. In another terminal, try for example:
   ./fulcrum lab exec n1 -- fulcrum top
   ./fulcrum lab exec n1 -- fulcrum migrate $counter n3
   ./fulcrum lab exec n1 -- fulcrum migrate $counter home
   ./fulcrum lab exec n1 -- tail -f /tmp/count.txt"
  while true; do sleep 1; done
}

main "$@"
