# shellcheck shell=bash disable=SC2154,SC2034
# The verb `test`. ./fulcrum reads this file, and provides the variables and functions that are not defined here.

readonly test_usage='usage: ./fulcrum test [--all] [--near | --upgrade] [--seed N] [MAVEN-OPTIONS…]

  without options  the first tier: the quick unit and window tests and a lab test of each feature, with fixed seeds
  --all            both tiers at full size, with a random seed; after a failed or interrupted run, with its seed
  --near           only the test classes near the uncommitted changes, or near the last commit
  --upgrade        only the upgrade of a lab of the previous release while programs run
  --seed N         use this seed for all random choices
  -Dtest=CLASS     only these classes or methods, from either tier

After a failed or interrupted run, the same command runs only the classes that have not passed.'
readonly failed_seed_file=$logs/failed-seed
readonly stored_results=$logs/test-results

all_tests=
seed=
selection=       # near or upgrade
maven_options=() # options that select tests or come from the caller

read_test_options() { # ARGUMENTS…
  while [ $# -gt 0 ]; do
    case $1 in
      --all) all_tests=yes ;;
      --near | --upgrade)
        [ -z "$selection" ] || die 2 '--near and --upgrade cannot be combined'
        selection=${1#--}
        ;;
      --seed)
        shift
        set -- "-Dfulcrum.test.seed=${1:-}" "${@:2}"
        continue
        ;;
      --seed=* | -Dfulcrum.test.seed=*)
        seed=${1#*=}
        [[ $seed =~ ^[1-9][0-9]{0,17}$ ]] || die 2 "the seed must be a positive number of at most 18 digits, not '$seed'"
        ;;
      *) maven_options+=("$1") ;;
    esac
    shift
  done
}

# A failure that depends on the seed must not disappear in the next run. So --all keeps its seed until it is green.
choose_seed() { # SCOPE
  if [ -z "$seed" ] && [ -n "$all_tests" ]; then
    if read -r seed 2>/dev/null <"$failed_seed_file"; then
      say "repeating the seed of the last run, which was not green; delete $failed_seed_file to get a new seed"
    else
      seed=$((RANDOM * 32768 + RANDOM + 1))
    fi
  fi
  [ "$1" != ALL ] || [ -e "$failed_seed_file" ] || printf '%s\n' "$seed" >"$failed_seed_file"
}

# Saves the seed of a failed run. Forgets it when all tests have passed with it.
remember_seed() { # SCOPE STATUS
  [ -n "$seed" ] || return 0
  if [ "$2" -ne 0 ]; then
    printf '%s\n' "$seed" >"$failed_seed_file"
    say "the seed was $seed; the next ./fulcrum test --all repeats it, as --seed $seed does in any clone"
  elif [ "$1" = ALL ] && [ "$seed" = "$(cat "$failed_seed_file" 2>/dev/null)" ]; then
    rm "$failed_seed_file"
  fi
}

# Prints a name that changes with the sources and with the options. Outside of a git clone, each run gets a new name.
name_of_run() { # OPTIONS…
  {
    printf '%s\n' "$@"
    (cd "$repository" && git rev-parse 'HEAD^{tree}' && git diff --binary HEAD &&
      git ls-files -z --others --exclude-standard | xargs -0r sha256sum) 2>/dev/null || date +%s%N
  } | sha256sum | cut -c1-16
}

# Adds Maven's options for the tests near the uncommitted changes, or near the last commit when there are none.
choose_near_tests() {
  local changed near
  changed=$(cd "$repository" && git diff --name-only HEAD && git ls-files --others --exclude-standard) ||
    die 1 'test --near finds the changed files with git, but this directory is not a git clone'
  [ -n "$changed" ] || changed=$(cd "$repository" && git show --format= --name-only HEAD)
  near=$("$java_home/bin/java" "$repository/testing/system/src/main/java/org/fulcrum/near/NearTests.java" "$repository" <<<"$changed") ||
    die 1 'cannot select the tests near the change'
  if [ -z "$near" ]; then
    say 'no test is near the change; run the first tier with ./fulcrum test'
    exit 0
  fi
  maven_options+=(-pl "${near%%$'\n'*}" -am "-Dtest=${near#*$'\n'}")
  say "tests near the change: $(tr ',' '\n' <<<"${near#*$'\n'}" | sed 's/.*\.//' | xargs)"
}

# Checks the format of the sources with the processor time that the build leaves idle. Must run in the background.
check_format() {
  renice -n 19 -p "$BASHPID" || true
  run_maven com.diffplug.spotless:spotless-maven-plugin:check "${maven_options[@]}"
}

# Starts this command again, with only the programs that a fresh machine would have.
hide_unlisted_programs() { # ARGUMENTS…
  [ -z "${FULCRUM_LISTED_PROGRAMS:-}" ] || return 0
  FULCRUM_JAVA_HOME=$java_home exec "$repository/testing/runner/listed-programs.py" "${package_lists[@]}" -- \
    "$repository/fulcrum" test "$@"
}

# Builds the product, the tests and the runner. Each module describes the JVM of its tests in target/test-jvm.txt.
build_tests() {
  local -a runner=()
  [[ ! " ${maven_options[*]}" =~ \ (-pl|--projects) ]] || runner=(-pl testing/runner)
  rm -f "$repository"/{*,runtime/*,testing/*}/target/test-jvm.txt
  run_maven verify -Ptest-runner -Dspotless.check.skip=true "${maven_options[@]}" "${runner[@]}"
}

run_queue() { # SCOPE START-SECONDS FORMAT-STATUS
  local option results scratch output copy runner status=0
  local -a properties=(${all_tests:+-Dfulcrum.test.all=true} ${seed:+"-Dfulcrum.test.seed=$seed"})
  for option in "${maven_options[@]}"; do [[ $option != -D* ]] || properties+=("$option"); done
  results=$stored_results/$(name_of_run "${properties[@]}" "${maven_options[@]}")
  mkdir -p "$stored_results" /var/cache/fulcrum-lab
  find "$stored_results" -type f -mtime +7 -delete
  [ -n "$(ls "$stored_results")" ] || rm -rf "$logs/test-logs"
  scratch=$(mktemp -d /var/cache/fulcrum-lab/tests.XXXXXX)
  exec {output}> >(tee --ignore-interrupts "$logs/test.log")
  copy=$!
  # Without the warm-up, the start of a node takes less than half of the CPU time.
  # Tests fork processes with threads on purpose. Python warns about that since 3.12.
  FULCRUM_LAB_WARM_UP=no PYTHONWARNINGS='ignore:This process:DeprecationWarning' FULCRUM_TEST_DISPLAYS=yes \
    "$java_home/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    -cp "$(sed -n '2s/^[^:]*test-classes://p' "$repository/testing/runner/target/test-jvm.txt")" org.fulcrum.runner.TestRunner \
    "$repository" "$1" "$results" $((SECONDS - $2)) "$3" "-Dfulcrum.test.scratch=$scratch" "${properties[@]}" \
    </dev/null >&"$output" &
  runner=$!
  exec {output}>&-
  # After a signal, the runner first ends its workers and their labs.
  # shellcheck disable=SC2064
  trap "kill $runner 2>/dev/null; wait $runner || true" INT TERM HUP
  wait "$runner" || status=$?
  trap - INT TERM HUP
  wait "$copy" || true
  rm -rf "$scratch"
  return "$status"
}

run_tests() { # ARGUMENTS…
  local status=0 format_status=0 scope=FIRST_TIER tests='the first tier of tests' started format_check
  read_test_options "$@"
  need_root test
  need_packages_of packaging/demo testing/lab packaging/package testing/runner
  [ "$all_tests" != yes ] || package_lists+=("$repository/testing/runner/apt-packages-all.txt")
  set_up
  started=$SECONDS
  case $selection in
    near) choose_near_tests ;;
    upgrade) maven_options+=(-Dtest=UpgradeTest) ;;
  esac
  if [[ " ${maven_options[*]}" =~ \ (-Dtest=|-Dgroups=|-pl|--projects) ]]; then
    scope=SELECTION tests='the selected tests'
  elif [ -n "$all_tests" ]; then
    scope=ALL tests='all tests'
  fi
  [ "$scope" != FIRST_TIER ] || hide_unlisted_programs "$@"
  mkdir -p "$logs"
  choose_seed "$scope"
  check_format >"$logs/format.log" 2>&1 </dev/null &
  format_check=$!
  if ! watched 'building the tests' "$logs/build.log" build_tests || { [ -n "$all_tests" ] &&
    ! watched 'building with sanitizers' "$logs/sanitizers.log" "$repository/native-btl/src/test/build-sanitized.sh"; }; then
    kill "$format_check" 2>/dev/null || true
    exit 1
  fi
  grep '^fulcrum: warning' "$logs/build.log" >&2 || true
  wait "$format_check" || { format_status=1 && { grep ERROR "$logs/format.log" || tail "$logs/format.log"; } >&2; }
  say "running $tests${seed:+ with the seed $seed}; the output of each class is in $logs/test-logs"
  run_queue "$scope" "$started" "$format_status" || status=$?
  [ "$status" = 2 ] || remember_seed "$scope" "$status"
  return "$status"
}
