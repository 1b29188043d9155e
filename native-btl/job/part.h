/* Starts the parts of a job with a job network (docs/engineers/parts.md). Each failure ends the process. */
#ifndef FULCRUM_PART_H
#define FULCRUM_PART_H

/* Enters the network, the host name and the mounts that a process holds. Requires root. */
void part_enter(const char *caretaker_pid);

/* Becomes the server of a part that runs no command of its own. `variables` ends with NULL. */
_Noreturn void part_become_server(const char *tools, char *const *variables);

/* Starts the server of the first part, which ends with this process. Puts the job's ssh in front of PATH. */
void part_begin_first(const char *tools);

#endif
