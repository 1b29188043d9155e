# shellcheck shell=bash
# A part of lab.sh: the processes that keep the namespaces.

start_time() { # PID; prints nothing if the process is gone or a zombie
  local line=
  local -a fields
  read -r -d '' line 2>/dev/null <"/proc/$1/stat" || [ -n "$line" ] || return 0
  # Reads fields 3 and 22 of proc(5). The name in field 2 can contain any characters, so the fields are counted after
  # its last bracket.
  read -r -a fields <<<"${line##*) }"
  [ "${fields[0]}" = Z ] || printf '%s\n' "${fields[19]}"
}

# Saves a pid with the start time of the process and the id of the boot. The pid alone could belong to another process
# later.
remember() { # FILE PID
  printf '%s %s %s\n' "$2" "$(start_time "$2")" "$(cat /proc/sys/kernel/random/boot_id)" >"$1"
}

# Prints the saved pid if the process still exists.
recall() { # FILE
  local pid started boot this_boot
  read -r pid started boot 2>/dev/null <"$1" || return 1
  read -r this_boot </proc/sys/kernel/random/boot_id
  [ -n "$started" ] && [ "$boot" = "$this_boot" ] &&
    [ "$(start_time "$pid")" = "$started" ] && printf '%s\n' "$pid"
}

until_deadline() { # SECONDS CMD…
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.05
  done
}

# Starts a process in its own namespaces, detached from this script's terminal, lock and pipes.
detach() { # UNSHARE-OPTIONS… -- CMD…
  FULCRUM_LAB_MARK=$state setsid unshare "$@" </dev/null >>"$state/lab.log" 2>&1 9>&- &
  disown # otherwise, bash reports when they are killed
}
