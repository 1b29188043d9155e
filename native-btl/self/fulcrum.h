/*
 * libfulcrum: a process can ask to be moved to another node, or bring another process to its own node.
 *
 *     #include <fulcrum.h>
 *     #include <stdio.h>
 *
 *     int main(void)
 *     {
 *         char node[FULCRUM_NODE_BYTES];
 *
 *         if (fulcrum_move("best") != FULCRUM_DONE)
 *             fprintf(stderr, "staying: %s\n", fulcrum_explanation());
 *         if (fulcrum_where(node, sizeof(node)) == FULCRUM_DONE)
 *             printf("computing on %s\n", node);
 *         return 0;
 *     }
 *
 *     fulcrum sdk sdk
 *     cc prog.c -I sdk/include -L sdk/lib -lfulcrum -Wl,-rpath,'$ORIGIN/sdk/lib' -o prog
 *     fulcrum run -- ./prog
 *
 * The functions work only in a process that Fulcrum manages. Such a process was started by `fulcrum run`, was adopted,
 * or is a child of a managed process. The node learns from the kernel which process is calling. So no process can
 * pretend to be another one.
 *
 * Each function waits until the requested move has ended. For a large process, this may take minutes. Only the calling
 * thread sleeps meanwhile. Any number of threads may call the functions at the same time. After fork(2), the child may
 * call them too.
 *
 * The library stores nothing between calls. It raises and handles no signals. No descriptor survives an execve(2), and
 * no call is a cancellation point. Signal handlers must not call the functions. A call needs 10 KiB of stack.
 *
 * The environment variable FULCRUM_SOCKET contains the path of the node's socket. The default is
 * /tmp/fulcrum-UID/fulcrum.sock if the user runs a node without root, else /run/fulcrum/fulcrum.sock.
 */
#ifndef FULCRUM_H
#define FULCRUM_H

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Return values of the functions. */
enum {
	/* Success. Also returned if there was nothing to do, for example if the process was already on that node. */
	FULCRUM_DONE = 0,
	/*
	 * The request was refused, or the move failed and was rolled back. The process continues where it was.
	 * fulcrum_explanation() returns the reason.
	 */
	FULCRUM_REFUSED = 1,
	/* The argument is invalid. */
	FULCRUM_USAGE = 2,
	/* Fulcrum does not manage the calling process. */
	FULCRUM_NOT_IN_CARE = 3,
	/*
	 * No node answers; errno contains the reason. If the request was already sent, fulcrum_where() shows its result
	 * later.
	 */
	FULCRUM_NO_NODE = 69
};

/* Max length of a node's name in bytes, including the zero byte at the end. */
#define FULCRUM_NODE_BYTES 64

/*
 * Moves the calling process to a node. The argument is the name of the node, "home", or "best" for the node that is
 * best for the process now.
 */
int fulcrum_move(const char *where);

/*
 * Moves the calling process to the node of another process, for example of a process with which it communicates. The
 * other process may belong to any user. The argument is "PID" if the other process was started on the caller's home
 * node. Otherwise it is "NODE:PID", with the home node of the other process.
 */
int fulcrum_join(const char *process);

/*
 * Moves another process to the node of the calling process. The argument has the same form as in fulcrum_join. Both
 * processes must belong to the same user. This rule also applies to root.
 */
int fulcrum_invite(const char *guest);

/*
 * Writes the name of the node where the calling process is to the buffer. Returns FULCRUM_USAGE if the name is longer
 * than the buffer.
 */
int fulcrum_where(char *node, size_t size_bytes);

/*
 * Returns a text for people with the result of this thread's latest call. The text is valid until the thread's next
 * call.
 */
const char *fulcrum_explanation(void);

#ifdef __cplusplus
}
#endif

#endif
