/*
 * Lets a job get the signal of `sbatch --signal` only once per time limit, although Slurm sends it again after each
 * requeue. No command of Slurm shows that signal. But it arrives together with SIGCONT, unlike one from scancel.
 */
#ifndef FULCRUM_SLURM_WARNING_H
#define FULCRUM_SLURM_WARNING_H

#include <stdbool.h>

/*
 * Must follow each signal that a task has read. Returns whether the job has got this signal in an earlier allocation.
 * With may_repeat, this asks the node, and may wait 1 s for SIGCONT.
 */
bool warning_is_repeated(int number, bool may_repeat);

#endif
