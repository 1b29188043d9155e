# shellcheck shell=bash
# Provides a display for scripts that open windows.

# Starts Xvfb on a free display, without key repeat (-r), and exports DISPLAY. Xvfb ends with the calling script.
# It does not reset after its last client, because a reset drops a client that is just connecting.
start_xvfb() {
  local ready number
  exec {ready}< <(exec Xvfb -r -noreset -displayfd 1 -screen 0 1600x1000x24 -nolisten tcp 2>/dev/null)
  # shellcheck disable=SC2064
  trap "kill $! 2>/dev/null" EXIT
  read -r -t 60 number <&"$ready" || return 1
  export DISPLAY=:$number
}
