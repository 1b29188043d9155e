/*
 * Tests system calls at the limits of their arguments: calls that fail but still write a result, messages longer than
 * their buffer, buffers that are only partly mapped, large reads from devices, and the scheduling of another process.
 */
#include "calls.h"

#include <arpa/inet.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/keyctl.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/xattr.h>

#define PAGE 4096L
#define LARGE_BYTES (8L << 20) /* more than one forwarded call can transfer */
#define NR_LSM_LIST_MODULES 461

struct attributes { /* struct sched_attr of linux/sched/types.h, with additional space at the end */
	uint32_t size, policy;
	uint64_t flags;
	int32_t nice;
	uint32_t priority;
	uint64_t runtime, deadline, period;
	uint32_t util_min, util_max;
	uint64_t additional[8];
};

static pid_t child;
static char *memory; /* two pages; the next page is not mapped */
static char *large;

#define FAILS(call, error) CHECK((call) == -1 && errno == (error))

static void handles(void)
{
	struct {
		struct file_handle head;
		unsigned char room[MAX_HANDLE_SZ];
	} handle = {.head.handle_bytes = 0};
	int mount = -1;

	if (name_to_handle_at(AT_FDCWD, "/tmp", &handle.head, &mount, 0) == -1 && errno == EOVERFLOW) {
		CHECK(handle.head.handle_bytes > 0 && handle.head.handle_bytes <= MAX_HANDLE_SZ);
		CHECK(mount != -1);
		CHECK(name_to_handle_at(AT_FDCWD, "/tmp", &handle.head, &mount, 0) == 0);
	}
}

static void capabilities(void)
{
	struct __user_cap_header_struct header = {0, 0};
	struct __user_cap_data_struct data[2];

	FAILS(syscall(SYS_capget, &header, data), EINVAL);
	CHECK(header.version == _LINUX_CAPABILITY_VERSION_3);
	header.version = 7;
	CHECK(syscall(SYS_capget, &header, NULL) == 0);
	CHECK(header.version == _LINUX_CAPABILITY_VERSION_3);
	header.version = 7;
	FAILS(syscall(SYS_capset, &header, data), EINVAL);
	CHECK(header.version == _LINUX_CAPABILITY_VERSION_3);
}

static void attributes_of_threads(void)
{
	const pid_t pids[] = {0, child};
	const uint32_t sizes[] = {7, sizeof(struct attributes), 1 << 20};

	for (int i = 0; i < 6; i++) {
		struct attributes attributes = {.size = sizes[i / 2], .additional = {1}};

		FAILS(syscall(SYS_sched_setattr, pids[i % 2], &attributes, 0), E2BIG);
		CHECK(attributes.size >= 48 && attributes.size < sizeof attributes);
	}
	for (int i = 0; i < 2; i++) {
		struct attributes unsized = {.policy = i == 0 ? SCHED_BATCH : SCHED_OTHER};

		CHECK(syscall(SYS_sched_setattr, child, &unsized, 0) == 0);
		CHECK(sched_getscheduler(child) == (int)unsized.policy);
	}
}

static void keys(void)
{
	char text[8] = "xxxxxxx";
	long key = syscall(SYS_add_key, "user", "edge", "0123456789", 10L, KEY_SPEC_PROCESS_KEYRING);

	if (key > 0) {
		CHECK(syscall(SYS_keyctl, KEYCTL_READ, key, text, 4L) == 10 && strcmp(text, "xxxxxxx") == 0);
		CHECK(syscall(SYS_keyctl, KEYCTL_DESCRIBE, key, text, 4L) > 10 && strcmp(text, "xxxxxxx") == 0);
	}
}

static void lengths(void)
{
	uint64_t modules[32];
	uint32_t size = 0;
	struct sockaddr_un name;
	socklen_t length = 1;
	gid_t groups[64];
	int count = getgroups(64, groups), type, ends[2];

	if (syscall(NR_LSM_LIST_MODULES, modules, &size, 0) == -1 && errno == E2BIG)
		CHECK(size > 0 && size % sizeof modules[0] == 0);
	CHECK(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
	CHECK(getsockname(ends[0], (struct sockaddr *)&name, &length) == 0 && length == 2);
	length = 0;
	if (count > 0) {
		FAILS(getsockopt(ends[0], SOL_SOCKET, SO_PEERGROUPS, groups, &length), ERANGE);
		CHECK(length == count * sizeof(gid_t));
	}
	length = 2;
	CHECK(getsockopt(ends[0], SOL_SOCKET, SO_TYPE, &type, &length) == 0 && length == 2);
	close(ends[0]);
	close(ends[1]);
}

static void names(void)
{
	char text[64];
	int file = memfd_create("attributes", 0);

	memset(text, 'x', sizeof text);
	FAILS(syscall(SYS_getcwd, text, 1), ERANGE);
	CHECK(text[0] == 'x');
	CHECK(readlink("/proc/self/exe", text, 3) == 3 && text[3] == 'x');
	if (fsetxattr(file, "trusted.edge", "value", 5, 0) == 0) {
		FAILS(fgetxattr(file, "trusted.edge", text, 2), ERANGE);
		CHECK(fgetxattr(file, "trusted.edge", text, 0) == 5);
		CHECK(fgetxattr(file, "trusted.edge", NULL, 0) == 5);
		CHECK(text[3] == 'x');
		FAILS(flistxattr(file, text, 2), ERANGE);
		CHECK(flistxattr(file, NULL, 0) == 13);
	}
	close(file);
}

static void queues(void)
{
	struct {
		long type;
		char text[16];
	} message = {1, "0123456789"};
	int queue = msgget(IPC_PRIVATE, 0600);

	CHECK(msgsnd(queue, &message, 10, 0) == 0);
	memset(&message, 'x', sizeof message);
	FAILS(msgrcv(queue, &message, 4, 0, IPC_NOWAIT), E2BIG);
	CHECK(msgrcv(queue, &message, 4, 0, IPC_NOWAIT | MSG_NOERROR) == 4 && memcmp(message.text, "0123xx", 6) == 0);
	FAILS(msgrcv(queue, &message, 4, 0, IPC_NOWAIT), ENOMSG);
	msgctl(queue, IPC_RMID, NULL);
}

static void children(void)
{
	siginfo_t info;
	struct rusage usage;
	int status = 77;

	memset(&info, 'x', sizeof info);
	CHECK(waitid(P_PID, child, &info, WEXITED | WNOHANG) == 0 && info.si_pid == 0 && info.si_signo == 0);
	memset(&usage, 'x', sizeof usage);
	CHECK(wait4(child, &status, WNOHANG, &usage) == 0 && status == 77);
	FAILS(wait4(1, &status, WNOHANG, &usage), ECHILD);
	CHECK(status == 77);
}

static void datagrams(int type)
{
	int ends[2];
	char text[32];
	struct iovec parts[2] = {{text, 2}, {text + 10, 2}};
	struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};

	CHECK(socketpair(AF_UNIX, type, 0, ends) == 0);
	memset(text, 'x', sizeof text);
	CHECK(send(ends[0], "0123456789", 10, 0) == 10);
	CHECK(recv(ends[1], text, 4, MSG_PEEK | MSG_TRUNC) == 10 && memcmp(text, "0123xx", 6) == 0);
	CHECK(recv(ends[1], NULL, 0, MSG_PEEK | MSG_TRUNC) == 10);
	CHECK(recv(ends[1], text, 0, MSG_PEEK | MSG_TRUNC) == 10);
	CHECK(recv(ends[1], text, 4, MSG_PEEK) == 4);
	CHECK(recvmsg(ends[1], &message, MSG_PEEK) == 4 && (message.msg_flags & MSG_TRUNC));
	CHECK(memcmp(text, "01", 2) == 0 && memcmp(text + 10, "23xx", 4) == 0);
	CHECK(recvmsg(ends[1], &message, MSG_PEEK | MSG_TRUNC) == 10 && (message.msg_flags & MSG_TRUNC));
	message.msg_iovlen = 0;
	CHECK(recvmsg(ends[1], &message, MSG_PEEK | MSG_TRUNC) == 10 && (message.msg_flags & MSG_TRUNC));
	message.msg_iovlen = 2;
	message.msg_flags = 0;
	CHECK(read(ends[1], text, 0) == 0);
	CHECK(recv(ends[1], text, sizeof text, MSG_DONTWAIT | MSG_TRUNC) == 10);
	message.msg_flags = 77;
	FAILS(recvmsg(ends[1], &message, MSG_DONTWAIT), EAGAIN);
	CHECK(message.msg_flags == 77);
	CHECK(write(ends[0], text, 0) == 0);
	if (type == SOCK_DGRAM) {
		CHECK(recv(ends[1], text, sizeof text, MSG_DONTWAIT) == 0);
		CHECK(send(ends[0], "0123456789", 10, 0) == 10);
		CHECK(send(ends[0], "abc", 3, 0) == 3);
		CHECK(recv(ends[1], text, 0, 0) == 0);
		CHECK(recv(ends[1], text, 3, MSG_DONTWAIT) == 3 && memcmp(text, "abc", 3) == 0);
	}
	close(ends[0]);
	close(ends[1]);
}

static void several_messages(void)
{
	int ends[2];
	char text[2][8];
	struct iovec parts[2] = {{text[0], 4}, {text[1], 4}};
	struct mmsghdr messages[2] = {{.msg_hdr = {.msg_iov = parts, .msg_iovlen = 1}},
				      {.msg_hdr = {.msg_iov = parts + 1, .msg_iovlen = 1}}};
	union {
		char bytes[CMSG_SPACE(sizeof(int))];
		struct cmsghdr head;
	} control = {.bytes = {0}};
	struct msghdr message = {.msg_iov = parts, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};

	memset(text, 'x', sizeof text);
	CHECK(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) == 0);
	CHECK(send(ends[0], "0123456789", 10, 0) == 10);
	CHECK(send(ends[0], "abc", 3, 0) == 3);
	CHECK(recvmmsg(ends[1], messages, 2, MSG_TRUNC, NULL) == 2);
	CHECK(messages[0].msg_len == 10 && (messages[0].msg_hdr.msg_flags & MSG_TRUNC));
	CHECK(messages[1].msg_len == 3 && !(messages[1].msg_hdr.msg_flags & MSG_TRUNC));
	CHECK(memcmp(text[0], "0123xxxx", 8) == 0 && memcmp(text[1], "abcxxxxx", 8) == 0);
	control.head.cmsg_level = SOL_SOCKET;
	control.head.cmsg_type = SCM_RIGHTS;
	control.head.cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(&control.head), &ends[0], sizeof(int));
	CHECK(sendmsg(ends[0], &message, 0) == 4);
	message.msg_controllen = 4;
	CHECK(recvmsg(ends[1], &message, 0) == 4 && (message.msg_flags & MSG_CTRUNC) && message.msg_controllen == 0);
	close(ends[0]);
	close(ends[1]);
}

/* For a TCP stream, MSG_TRUNC discards bytes and does not change the buffer. */
static void stream(void)
{
	struct sockaddr_in name = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t length = sizeof name;
	int listener = socket(AF_INET, SOCK_STREAM, 0), from = socket(AF_INET, SOCK_STREAM, 0), to;
	char text[16];
	struct iovec part = {text, 4};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};

	memset(text, 'x', sizeof text);
	CHECK(bind(listener, (struct sockaddr *)&name, sizeof name) == 0 && listen(listener, 1) == 0);
	CHECK(getsockname(listener, (struct sockaddr *)&name, &length) == 0);
	CHECK(connect(from, (struct sockaddr *)&name, sizeof name) == 0);
	to = accept(listener, NULL, NULL);
	CHECK(to >= 0);
	CHECK(send(from, "0123456789", 10, 0) == 10);
	CHECK(recv(to, text, 4, MSG_TRUNC) == 4 && text[0] == 'x');
	CHECK(recvmsg(to, &message, MSG_TRUNC) == 4 && text[0] == 'x');
	CHECK(recv(to, text, 4, 0) == 2 && memcmp(text, "89x", 3) == 0);
	close(to);
	close(from);
	close(listener);
}

static void partly_mapped_buffers_for_pipes(void)
{
	char *end = memory + 2 * PAGE;
	char text[64];
	int ends[2];
	struct iovec parts[2] = {{text, 10}, {end, 10}};

	CHECK(pipe(ends) == 0);
	CHECK(fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0);
	strcpy(text, "0123456789abcdefghij");
	CHECK(write(ends[1], text, 20) == 20);
	FAILS(read(ends[0], end - 5, 20), EFAULT);
	FAILS(read(ends[0], end, 20), EFAULT);
	FAILS(read(ends[0], end - 10, 20), EFAULT);
	FAILS(readv(ends[0], parts, 2), EFAULT);
	CHECK(read(ends[0], text, sizeof text) == 20);
	CHECK(memcmp(text, "0123456789abcdefghij", 20) == 0);
	CHECK(write(ends[1], text, 10) == 10);
	CHECK(read(ends[0], end - 10, 1 << 20) == 10 && memcmp(end - 10, "0123456789", 10) == 0);
	FAILS(write(ends[1], end, 10), EFAULT);
	FAILS(write(ends[1], end - 5, 10), EFAULT);
	CHECK(write(ends[1], end - PAGE - 5, PAGE + 10) == PAGE);
	CHECK(write(ends[1], end - 2 * PAGE, 2 * PAGE + 10) == 2 * PAGE);
	CHECK(write(ends[1], end - PAGE - 10, PAGE + 20) == PAGE);
	FAILS(writev(ends[1], parts, 2), EFAULT);
	CHECK(read(ends[0], large, LARGE_BYTES) == 4 * PAGE);
	FAILS(read(ends[0], text, 10), EAGAIN);
	close(ends[0]);
	close(ends[1]);
}

static void partly_mapped_buffers_for_sockets(int type)
{
	char *end = memory + 2 * PAGE;
	char text[64];
	int ends[2];

	CHECK(socketpair(AF_UNIX, type, 0, ends) == 0);
	FAILS(write(ends[1], end - 5, 10), EFAULT);
	FAILS(send(ends[1], end - 5, 10, 0), EFAULT);
	FAILS(recv(ends[0], text, 10, MSG_DONTWAIT), EAGAIN);
	CHECK(write(ends[1], "0123456789", 10) == 10);
	FAILS(recv(ends[0], end - 5, 10, 0), EFAULT);
	if (type == SOCK_STREAM)
		CHECK(recv(ends[0], text, 10, MSG_DONTWAIT) == 10);
	CHECK(write(ends[1], "0123456789", 10) == 10);
	CHECK(recv(ends[0], end - 10, PAGE, MSG_DONTWAIT) == 10);
	close(ends[0]);
	close(ends[1]);
}

static void partly_mapped_buffers_for_files(void)
{
	char *end = memory + 2 * PAGE;
	char text[64];
	struct iovec parts[2] = {{text, 10}, {end - 3, 10}};
	struct stat status;
	int file = open("edge", O_RDWR | O_CREAT | O_TRUNC, 0600);

	CHECK(file >= 0);
	memset(text, 't', sizeof text);
	memset(end - 10, 'e', 10);
	CHECK(write(file, end - 10, 20) == 10);
	CHECK(pwrite(file, end - 10, 20, 10) == 10);
	CHECK(writev(file, parts, 2) == 13);
	CHECK(pwritev(file, parts, 2, 23) == 13);
	CHECK(fstat(file, &status) == 0 && status.st_size == 36);
	CHECK(lseek(file, 0, SEEK_CUR) == 23);
	CHECK(lseek(file, 0, SEEK_SET) == 0);
	CHECK(read(file, end - 5, 20) == 5);
	CHECK(lseek(file, 0, SEEK_CUR) == 5);
	CHECK(pread(file, end - 5, 20, 0) == 5);
	CHECK(readv(file, parts, 2) == 13);
	CHECK(preadv(file, parts, 2, 0) == 13);
	CHECK(lseek(file, 0, SEEK_CUR) == 18);
	FAILS(read(file, end, 20), EFAULT);
	FAILS(pread(file, end, 20, 0), EFAULT);
	CHECK(mprotect(end - PAGE, PAGE, PROT_READ) == 0);
	CHECK(pread(file, end - PAGE - 5, 20, 0) == 5);
	FAILS(read(file, end - PAGE, 5), EFAULT);
	CHECK(pwrite(file, end - 5, 5, 0) == 5);
	CHECK(mprotect(end - PAGE, PAGE, PROT_READ | PROT_WRITE) == 0);
	CHECK(ftruncate(file, 4 * PAGE) == 0 && lseek(file, 0, SEEK_SET) == 0);
	CHECK(mprotect(large + PAGE, PAGE, PROT_NONE) == 0);
	CHECK(read(file, large + PAGE - 5, PAGE + 10) == 5);
	CHECK(read(file, large, 3 * PAGE) == PAGE);
	CHECK(lseek(file, 0, SEEK_CUR) == PAGE + 5);
	CHECK(mprotect(large + PAGE, PAGE, PROT_READ | PROT_WRITE) == 0);
	close(file);
	unlink("edge");
}

/* Returns the number that the next descriptor will get. */
static int next_descriptor(void)
{
	int next = dup(0);

	close(next);
	return next;
}

static void unmapped_buffers_for_descriptors(void)
{
	char *end = memory + 2 * PAGE;
	int next = next_descriptor();

	FAILS(pipe((int *)(end - 4)), EFAULT);
	CHECK(next_descriptor() == next);
	FAILS(pipe2((int *)end, 0), EFAULT);
	CHECK(next_descriptor() == next);
	FAILS(socketpair(AF_UNIX, SOCK_STREAM, 0, (int *)end), EFAULT);
	CHECK(next_descriptor() == next);
	FAILS(fstat(0, (struct stat *)(end - 8)), EFAULT);
}

static int is_all(const char *at, char value, size_t bytes)
{
	for (size_t i = 0; i < bytes; i++)
		if (at[i] != value)
			return 0;
	return 1;
}

static void devices(void)
{
	int zero = open("/dev/zero", O_RDWR), random = open("/dev/urandom", O_RDONLY), null = open("/dev/null", O_WRONLY);
	struct iovec parts[2] = {{large, LARGE_BYTES / 4}, {large + LARGE_BYTES / 2, LARGE_BYTES / 4}};

	memset(large, 'x', LARGE_BYTES);
	CHECK(read(zero, large, LARGE_BYTES) == LARGE_BYTES);
	CHECK(is_all(large, 0, LARGE_BYTES));
	CHECK(read(random, large, LARGE_BYTES / 8) == LARGE_BYTES / 8);
	CHECK(!is_all(large + LARGE_BYTES / 8 - 64, 0, 64));
	CHECK(readv(zero, parts, 2) == LARGE_BYTES / 2);
	CHECK(pread(zero, large, LARGE_BYTES / 4, 5) == LARGE_BYTES / 4);
	CHECK(write(null, large, LARGE_BYTES) == LARGE_BYTES);
	CHECK(write(zero, large, LARGE_BYTES) == LARGE_BYTES);
	close(zero);
	close(random);
	close(null);
}

static void other_process(void)
{
	cpu_set_t all, one, now;
	struct sched_param none = {0};
	struct attributes attributes;

	CHECK(sched_getaffinity(child, sizeof all, &all) == 0 && CPU_COUNT(&all) > 0);
	CPU_ZERO(&one);
	CPU_SET(0, &one);
	CHECK(sched_setaffinity(child, sizeof one, &one) == 0);
	CHECK(sched_getaffinity(child, sizeof now, &now) == 0 && CPU_EQUAL(&one, &now));
	CHECK(sched_setaffinity(child, sizeof all, &all) == 0);
	CHECK(sched_getaffinity(child, sizeof now, &now) == 0 && CPU_EQUAL(&all, &now));
	FAILS(syscall(SYS_sched_getaffinity, child, 1, &now), EINVAL);
	CHECK(setpriority(PRIO_PROCESS, child, 5) == 0 && getpriority(PRIO_PROCESS, child) == 5);
	CHECK(getpriority(PRIO_PROCESS, 0) == 0);
	CHECK(sched_setscheduler(child, SCHED_BATCH, &none) == 0 && sched_getscheduler(child) == SCHED_BATCH);
	CHECK(sched_getscheduler(0) == SCHED_OTHER);
	CHECK(syscall(SYS_sched_getattr, child, &attributes, sizeof attributes, 0) == 0);
	CHECK(attributes.policy == SCHED_BATCH && attributes.nice == 5);
	attributes.policy = SCHED_OTHER;
	attributes.nice = 0;
	CHECK(syscall(SYS_sched_setattr, child, &attributes, 0) == 0);
	CHECK(sched_getscheduler(child) == SCHED_OTHER && getpriority(PRIO_PROCESS, child) == 0);
	CHECK(setpriority(PRIO_PGRP, child, 7) == 0 && getpriority(PRIO_PGRP, child) == 7);
	CHECK(getpriority(PRIO_PROCESS, child) == 7 && getpriority(PRIO_PROCESS, 0) == 0);
	CHECK(setpriority(PRIO_PGRP, child, 0) == 0);
	FAILS(setpriority(PRIO_PROCESS, 0x3ffffff, 0), ESRCH);
	FAILS(sched_setaffinity(0x3ffffff, sizeof all, &all), ESRCH);
}

static void edges(void)
{
	handles();
	capabilities();
	attributes_of_threads();
	keys();
	lengths();
	names();
	queues();
	children();
	datagrams(SOCK_DGRAM);
	datagrams(SOCK_SEQPACKET);
	several_messages();
	stream();
	partly_mapped_buffers_for_files();
	partly_mapped_buffers_for_pipes();
	partly_mapped_buffers_for_sockets(SOCK_STREAM);
	partly_mapped_buffers_for_sockets(SOCK_DGRAM);
	unmapped_buffers_for_descriptors();
	devices();
	other_process();
}

static void wait_for_parent(void)
{
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	for (;;)
		pause();
}

int main(int count, char **arguments)
{
	gid_t groups[2] = {0, 1};
	int result;

	memory = mmap(NULL, 3 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	large = mmap(NULL, LARGE_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (count != 2 || memory == MAP_FAILED || large == MAP_FAILED || munmap(memory + 2 * PAGE, PAGE) != 0)
		return 1;
	if (setgroups(2, groups) != 0)
		errno = 0; /* without root, SO_PEERGROUPS is not checked */
	child = fork();
	if (child == 0)
		wait_for_parent();
	CHECK(setpgid(child, child) == 0);
	result = run(atoi(arguments[1]), edges);
	kill(child, SIGKILL);
	return result;
}
