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

#include "guard_state.h"
#include "processes.h"

#define DEVICE "/dev/fuse"

static _Atomic int source = GUARD_LISTENER;
static int queue[2];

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
	memset(call, 0, sizeof(*call));
	return ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_RECV, call) == 0;
}

static void *sort_calls(void *unused)
{
	struct seccomp_notif call;

	process_use_rights(true);
	for (;;) {
		if (!receive(&call))
			continue;
		if (is_of_server(&call))
			ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_SEND,
			      &(struct seccomp_notif_resp){.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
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
