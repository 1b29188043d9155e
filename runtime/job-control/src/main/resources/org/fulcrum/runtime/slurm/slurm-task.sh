#!/bin/sh
# The TaskProlog of an inner Slurm. Lets the task's commands reach the site's Slurm, and runs the site's TaskProlog.
# The task may have none of the job's variables, so slurm-daemons.sh has stored the site's values in a file.

# shellcheck source=/dev/null
. "${SLURM_CONF%/*}/site"

restore() { # NAME VALUE
  if [ -n "$2" ]; then
    export "$1=$2" && printf 'export %s=%s\n' "$1" "$2"
  else
    unset "$1" && printf 'unset %s\n' "$1"
  fi
}

restore SLURM_CONF "${settings-}"
restore SLURM_CONF_SERVER "${server-}"
restore SLURM_WORKING_CLUSTER ''
for name in ${job_variables-}; do
  restore "${name%%=*}" "${name#*=}"
done
[ -z "${prolog-}" ] || exec "$prolog"
