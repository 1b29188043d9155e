#!/bin/bash
# Stands in for fulcrum-slurm after the package fulcrum-node has been removed. Delete this file when slurm.conf, your
# Prolog and your Epilog no longer need it, and no job from before Fulcrum 0.4 waits.
case ${1-} in
  '') exit 0 ;; # as the Prolog
  /*) ;;        # in the first line of a batch script
  *) exit 1 ;;  # no job is leaving
esac
# FALLBACK: the build inserts the commands of job_submit.lua here.
[[ $1 =~ ^([^[:blank:]]+)[[:blank:]]*(.*)$ ]]
exec "${BASH_REMATCH[1]}" ${BASH_REMATCH[2]:+"${BASH_REMATCH[2]}"} "${@:2}"
