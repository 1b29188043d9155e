#define _GNU_SOURCE
#include "witness.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "../keeper/signals.h"

/* A question is one of these, or the number of a signal. */
enum { READ_STATUS = -1, REAP = -2 };

static int channel = -1, status_channel = -1;
static pid_t witness;

static int answer(int question, pid_t script)
{
	siginfo_t end;

	if (question > 0)
		return take_pending(question);
	if (waitid(P_PID, (id_t)script, &end, WEXITED | (question == REAP ? 0 : WNOWAIT)) != 0)
		return W_EXITCODE(EX_OSERR, 0);
	return wait_status(&end);
}

void witness_serve(int proxy, void (*start_script)(void))
{
	pid_t script = start_script == NULL ? 0 : fork();
	int question = 0, result;

	if (script == 0 && start_script != NULL) {
		setpgid(0, 0);
		start_script();
	}
	if (script > 0)
		setpgid(script, script); /* the proxy may signal the group before the child has run */
	prctl(PR_SET_NAME, "fulcrum-witness");
	dup2(proxy, STDIN_FILENO);
	syscall(SYS_close_range, STDIN_FILENO + 1U, ~0U, 0U);
	send(STDIN_FILENO, &script, sizeof(script), MSG_NOSIGNAL);
	while (question != REAP && recv(STDIN_FILENO, &question, sizeof(question), 0) > 0) {
		result = answer(question, script);
		send(STDIN_FILENO, &result, sizeof(result), MSG_NOSIGNAL);
	}
	while (question != REAP && script > 0)
		pause(); /* Slurm or the runtime kills the witness with the job */
	_exit(0);
}

pid_t witness_start(void (*start_script)(void))
{
	pid_t script = -1;
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return -1;
	witness = fork();
	if (witness == 0)
		witness_serve(ends[1], start_script);
	close(ends[1]);
	channel = ends[0];
	status_channel = status_channel < 0 ? channel : status_channel;
	recv(channel, &script, sizeof(script), 0);
	return script;
}

void witness_ask_status_at(int connection)
{
	status_channel = connection;
}

static int ask(int connection, int question, int otherwise)
{
	int result = otherwise;

	if (send(connection, &question, sizeof(question), MSG_NOSIGNAL) > 0)
		recv(connection, &result, sizeof(result), 0);
	return result;
}

bool witness_has_signal(int number)
{
	return ask(channel, number, false);
}

void witness_end(void)
{
	if (status_channel != channel && witness > 0 && kill(witness, SIGKILL) == 0)
		waitpid(witness, NULL, 0);
}

int witness_status(bool reaps)
{
	int status = ask(status_channel, reaps ? REAP : READ_STATUS, W_EXITCODE(0, SIGKILL));

	if (reaps && status_channel == channel)
		waitpid(witness, NULL, 0); /* Slurm accounts the processor time of reaped children */
	return status;
}
