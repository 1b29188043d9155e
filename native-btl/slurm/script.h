/*
 * Starts a batch script in a job network. Only root can enter that network, so fulcrum-job starts the script and is its
 * witness. It opens two connections to the proxy: one for the witness, and one on which the proxy sends the command.
 * Nothing of the script runs before that message. So after any earlier failure, the proxy may start the script itself.
 */
#ifndef FULCRUM_SCRIPT_H
#define FULCRUM_SCRIPT_H

#include <sys/types.h>

/* For the proxy: asks the node for the parts, and sends the command. Returns the script's pid, or -1 after a warning. */
pid_t script_start(const char *job, const char *program, char *const *command);

/* For fulcrum-job, as root in the node's network: connects to the proxy. */
void script_connect(const char *job);

/*
 * For fulcrum-job, as the owner in the job network: becomes the witness. The script's process prints its pid, waits for
 * the command, and then calls prepare.
 */
__attribute__((noreturn)) void script_await(void (*prepare)(void));

#endif
