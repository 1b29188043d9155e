/*
 * The remote shell between the parts of a job (docs/engineers/parts.md). Both ends belong to the job, and move with it.
 *
 * The client sends the job's secret, its command and its environment, each with a zero byte, and then an empty text.
 * All further bytes are the command's input. The server answers with frames.
 */
#ifndef FULCRUM_SHELL_H
#define FULCRUM_SHELL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SHELL_PORT 7822
#define SECRET_VARIABLE "FULCRUM_PART_SECRET"
#define TOOLS_VARIABLE "FULCRUM_PART_TOOLS"

/* Exit status after an error of the shell itself, as in ssh(1). */
#define EXIT_SHELL 255

enum { MAX_FRAME_BYTES = 32 << 10 };

/* `length` bytes of standard output or standard error follow. In the last frame, the stream is 0 and `length` is the status. */
struct frame_head {
	uint32_t stream;
	uint32_t length;
};

bool write_all(int fd, const void *data, size_t bytes);
bool read_all(int fd, void *data, size_t bytes);

/* Serves until the process with this pidfd has ended. With -1, serves until it is killed. */
_Noreturn void serve(int first_process);

/* Acts as the program `name`, which is ssh or rsh. */
_Noreturn void call(const char *name, char **arguments);

#endif
