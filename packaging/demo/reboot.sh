# shellcheck shell=bash disable=SC2154
# A part of demo.sh: moves one program, reboots two nodes below a job, and switches off the node with the mpirun of an MPI job.

# Starts a managed program on n1. Its pid and its output are in the /tmp of n1.
start() { # NAME SHELL-COMMAND
  on n1 sh -c "cd /tmp; $2" >/dev/null 2>&1 &
  disown # otherwise, bash reports when it is killed
  until_deadline 10 on n1 test -s "/tmp/$1.pid" || die "the program '$1' did not start"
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
  install -d -o nobody "$mpi_directory"
  compile round_trips round_trips
  on n2 setpriv --reuid=nobody --regid=nogroup --clear-groups env -C "$mpi_directory" HOME="$mpi_directory" \
    bash -c 'for fd in {3..254}; do exec {fd}>&-; done
    exec fulcrum run --name mpi --nodes n2,n3 -- mpirun --map-by node --bind-to none -n 2 ../round_trips 16 end >>mpi.txt 2>&1' \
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

play() {
  start_three_nodes
  say 'on n1: python3 counts, tar and xz pack /usr/lib, sqlite3 builds a database, bc computes pi'
  start_programs
  on n1 fulcrum ps
  start_console --moves 1
  caption overview 'A program migrates while it counts'
  move_the_counter
  await_picture
  caption overview 'A rolling reboot: each node loses its power, and the jobs continue'
  reboot_two_nodes
  caption overview 'An MPI job outlives the node with its mpirun'
  switch_off_the_node_of_mpirun
  until_deadline 20 grew_by_four "$(lines_counted)" || die 'the counter has stopped counting'
  on n1 fulcrum ps
  caption overview 'All programs still run. Drag one onto another node'
}
