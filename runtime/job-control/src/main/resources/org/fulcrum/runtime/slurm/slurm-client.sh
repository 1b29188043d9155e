#!/bin/sh
# Runs a command of Slurm in a job network (docs/engineers/parts.md). A command that acts on the job's steps reaches the
# inner Slurm, and starts it if necessary. InnerSlurm.java defines the variables.
#
#   slurm-client.sh srun|sbcast|sattach|scancel ARGUMENT…

tools=${0%/*}
name=$1 && shift
array_task=${SLURM_ARRAY_JOB_ID:-none}_${SLURM_ARRAY_TASK_ID-}

# The site's Slurm has other steps under the same numbers, such as the holders.
names_own_step() { # ARGUMENT…
  for word; do
    case $word in "${SLURM_JOB_ID:-none}".[0-9]* | "$array_task".[0-9]*) return 0 ;; esac
  done
  return 1
}

case $name:${1-} in
*:-V | *:--version | *:-h | *:--help | *:--usage) exec "$tools/real/bin/$name" "$@" ;;
scancel:*) names_own_step "$@" || exec "$tools/real/bin/$name" "$@" ;;
esac

# The inner Slurm knows no arrays.
case $name in scancel | sattach)
  for word; do
    case $word in "$array_task".[0-9]*) word=$SLURM_JOB_ID.${word#*.} ;; esac
    shift && set -- "$@" "$word"
  done
  ;;
esac

directory=${FULCRUM_SLURM_DIRECTORY:?$name needs this variable of the job}
[ -e "$directory/ready" ] || "$tools/slurm-daemons.sh" start || exit 1
export SLURM_CONF="$directory/slurm.conf"
unset SLURM_WORKING_CLUSTER SLURM_STEPMGR SLURM_CONF_SERVER
[ ! -e "$directory/slurm.key" ] || export LD_PRELOAD="$tools/inner-slurm.so${LD_PRELOAD:+:$LD_PRELOAD}"
exec "$tools/real/bin/$name" "$@"
