#define _GNU_SOURCE
#include "call_source.h"

#include <fcntl.h>
#include <pthread.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sysexits.h>
#include <unistd.h>

#include "processes.h"

#define DEVICE "/dev/fuse"

/* With a FUSE server, this many later calls may have been received while one has waited. */
enum { MAX_ORPHAN_AGE = 1 << 16 };

static _Atomic int source = GUARD_LISTENER;
static int queue[2];
static struct guard_state *state;
static uint64_t last_inherited_id;

static uint64_t last_id(void)
{
	return state->received.id ?: state->earlier_id;
}

void call_source_start(struct guard_state *shared)
{
	state = shared;
	last_inherited_id = last_id();
}

static void let_continue(uint64_t id)
{
	ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_SEND, &(struct seccomp_notif_resp){.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
}

/* The ids of calls ascend by one. The kernel ignores an answer for which no call waits. */
void call_source_release_orphans(void)
{
	for (uint64_t age = 0; last_inherited_id != 0 && age < MAX_ORPHAN_AGE; age++)
		let_continue(last_inherited_id - age);
}

/* libfuse opens its device before the mount, and again for each new thread. Its other threads wait meanwhile. */
static bool may_open_device(const struct seccomp_notif *call)
{
	return call->data.nr == SYS_openat && (call->data.args[2] & ~(__u64)O_CLOEXEC) == O_RDWR;
}

/* The memory of other processes may lie in the image, so the program is checked first. */
static bool is_of_server(const struct seccomp_notif *call)
{
	char path[sizeof(DEVICE)];
	struct iovec local = {path, sizeof(path)}, remote = {(void *)call->data.args[1], sizeof(path)};

	if (call->data.nr == SYS_rt_sigaction)
		return process_serves_image((pid_t)call->pid);
	return may_open_device(call) && process_serves_image((pid_t)call->pid) &&
	       process_vm_readv((pid_t)call->pid, &local, 1, &remote, 1, 0) == sizeof(path) && memcmp(path, DEVICE, sizeof(path)) == 0;
}

static bool receive(struct seccomp_notif *call)
{
	state->earlier_id = last_id();
	memset(&state->received, 0, sizeof(state->received));
	if (ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_RECV, &state->received) != 0)
		return false;
	*call = state->received;
	return true;
}

static void *sort_calls(void *unused)
{
	struct seccomp_notif call;

	process_use_rights(true);
	for (;;) {
		if (!receive(&call))
			continue;
		if (is_of_server(&call))
			let_continue(call.id);
		else if (write(queue[1], &call, sizeof(call)) != sizeof(call))
			_exit(EX_OSERR);
	}
	return unused;
}

void call_source_note_process(pid_t pid)
{
	pthread_t thread;

	if (source != GUARD_LISTENER || !process_serves_image(pid))
		return;
	if (pipe2(queue, O_CLOEXEC) != 0 || pthread_create(&thread, NULL, sort_calls, NULL) != 0)
		_exit(EX_OSERR);
	source = queue[0];
}

int call_source_descriptor(void)
{
	return source;
}

bool call_source_take(struct seccomp_notif *call)
{
	if (source != GUARD_LISTENER)
		return read(source, call, sizeof(*call)) == sizeof(*call) && ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_ID_VALID, &call->id) == 0;
	if (!receive(call))
		return false;
	if (may_open_device(call))
		call_source_note_process((pid_t)call->pid);
	return true;
}
