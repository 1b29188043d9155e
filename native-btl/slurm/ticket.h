/* Finds out whether a proxy must start its script, or wait for a job that has started in an earlier allocation. */
#ifndef FULCRUM_SLURM_TICKET_H
#define FULCRUM_SLURM_TICKET_H

/*
 * Returns the id in Fulcrum of the job to wait for, or NULL. After a requeue, this asks the node, or else Slurm. If
 * neither answers for 30 min, the process ends, because a script must never run twice.
 */
const char *ticket_awaited_job(void);

/* After ticket_awaited_job: returns the id that a new job gets if it must start in a job network, or NULL. */
const char *ticket_network_job(void);

#endif
