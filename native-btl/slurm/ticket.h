/* Finds out whether a proxy must start its script, or wait for a job that has started in an earlier allocation. */
#ifndef FULCRUM_SLURM_TICKET_H
#define FULCRUM_SLURM_TICKET_H

#include <stdbool.h>
#include <time.h>

/*
 * Returns the id in Fulcrum of the job to wait for, or NULL. After a requeue, this asks the node, or else Slurm. If
 * neither answers for 30 min, the process ends, because a script must never run twice.
 */
const char *ticket_awaited_job(void);

/* Gives up the allocation of a job that has run before, and holds the job, if the node has been silent for 5 min. */
void ticket_hold_if_abandoned(time_t silent_seconds);

/* After ticket_awaited_job: returns the id that a new job gets if it must start in a job network, or NULL. */
const char *ticket_network_job(void);

/* After ticket_awaited_job: returns whether that job continues from a checkpoint. */
bool ticket_is_of_restart(void);

/* After the script was killed: returns the id of the job if it is only stored for its first checkpoint, or NULL. */
const char *ticket_stored_job(void);

/* After SIGTERM: returns whether Slurm has requeued a protected job. The node has then killed the job's processes. */
bool ticket_job_is_aborted(void);

/* Returns whether the job has asked for protection, or continues a stored job that may have done so. */
bool ticket_may_be_protected(void);

/* After the decision about the job network: prints a warning if the job may not get the total time that it asks for. */
void ticket_check_total_time(void);

/* Prints the command that continues the job, if the job was stored at its time limit. */
void ticket_report_timeout(void);

#endif
