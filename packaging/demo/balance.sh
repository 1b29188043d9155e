# shellcheck shell=bash disable=SC2154
# A part of demo.sh: the cluster balances itself. The site physics has the nodes n1 and n2, and biology has n3.

# Time for which the console shows the result of a scene, in seconds.
readonly reading_seconds=5

start_sites() {
  has_cgroups || die "this demo gives each node one CPU, which needs cgroups; './fulcrum demo reboot' works without them"
  say 'two clusters on this machine: physics with n1 and n2, and biology with n3. Each node has 1 CPU and 1 GiB'
  # The nodes share the CPUs of this machine, so a measured speed would depend on the others.
  "$lab" up --site physics:2 --site biology:1 --cpus 1 --memory 1024 --automation full --while $$ \
    --config 'n1: speed=1' --config 'n2: speed=1' --config 'n3: speed=1'
}

# Starts a command as the user nobody, without the descriptors of this shell. Its output is in NAME.txt.
start_job() { # NODE NAME CMD…
  local node=$1 name=$2
  shift 2
  on "$node" setpriv --reuid=nobody --regid=nogroup --clear-groups env -C "$work_directory" HOME="$work_directory" \
    bash -c 'for fd in {3..254}; do exec {fd}>&-; done; exec "$@" >"$0.txt" 2>&1' "$name" "$@" >/dev/null 2>&1 &
  disown
}

# Starts work.py under another name.
start_work() { # NODE NAME busy|MIB,MIB-PER-SECOND [OPTION…]
  install -m 755 "$repository/packaging/demo/work.py" "$work_directory/$2"
  start_job "$1" "$2" env WORK="$3" fulcrum run "${@:4}" -- "./$2"
  until_deadline 30 grep -qx ready "$work_directory/$2.txt" || die "$2 did not start: $(cat "$work_directory/$2.txt")"
}

end_work() { # NAME…
  local name
  for name; do touch "$work_directory/$name.end"; done
  for name; do
    until_deadline 30 grep -qx correct "$work_directory/$name.txt" || die "$name has failed: $(cat "$work_directory/$name.txt")"
  done
}

# Prints the latest decision that matches, with the line about its gain.
decision() { # PATTERN
  local all
  all=$(on n1 fulcrum decisions) && grep -m 1 -A 1 -E "$1" <<<"$all"
}

has_decided() { # PATTERN
  decision "$1" >/dev/null
}

has_outcome() { # PATTERN
  [[ $(decision "$1") == *' → '* ]]
}

await_decision() { # PATTERN FAILURE
  until_deadline 90 has_decided "$1" || die "$2: $(on n1 fulcrum decisions)"
}

show_decision() { # PATTERN
  until_deadline 90 has_outcome "$1" || die "the migration has no outcome: $(on n1 fulcrum decisions)"
  decision "$1"
}

mpi_job_spreads() {
  local plan='ago: .*climate' speedup
  compile solver work/climate
  caption overview '1. An MPI job starts on one node, and spreads by itself'
  # The job's first seconds on one node are worth seeing.
  on n1 fulcrum policy automation=manual >/dev/null
  start_job n1 climate fulcrum mpirun -n 2 ./climate 1 4 4
  sleep "$reading_seconds"
  on n1 fulcrum policy automation=full >/dev/null
  await_decision "$plan" 'the MPI job has not spread'
  show_decision "$plan"
  speedup=$(decision "$plan" | sed -n 's/.*; measured \([0-9]*\.[0-9]*\).*/\1/p')
  [ -n "$speedup" ] || die 'the speed of the MPI job was not measured'
  if awk "BEGIN { exit !($speedup > 1.05) }"; then
    caption decisions "1. The MPI job now runs $speedup times as fast"
  else
    caption decisions "1. The MPI job runs $speedup times as fast, because this machine has no idle CPU for the second node"
  fi
  sleep "$reading_seconds"
  await_picture
  on n1 pkill -USR1 -x climate
  until_deadline 30 grep -q ' errors=0 ' "$work_directory/climate.txt" || die "the MPI job has failed: $(cat "$work_directory/climate.txt")"
}

memory_runs_short() {
  caption overview '2. The memory of n1 grows towards its threshold, so a process will leave'
  # Both programs must start on n1, so load balancing pauses meanwhile.
  on n1 fulcrum policy memoryThreshold=0.7 automation=manual >/dev/null
  start_work n1 cache 250,1000
  start_work n1 mesh 420,20
  on n1 fulcrum policy automation=full >/dev/null
  await_decision 'short of memory' 'no process has left n1'
  caption overview '2. A process has left n1 before its memory ran out'
  show_decision 'short of memory'
  end_work cache mesh
}

runs_on() { # NODE
  grep -qE "\"node\": \"$1\"" <<<"$(on n1 fulcrum ps --json)"
}

second_cluster_lends_its_node() {
  local name
  caption sites '3. physics has more work than CPUs, so biology lends its node'
  for name in sweep-a sweep-b sweep-c; do start_work n1 "$name" busy --other-clusters; done
  until_deadline 90 runs_on n3 || die "no program has gone to biology: $(on n1 fulcrum decisions)"
  decision 'to n3' || true
  sleep "$reading_seconds"
  caption sites '3. biology starts its own job, and takes its node back'
  start_work n3 genome busy
  await_decision 'higher priority' 'biology has not taken its node back'
  show_decision 'higher priority'
  ! runs_on n3 || die 'a guest is still on the node of biology'
  end_work sweep-a sweep-b sweep-c genome
}

is_home_of_render() { # NODE
  [ "$(on n1 fulcrum jobs --name render -o home --no-headers)" = "$1" ]
}

visitor_takes_over() {
  start_work n1 render busy --name render --no-auto
  caption overview '4. Your turn: drag the job render onto n2. Then press Maintenance on n2, and choose Switch off'
  [ -n "$once" ] || return 0
  say 'the demo does both:  fulcrum migrate render n2;  fulcrum drain n2 --jobs --wait'
  on n1 fulcrum migrate render n2
  until_deadline 20 is_home_of_render n2 || die 'the job has not arrived on n2'
  on n1 fulcrum drain n2 --jobs --wait
  until_deadline 20 is_home_of_render n1 || die 'the job has not left n2'
  end_work render
}

play() {
  work_directory=$job_directory/work
  install -d -o nobody "$work_directory"
  start_sites
  start_console --moves 1
  mpi_job_spreads
  memory_runs_short
  second_cluster_lends_its_node
  visitor_takes_over
}
