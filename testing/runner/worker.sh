#!/usr/bin/env bash
# Runs a worker of the test runner on a display of its own, and waits until the worker's labs are gone. The worker gets
# the standard input and output of this script as descriptors 3 and 4.
#
#   worker.sh LOG COMMAND…
set -euo pipefail

read -r # the runner has attached its counter of CPU time
exec 3<&0 4>&1 </dev/null >>"$1"
shift
# shellcheck source=packaging/xvfb.sh
source "${BASH_SOURCE[0]%/*}/../../packaging/xvfb.sh"
if [ -n "${FULCRUM_TEST_DISPLAYS:-}" ]; then
  start_xvfb 3<&- 4>&- || { echo 'Xvfb did not start' && exit 1; }
fi
# By default, hwloc connects to all X servers of the machine. If another worker ends meanwhile, Xlib kills mpirun.
export HWLOC_COMPONENTS=-gl

# A command in the background would ignore these signals, and so would all programs under test.
env --default-signal=INT,QUIT "$@" &
readonly worker=$!
exec 3<&- 4>&-
wait "$worker" || true
# A lab that cannot end must not keep the runner waiting for more than 3 minutes.
for _ in {1..900}; do
  grep -qsx "$worker" /var/lib/fulcrum-lab/*/owner || break
  sleep 0.2
done
