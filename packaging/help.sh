# shellcheck shell=bash disable=SC2154
# The help of all verbs. It installs and builds nothing, and needs neither root nor a display. ./fulcrum reads this file,
# and provides the variables and functions that are not defined here.

usage() {
  cat <<TEXT
usage: ./fulcrum VERB [ARGUMENTS]
Live migration, checkpoint/restart and load balancing for Linux and MPI jobs.

$(<"$repository/runtime/daemon/src/main/resources/org/fulcrum/runtime/cli/verbs.txt")

  demo      start three nodes on this machine, and watch them balance themselves
  test      run the quick tests; test --all runs all of them
  lab up    start a virtual cluster; lab --help has the other actions
  bench     run benchmarks beside their baselines
  package   build the .deb and .rpm packages in target/packages
  build     build what is out of date
  gallery   show the controls of the console

Run ./fulcrum help VERB for options. demo, test, lab, bench and package need root.
TEXT
}

is_built() { # FILE
  [ -e "$1" ] && java_home=$(find_jdk)
}

help_before_build() { # VERB
  usage
  printf '\n%s\n' "The options of '$1' are in docs/reference/commands.md. After ./fulcrum build, this command lists them."
}

# Once the tool is built, it adds the names of its workloads to the text.
help_of_test_tool() { # MAIN-CLASS
  if is_built "$repository/testing/system/target/classes/org/fulcrum/${1%.*}/help.txt"; then test_tool "$1" --help; fi
  cat "$repository/testing/system/src/main/resources/org/fulcrum/${1%.*}/help.txt"
}

help_of_lab() { # ARGUMENTS…
  case ${1:-} in
    chaos) help_of_test_tool chaos.Chaos ;;
    clean-system) "$repository/testing/lab/clean-system.sh" --help ;;
    *)
      printf '%s\n' \
        'lab chaos [--help]       migrate programs or crash nodes at random, and check the results' \
        'lab clean-system RELEASE run the demo and the tests on a minimal Debian: bookworm or trixie' \
        'lab slurm-site           try the packages with the Slurm of Debian 13, in two virtual machines'
      "$repository/testing/lab/lab.sh" --help
      ;;
  esac
}

print_help() { # VERB ARGUMENTS…
  local -a words=("$@")
  case $1 in help | -h | --help) shift ;; esac
  case ${1:-} in
    '' | -* | build | package | gallery) usage ;;
    demo) "$repository/packaging/demo/demo.sh" --help ;;
    test)
      # shellcheck source=testing/runner/run-tests.sh
      source "$repository/testing/runner/run-tests.sh"
      printf '%s\n' "$test_usage"
      ;;
    lab) help_of_lab "${@:2}" ;;
    bench) help_of_test_tool bench.Bench ;;
    *)
      if [ "$1" = console ]; then
        ! is_built "$console_jar" || exec "$java_home/bin/java" -cp "$console_class_path" org.fulcrum.app.Main --help
      elif is_built "$runtime_jar"; then
        [[ $1 != @(run|mpirun) ]] || exec "$repository/native-btl/target/native/fulcrum-$1" --help
        [[ ${words[0]} != -* ]] || words[0]=help
        command_line "${words[@]}"
      fi
      help_before_build "$1"
      ;;
  esac
}
