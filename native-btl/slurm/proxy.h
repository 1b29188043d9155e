/*
 * The proxy is the batch task of a Slurm job. It passes Slurm's signals to the script, and ends with the script's status.
 *
 * At the job's first start, the proxy starts the script. If Fulcrum has requeued the job, the script already runs, and
 * the proxy waits until Fulcrum has moved the script into the control groups of the new allocation.
 */
#ifndef FULCRUM_PROXY_H
#define FULCRUM_PROXY_H

/* argv has the proxy, the script's original first line without "#!", the script, and its arguments. */
__attribute__((noreturn)) void proxy_run(char **argv);

#endif
