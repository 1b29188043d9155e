/*
 * Finds the jobs that are leaving this node, by the control groups that InterimGroup.java creates. So the answers are
 * also right while the runtime is down.
 */
#ifndef FULCRUM_SLURM_LEAVING_H
#define FULCRUM_SLURM_LEAVING_H

#include <stdbool.h>

/* Returns whether the job of this proxy has begun to leave its allocation. Its processes may be gone already. */
bool leaving_has_begun(void);

/*
 * The guard of an Epilog. Returns whether processes of the user are leaving this node. If so, and the caller is Slurm's
 * Epilog, a process in the background runs the calling script again when they have left.
 */
bool leaving_guards_epilog(void);

#endif
