# shellcheck shell=bash disable=SC2154,SC2034
# The verb `test`. ./fulcrum reads this file, and provides the variables and functions that are not defined here.

readonly test_usage='usage: ./fulcrum test [--all] [--near | --upgrade] [--seed N] [MAVEN-OPTIONS…]

  without options  the first tier: the quick unit and window tests and a lab test of each feature, with fixed seeds
  --all            both tiers at full size, with a random seed; after a failed run, with the seed of that run
  --near           only the test classes near the uncommitted changes, or near the last commit
  --upgrade        only the upgrade of a lab of the previous release while programs run
  --seed N         use this seed for all random choices
  -Dtest=CLASS     only these classes or methods, from either tier'
readonly failed_seed_file=$logs/failed-seed
readonly test_tools=$repository/testing/system/src/main/java/org/fulcrum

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
      -Dtest=*) maven_options+=("$1" -Dsurefire.failIfNoSpecifiedTests=false) ;;
      *) maven_options+=("$1") ;;
    esac
    shift
  done
}

# A failure that depends on the seed must not disappear in the next run. So --all keeps the seed of a failed run.
choose_seed() {
  [ -z "$seed" ] && [ -n "$all_tests" ] || return 0
  if read -r seed 2>/dev/null <"$failed_seed_file"; then
    say "repeating the seed of the last failed run; delete $failed_seed_file to get a new seed"
  else
    seed=$((RANDOM * 32768 + RANDOM + 1))
  fi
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

# Starts a display for each JVM that runs window tests, because each needs a mouse of its own. Sets `display_prefix`:
# the number of a display is this prefix and the number of the JVM, 1 or 2.
with_test_displays() {
  for display_prefix in {1..99}; do
    if start_xvfb "${display_prefix}1" && start_xvfb "${display_prefix}2"; then
      export DISPLAY=:$display
      say "windows are shown on displays :${display_prefix}1 and :${display_prefix}2 of Xvfb"
      return 0
    fi
  done
  die 1 'Xvfb did not start'
}

# Adds Maven's options for the tests near the uncommitted changes, or near the last commit when there are none.
choose_near_tests() {
  local changed near
  changed=$(cd "$repository" && git diff --name-only HEAD && git ls-files --others --exclude-standard) ||
    die 1 'test --near finds the changed files with git, but this directory is not a git clone'
  [ -n "$changed" ] || changed=$(cd "$repository" && git show --format= --name-only HEAD)
  near=$("$java_home/bin/java" "$test_tools/near/NearTests.java" "$repository" <<<"$changed") ||
    die 1 'cannot select the tests near the change'
  if [ -z "$near" ]; then
    say 'no test is near the change; run the first tier with ./fulcrum test'
    exit 0
  fi
  maven_options+=(-pl "${near%%$'\n'*}" -am "-Dtest=${near#*$'\n'}" -Dsurefire.failIfNoSpecifiedTests=false)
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

run_tests() { # ARGUMENTS…
  local status=0 scope=FIRST_TIER tests='the first tier of tests' started format_check
  read_test_options "$@"
  need_root test
  need_packages_of packaging/demo testing/lab packaging/package testing/runner
  [ "$all_tests" != yes ] || package_lists+=("$repository/testing/runner/apt-packages-all.txt")
  set_up
  started=$SECONDS
  case $selection in
    near) choose_near_tests ;;
    upgrade) maven_options+=(-Dtest=UpgradeTest -Dsurefire.failIfNoSpecifiedTests=false) ;;
  esac
  if [[ " ${maven_options[*]}" =~ \ (-Dtest=|-Dgroups=|-pl|--projects) ]]; then
    scope=SELECTION tests='the selected tests'
  elif [ -n "$all_tests" ]; then
    scope=ALL tests='all tests'
  fi
  [ "$scope" != FIRST_TIER ] || hide_unlisted_programs "$@"
  choose_seed
  with_test_displays
  mkdir -p "$logs"
  rm -f "$logs/class-times.txt"
  touch "$logs/test.started"
  say "running $tests${seed:+ with the seed $seed}; the complete log is $logs/test.log"
  check_format >"$logs/format.log" 2>&1 </dev/null &
  format_check=$!
  # After a failed test, Maven would skip all later modules and classes. So the summary finds the failures instead.
  run_maven verify -Plab,window --fail-at-end -Dmaven.test.failure.ignore=true -Dspotless.check.skip=true \
    -Ddisplay.prefix="$display_prefix" -Dfulcrum.test.times="$logs/class-times.txt" ${all_tests:+-Dfulcrum.test.all=true} \
    ${seed:+"-Dfulcrum.test.seed=$seed"} "${maven_options[@]}" 2>&1 | tee "$logs/test.log" |
    { grep --line-buffered -E "Building Fulcrum|Tests run:.* in |BUILD|^fulcrum: warning|$error_lines" || true; } |
    sed -u 's/^\[WARNING] Tests run: /[SKIPPED] Tests run: /' || status=1
  # Each module accepts a name that matches none of its tests, so Maven does not notice a misspelt name.
  if [ "$status" -eq 0 ] && [ ! -s "$logs/class-times.txt" ]; then die 2 'no test matches the selection'; fi
  if ! wait "$format_check"; then
    status=1
    { grep ERROR "$logs/format.log" || tail "$logs/format.log"; } | tee -a "$logs/test.log"
  fi
  "$java_home/bin/java" "$test_tools/summary/TestSummary.java" "$repository" "$scope" $((SECONDS - started)) "$status" ||
    status=1
  remember_seed "$scope" "$status"
  return "$status"
}
