/*
 * Makes calls with unusual buffers, and prints their results. The results must be the same on all nodes.
 *
 * The argument names one case. The program prints its pid, and runs the case when it gets a line of input. Then it
 * prints "done" and waits for the end of its input.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE 4096L
#define LARGE_BYTES (3L << 20) /* more than one forwarded call can transfer */
#define WAIT_MICROS 200000 /* time for the main thread to enter its call; the results do not depend on it */

static char *large, *received; /* LARGE_BYTES each */
static int ends[2]; /* a pipe or a pair of sockets */
static int own_memory; /* /proc/self/mem, opened before the move */

static void show(const char *what, long result)
{
	printf("%s: %ld, errno %d\n", what, result, result == -1 ? errno : 0);
}

#define SHOW(expression) show(#expression, (long)(expression))

static void *map(long bytes, int protection)
{
	return mmap(NULL, bytes, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

/* Returns the last bytes before a page without access. */
static void *last_bytes(long bytes)
{
	char *pages = map(3 * PAGE, PROT_READ | PROT_WRITE);

	mprotect(pages + PAGE, 2 * PAGE, PROT_NONE);
	return pages + PAGE - bytes;
}

/* Returns a new file with the bytes of the large buffer. Unlike /tmp, /var/tmp is usually on a disk. */
static int large_file(void)
{
	int file = open("/var/tmp", O_TMPFILE | O_RDWR, 0600);

	SHOW(pwrite(file, large, LARGE_BYTES, 0));
	return file;
}

/* Connects two Unix sockets that can hold the large buffer. */
static void connect_ends(int type)
{
	int bytes = 4 * LARGE_BYTES;

	socketpair(AF_UNIX, type, 0, ends);
	setsockopt(ends[1], SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof bytes);
}

static pthread_t start(void *(*function)(void *), void *argument)
{
	pthread_t thread;

	pthread_create(&thread, NULL, function, argument);
	return thread;
}

static void write_only_memory(void)
{
	char *memory = map(2 * PAGE, PROT_WRITE);
	int file = large_file();

	strcpy(memory, "/usr");
	SHOW(access(memory, F_OK));
	SHOW(pwrite(file, memory, 4, 0));
	SHOW(read(file, memory + 100, PAGE));
	SHOW(memcmp(memory + 100, "/usr", 4));
}

/* A call that cannot write its output must leave the entries and events for the next call. */
static void unwritable_output(void)
{
	void *read_only = map(PAGE, PROT_READ);
	int directory = open("/usr", O_RDONLY), events = epoll_create1(0);
	struct epoll_event event = {.events = EPOLLIN | EPOLLET};

	SHOW(syscall(SYS_getdents64, directory, read_only, PAGE));
	SHOW(syscall(SYS_getdents64, directory, last_bytes(600), PAGE) > 0);
	epoll_ctl(events, EPOLL_CTL_ADD, eventfd(1, 0), &event);
	SHOW(epoll_wait(events, read_only, 1, 0));
	SHOW(epoll_wait(events, &event, 1, 0));
}

static void *change_and_wake(void *word)
{
	usleep(WAIT_MICROS);
	*(volatile long *)word = 42;
	send(ends[1], "x", 1, 0);
	return NULL;
}

/* Another thread uses the end of a buffer during a call. The kernel writes only the beginning. */
static void shared_buffers(void)
{
	static long words[FD_SETSIZE / LONG_WIDTH];
	long *last = &words[sizeof words / sizeof words[0] - 1];
	socklen_t length = sizeof words;
	pthread_t thread;

	connect_ends(SOCK_DGRAM);
	words[0] = 1L << ends[0];
	thread = start(change_and_wake, last);
	SHOW(select(FD_SETSIZE, (fd_set *)words, NULL, NULL, NULL));
	pthread_join(thread, NULL);
	SHOW(*last);
	SHOW(recv(ends[0], received, 1, 0));
	*last = 0;
	thread = start(change_and_wake, last);
	SHOW(recvfrom(ends[0], received, 1, 0, (struct sockaddr *)words, &length));
	pthread_join(thread, NULL);
	SHOW(*last);
}

static volatile unsigned char small[64] __attribute__((aligned(64)));
static atomic_int reads_done;

/* Counts in the last byte of the small buffer. Returns non-null if a count was overwritten. */
static void *count_in_last_byte(void *unused)
{
	for (unsigned char count = 0; !reads_done; small[63] = ++count)
		if (small[63] != count)
			return &reads_done;
	return unused;
}

static void short_reads(void)
{
	pthread_t thread = start(count_in_last_byte, NULL);
	void *overwritten;

	connect_ends(SOCK_STREAM);
	for (int i = 0; i < 200 && write(ends[1], "x", 1) == 1 && read(ends[0], (void *)small, sizeof small) == 1; i++)
		;
	reads_done = 1;
	pthread_join(thread, &overwritten);
	SHOW(overwritten != NULL);
}

static void waits(void)
{
	static const struct timespec constant = {1, 0};
	struct timespec timeout = {0, 1000000};
	struct pollfd writable = {.events = POLLOUT};
	long set;

	connect_ends(SOCK_STREAM);
	writable.fd = ends[0];
	set = 1L << ends[0];
	SHOW(syscall(SYS_ppoll, &writable, 1, &constant, NULL, 8));
	SHOW(syscall(SYS_select, ends[0] + 1, NULL, &set, NULL, &constant));
	SHOW(syscall(SYS_pselect6, ends[0] + 1, NULL, &set, NULL, &constant, NULL));
	SHOW(syscall(SYS_select, ends[0] + 1, &set, &set, NULL, NULL)); /* the set that is written last wins */
	SHOW(set != 0);
	SHOW(syscall(SYS_ppoll, NULL, 0, &timeout, NULL, 8));
	SHOW(timeout.tv_nsec);
}

/* The mount id has 4 bytes. The size of the handle follows it directly, and is also written by a call that fails. */
static void handle_after_mount_id(void)
{
	struct {
		int mount;
		struct file_handle handle;
	} *both = map(PAGE, PROT_READ | PROT_WRITE);

	SHOW(name_to_handle_at(AT_FDCWD, "/usr", &both->handle, &both->mount, 0));
	SHOW(both->handle.handle_bytes);
}

static void direct_transfers(void)
{
	int file = large_file();
	struct iovec parts[2] = {{received, PAGE}, {received + 8 * PAGE, 2 * PAGE}};

	SHOW(fcntl(file, F_SETFL, O_DIRECT));
	SHOW(preadv2(file, parts, 2, 0, RWF_HIPRI));
	SHOW(pwritev2(file, parts, 2, 0, RWF_DSYNC));
	SHOW(pread(file, received, LARGE_BYTES, 0));
	SHOW(memcmp(received, large, LARGE_BYTES));
	SHOW(pread(file, received + 1, PAGE, 0));
}

static void messages(void)
{
	struct iovec empty = {large, 0}, text = {"abc", 3};
	struct sockaddr_in *name = map(2 * PAGE, PROT_READ | PROT_WRITE);
	struct msghdr message = {.msg_name = name, .msg_namelen = 5000, .msg_iov = &text, .msg_iovlen = 1};
	struct msghdr unnamed = {.msg_namelen = 77, .msg_iov = &empty, .msg_iovlen = 1};
	socklen_t length = sizeof *name;
	int udp = socket(AF_INET, SOCK_DGRAM, 0);

	connect_ends(SOCK_DGRAM);
	SHOW(writev(ends[1], &empty, 1)); /* sends no datagram */
	SHOW(recv(ends[0], received, 1, MSG_DONTWAIT));
	*name = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	SHOW(bind(udp, (struct sockaddr *)name, length));
	SHOW(getsockname(udp, (struct sockaddr *)name, &length));
	SHOW(sendmsg(udp, &message, 0));
	SHOW(recvmsg(udp, &unnamed, MSG_PEEK));
	SHOW(unnamed.msg_namelen);
	SHOW(recv(udp, received, LARGE_BYTES, 0));
}

static volatile sig_atomic_t broken_pipes;

static void count_broken_pipe(int signal)
{
	broken_pipes += signal == SIGPIPE;
}

static void *read_and_close(void *bytes)
{
	for (long left = (long)bytes, got = 1; left > 0 && got > 0; left -= got)
		got = read(ends[0], received, left);
	close(ends[0]);
	return NULL;
}

/* Writes the large buffer to a reader that leaves after some bytes. */
static void write_until_closed(long bytes)
{
	pthread_t reader = start(read_and_close, (void *)bytes);

	SHOW(write(ends[1], large, LARGE_BYTES) >= bytes);
	pthread_join(reader, NULL);
	SHOW(broken_pipes);
	close(ends[1]);
}

/* After a partial write, a pipe raises SIGPIPE, but a socket does not. */
static void partial_writes(void)
{
	int bytes = 64 << 10;

	signal(SIGPIPE, count_broken_pipe);
	SHOW(pipe(ends));
	write_until_closed(PAGE);
	SHOW(pipe(ends));
	write_until_closed(2L << 20);
	SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
	setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
	write_until_closed(2L << 20);
}

/* The following cases bring the program home with their first unusual call. */

static void large_read_with_flags(void)
{
	struct iovec whole = {received, LARGE_BYTES};

	SHOW(preadv2(large_file(), &whole, 1, 0, RWF_HIPRI));
}

static void direct_write_of_odd_length(void)
{
	int file = large_file();

	SHOW(fcntl(file, F_SETFL, O_DIRECT));
	SHOW(pwrite(file, large, LARGE_BYTES - 1, 0));
}

static void large_send(void)
{
	connect_ends(SOCK_SEQPACKET);
	SHOW(send(ends[1], large, 2L << 20, MSG_DONTWAIT));
	SHOW(recv(ends[0], received, LARGE_BYTES, MSG_DONTWAIT));
}

static void send_large_message(void)
{
	struct iovec parts[] = {{large + 100, LARGE_BYTES - 100}, {large, 100}};
	struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};

	SHOW(sendmsg(ends[1], &message, MSG_DONTWAIT | MSG_NOSIGNAL));
	SHOW(recv(ends[0], received, LARGE_BYTES, MSG_WAITALL));
	SHOW(memcmp(received, large + 100, LARGE_BYTES - 100) || memcmp(received + LARGE_BYTES - 100, large, 100));
}

static void large_message_in_stream(void)
{
	connect_ends(SOCK_STREAM);
	send_large_message();
}

static void large_datagram(void)
{
	connect_ends(SOCK_DGRAM);
	send_large_message();
}

static void queue_large_message(void)
{
	connect_ends(SOCK_SEQPACKET);
	send(ends[1], large, 2L << 20, MSG_DONTWAIT);
}

static void large_receive(void)
{
	SHOW(recv(ends[0], received, LARGE_BYTES, MSG_DONTWAIT));
}

static void large_peek(void)
{
	connect_ends(SOCK_STREAM);
	SHOW(send(ends[1], large, LARGE_BYTES, MSG_DONTWAIT) > 0);
	SHOW(recv(ends[0], received, LARGE_BYTES, MSG_PEEK | MSG_WAITALL | MSG_DONTWAIT) == LARGE_BYTES
	     && memcmp(received, large, LARGE_BYTES) == 0);
}

static void vector_of_values(void)
{
	uint64_t one = 1, two = 2, sum = 0;
	struct iovec parts[2] = {{&one, sizeof one}, {&two, sizeof two}};
	int counter = eventfd(0, EFD_NONBLOCK);

	SHOW(writev(counter, parts, 2));
	SHOW(read(counter, &sum, sizeof sum));
	SHOW(sum);
}

static void short_address(void)
{
	socklen_t length = sizeof(struct sockaddr_storage);

	SHOW(getsockname(socket(AF_INET, SOCK_DGRAM, 0), last_bytes(sizeof(struct sockaddr_in)), &length));
	SHOW(length);
}

static void open_own_memory(void)
{
	own_memory = open("/proc/self/mem", O_RDWR);
}

static void write_own_memory(void)
{
	SHOW(pwrite(own_memory, "abc", 3, (off_t)received));
	SHOW(memcmp(received, "abc", 3));
}

static const struct {
	const char *name;
	void (*run)(void);
	void (*prepare)(void); /* runs before the move */
} cases[] = {
	{"write-only-memory", write_only_memory, NULL},
	{"unwritable-output", unwritable_output, NULL},
	{"shared-buffers", shared_buffers, NULL},
	{"short-reads", short_reads, NULL},
	{"waits", waits, NULL},
	{"handle-after-mount-id", handle_after_mount_id, NULL},
	{"direct-transfers", direct_transfers, NULL},
	{"messages", messages, NULL},
	{"partial-writes", partial_writes, NULL},
	{"large-read-with-flags", large_read_with_flags, NULL},
	{"direct-write-of-odd-length", direct_write_of_odd_length, NULL},
	{"large-send", large_send, NULL},
	{"large-message-in-stream", large_message_in_stream, NULL},
	{"large-datagram", large_datagram, NULL},
	{"large-receive", large_receive, queue_large_message},
	{"large-peek", large_peek, NULL},
	{"vector-of-values", vector_of_values, NULL},
	{"short-address", short_address, NULL},
	{"own-memory", write_own_memory, open_own_memory},
};

int main(int count, char **arguments)
{
	large = map(LARGE_BYTES, PROT_READ | PROT_WRITE);
	received = map(LARGE_BYTES, PROT_READ | PROT_WRITE);
	for (long i = 0; i < LARGE_BYTES; i++)
		large[i] = (char)(i % 251);
	setlinebuf(stdout);
	for (size_t i = 0; count == 2 && i < sizeof cases / sizeof cases[0]; i++) {
		if (strcmp(arguments[1], cases[i].name) != 0)
			continue;
		if (cases[i].prepare)
			cases[i].prepare();
		printf("%d\n", getpid());
		getchar();
		cases[i].run();
		puts("done");
		while (getchar() != EOF)
			;
		return 0;
	}
	return 1;
}
