# shellcheck shell=bash disable=SC2154
# A part of demo.sh: cuts the power below a protected MPI job.

# Each step appends to one file, and replaces another one. A step that ran twice would show in both.
start_protected_job() {
  compile round_trips round_trips
  sum_directory=$job_directory/sum
  install -d -o nobody "$sum_directory"
  cat >"$sum_directory/sum.sh" <<'END'
mpirun --map-by node --bind-to none --mca mpi_yield_when_idle 1 -n 2 ../round_trips 16 end >mpi.txt &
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

play() {
  start_three_nodes
  start_console
  caption overview 'A protected MPI job survives a power failure without any warning'
  cut_the_power_below_a_job
  caption decisions 'The job has restarted from its checkpoint, and its files are as if it had run once'
  await_picture
}
