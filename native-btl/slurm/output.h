/* The output files of a proxy. On NFS, the rollback of a protected job replaces them by copies. */
#ifndef FULCRUM_SLURM_OUTPUT_H
#define FULCRUM_SLURM_OUTPUT_H

/* Stores the paths of the standard output and the standard error. */
void output_remember(void);

/* Opens those of the two streams again whose paths lead to other files now. */
void output_reopen(void);

#endif
