/* The output files of a proxy. On NFS, the rollback of a protected job replaces them by copies. */
#ifndef FULCRUM_SLURM_OUTPUT_H
#define FULCRUM_SLURM_OUTPUT_H

/* Opens the job's own output again, if a handover has given Slurm other files to truncate. */
void output_leave_side_files(void);

/* Truncates the files that output_leave_side_files has opened, as Slurm does for a script that starts again. */
void output_begin_again(void);

/* Stores the paths of the standard output and the standard error. */
void output_remember(void);

/* Opens those of the two streams again whose paths lead to other files now. */
void output_reopen(void);

#endif
