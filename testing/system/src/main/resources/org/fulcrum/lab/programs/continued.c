/*
 * Tests calls that wait while the program is moved. Each check has a thread that blocks in one call.
 *
 * The program prints its pid. After a line of input, it starts the calls and prints "waiting". After the next line, it
 * lets the calls finish and prints the number of errors. Each call must end as if the program had not moved.
 */
#define _GNU_SOURCE
#include <alloca.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#define LONG_SECONDS 600
#define DATA_BYTES (512 << 10)
#define PAGE_BYTES 4096
#define SMALL_BUFFER_BYTES 4096
#define DATAGRAMS 200
#define DATAGRAM_BYTES 1000

/* A forwarded transfer of LARGE_BYTES has two parts. The first has PART_BYTES. */
#define PART_BYTES 1769472
#define LARGE_BYTES (2 << 20)

/* A check makes its call on the descriptor `own`. The main thread later ends the wait through `peer`. */
struct check {
	void (*open)(struct check *);
	void (*call)(struct check *);
	void (*release)(struct check *);
	int own, peer;
	pthread_t thread;
	atomic_int first_part_sent;
};

static char data[LARGE_BYTES];
static atomic_int wrong, released;

#define EXPECT(condition) expect(condition, __func__, #condition)

static void expect(int ok, const char *function, const char *condition)
{
	if (!ok) {
		wrong++;
		printf("%s: not so: %s (%s)\n", function, condition, strerror(errno));
	}
}

/* Descriptors */

static void open_pair(struct check *c, int type)
{
	int ends[2], bytes = SMALL_BUFFER_BYTES;

	EXPECT(socketpair(AF_UNIX, type, 0, ends) == 0);
	EXPECT(setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes) == 0);
	c->own = ends[0];
	c->peer = ends[1];
}

static void open_stream(struct check *c)
{
	open_pair(c, SOCK_STREAM);
}

static void open_datagrams(struct check *c)
{
	open_pair(c, SOCK_DGRAM);
}

static void set_timeouts(int socket, int seconds)
{
	struct timeval timeout = {seconds, 0};

	EXPECT(setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) == 0);
	EXPECT(setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) == 0);
}

/* The kernel ends calls on such a socket with EINTR when their thread is stopped. */
static void open_stream_with_timeouts(struct check *c)
{
	open_stream(c);
	set_timeouts(c->own, LONG_SECONDS);
}

static void open_tcp(struct check *c)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t length = sizeof address;
	int listener = socket(AF_INET, SOCK_STREAM, 0);

	EXPECT(bind(listener, (struct sockaddr *)&address, length) == 0 && listen(listener, 1) == 0);
	EXPECT(getsockname(listener, (struct sockaddr *)&address, &length) == 0);
	c->own = socket(AF_INET, SOCK_STREAM, 0);
	EXPECT(connect(c->own, (struct sockaddr *)&address, length) == 0);
	c->peer = accept(listener, NULL, NULL);
	close(listener);
}

/* Opens a terminal whose reads wait for 6 bytes. */
static void open_terminal(struct check *c)
{
	struct termios modes;

	c->peer = posix_openpt(O_RDWR | O_NOCTTY);
	EXPECT(unlockpt(c->peer) == 0);
	c->own = open(ptsname(c->peer), O_RDWR | O_NOCTTY);
	EXPECT(tcgetattr(c->own, &modes) == 0);
	cfmakeraw(&modes);
	modes.c_cc[VMIN] = 6;
	EXPECT(tcsetattr(c->own, TCSANOW, &modes) == 0);
}

/* Ways to end a wait */

static void send_abc(struct check *c)
{
	EXPECT(write(c->peer, "abc", 3) == 3);
}

static void send_def(struct check *c)
{
	EXPECT(write(c->peer, "def", 3) == 3);
}

/* Receives until the check closes its end. The bytes must be the beginning of `data`. */
static void receive_data(struct check *c)
{
	char piece[SMALL_BUFFER_BYTES];
	size_t done = 0;
	ssize_t got;
	int same = 1;

	while ((got = read(c->peer, piece, sizeof piece)) > 0) {
		same &= memcmp(piece, data + done, (size_t)got) == 0;
		done += (size_t)got;
	}
	EXPECT(same && done >= DATA_BYTES);
}

static void *send_first_part(void *check)
{
	struct check *c = check;

	EXPECT(write(c->peer, data, PART_BYTES) == PART_BYTES);
	c->first_part_sent = 1;
	return NULL;
}

static void send_second_part(struct check *c)
{
	while (!c->first_part_sent)
		usleep(10000);
	EXPECT(write(c->peer, data + PART_BYTES, LARGE_BYTES - PART_BYTES) == LARGE_BYTES - PART_BYTES);
}

static void discard_data(struct check *c)
{
	char piece[SMALL_BUFFER_BYTES];

	while (read(c->peer, piece, sizeof piece) > 0)
		;
}

static void receive_datagrams(struct check *c)
{
	char datagram[DATAGRAM_BYTES];

	for (int i = 0; i < DATAGRAMS; i++)
		EXPECT(read(c->peer, datagram, sizeof datagram) == DATAGRAM_BYTES && datagram[0] == data[i]);
}

static void on_signal(int signal)
{
	(void)signal;
}

/* Signals the thread until it has ended: a signal before its call would be missed. */
static void interrupt(struct check *c)
{
	char byte;

	while (recv(c->peer, &byte, 1, MSG_DONTWAIT) != 0) {
		pthread_kill(c->thread, SIGUSR1);
		usleep(10000);
	}
}

static void do_nothing(struct check *c)
{
	(void)c;
}

/* Waits whose timeout argument a move replaces */

/* Makes a call without the C library. Checks that the call changes no register except rax, rcx and r11. */
static long inline_call(long nr, long first, long second, long third, long fourth, long fifth, long sixth)
{
	long rdi = first, rsi = second, rdx = third, rbx = 4711;
	register long r10 __asm__("r10") = fourth, r8 __asm__("r8") = fifth, r9 __asm__("r9") = sixth;

	__asm__ volatile("syscall"
			 : "+a"(nr), "+D"(rdi), "+S"(rsi), "+d"(rdx), "+r"(r10), "+r"(r8), "+r"(r9), "+b"(rbx)
			 :
			 : "rcx", "r11", "memory");
	EXPECT(rdi == first && rsi == second && rdx == third && r10 == fourth && r8 == fifth && r9 == sixth &&
	       rbx == 4711);
	return nr;
}

static void inline_poll(struct check *c)
{
	struct pollfd input = {c->own, POLLIN, 0};

	EXPECT(inline_call(SYS_poll, (long)&input, 1, LONG_SECONDS * 1000, 4, 5, 6) == 1);
}

static void inline_epoll_with_mask(struct check *c)
{
	struct epoll_event event = {.events = EPOLLIN};
	long mask = 0;
	int epoll = epoll_create1(0);

	EXPECT(epoll_ctl(epoll, EPOLL_CTL_ADD, c->own, &event) == 0);
	EXPECT(inline_call(SYS_epoll_pwait, epoll, (long)&event, 1, LONG_SECONDS * 1000, (long)&mask, sizeof mask) == 1);
}

static void inline_futex(struct check *c)
{
	struct timespec timeout = {LONG_SECONDS, 0};
	int word = 0;

	(void)c;
	EXPECT(inline_call(SYS_futex, (long)&word, FUTEX_WAIT_PRIVATE, 0, (long)&timeout, 5, 6) == -EINTR);
	EXPECT(released && timeout.tv_sec == LONG_SECONDS);
}

static void inline_sleep(struct check *c)
{
	struct timespec duration = {LONG_SECONDS, 0}, remaining;

	(void)c;
	EXPECT(inline_call(SYS_nanosleep, (long)&duration, (long)&remaining, 3, 4, 5, 6) == -EINTR);
	EXPECT(released && duration.tv_sec == LONG_SECONDS);
}

/* Waits that the kernel ends with EINTR when their thread is stopped */

static void ppoll_with_constant_timeout(struct check *c)
{
	static const struct timespec timeout = {LONG_SECONDS, 0};
	struct pollfd input = {c->own, POLLIN, 0};

	EXPECT(inline_call(SYS_ppoll, (long)&input, 1, (long)&timeout, 0, 8, 6) == 1);
}

static void read_with_flags(struct check *c)
{
	char text[8];
	struct iovec vector = {text, sizeof text};

	EXPECT(preadv2(c->own, &vector, 1, -1, RWF_HIPRI) == 3);
}

static void splice_from_socket(struct check *c)
{
	int ends[2];

	set_timeouts(c->own, LONG_SECONDS);
	EXPECT(pipe(ends) == 0);
	EXPECT(splice(c->own, NULL, ends[1], NULL, 100, 0) == 3);
}

static void sendfile_to_full_socket(struct check *c)
{
	int file = open("/proc/self/exe", O_RDONLY);

	while (send(c->own, data, SMALL_BUFFER_BYTES, MSG_DONTWAIT) > 0)
		;
	EXPECT(sendfile(c->own, file, NULL, 100) == 100);
}

/* Transfers that the kernel cuts short when their thread is stopped */

static void write_with_flags(struct check *c)
{
	struct iovec vectors[2] = {{data, 100}, {data + 100, DATA_BYTES - 100}};

	EXPECT(pwritev2(c->own, vectors, 2, -1, RWF_DSYNC) == DATA_BYTES);
}

static void write_in_parts(struct check *c)
{
	EXPECT(write(c->own, data, sizeof data) == sizeof data);
}

/* The second part of the call is interrupted before it has received anything. */
static void receive_in_parts(struct check *c)
{
	static char arrived[LARGE_BYTES];
	pthread_t sender;

	EXPECT(pthread_create(&sender, NULL, send_first_part, c) == 0);
	EXPECT(recv(c->own, arrived, LARGE_BYTES, MSG_WAITALL) == LARGE_BYTES);
	EXPECT(memcmp(arrived, data, LARGE_BYTES) == 0);
	pthread_join(sender, NULL);
}

/* The call asks for more than the pipe has, and must not wait for that. */
static void splice_to_socket(struct check *c)
{
	int ends[2];

	EXPECT(pipe(ends) == 0 && fcntl(ends[1], F_SETPIPE_SZ, DATA_BYTES) >= DATA_BYTES);
	EXPECT(write(ends[1], data, DATA_BYTES) == DATA_BYTES);
	EXPECT(splice(ends[0], NULL, c->own, NULL, 2 * DATA_BYTES, 0) == DATA_BYTES);
}

static void send_many_messages(struct check *c)
{
	struct mmsghdr messages[DATAGRAMS];
	struct iovec vectors[DATAGRAMS];

	for (int i = 0; i < DATAGRAMS; i++) {
		vectors[i] = (struct iovec){data + i, DATAGRAM_BYTES};
		messages[i] = (struct mmsghdr){.msg_hdr = {.msg_iov = &vectors[i], .msg_iovlen = 1}};
	}
	EXPECT(sendmmsg(c->own, messages, DATAGRAMS, 0) == DATAGRAMS);
	EXPECT(messages[DATAGRAMS - 1].msg_len == DATAGRAM_BYTES);
}

static void receive_two_messages(struct check *c)
{
	char text[6];
	struct iovec vectors[2] = {{text, 3}, {text + 3, 3}};
	struct mmsghdr messages[2] = {{.msg_hdr = {.msg_iov = &vectors[0], .msg_iovlen = 1}},
				      {.msg_hdr = {.msg_iov = &vectors[1], .msg_iovlen = 1}}};

	EXPECT(recvmmsg(c->own, messages, 2, 0, NULL) == 2 && memcmp(text, "abcdef", 6) == 0);
}

static void receive_whole_message(struct check *c)
{
	char text[6];
	struct iovec vectors[2] = {{text, 2}, {text + 2, 4}};
	struct msghdr message = {.msg_iov = vectors, .msg_iovlen = 2};

	EXPECT(recvmsg(c->own, &message, MSG_WAITALL) == 6 && memcmp(text, "abcdef", 6) == 0);
}

static void peek_at_all(struct check *c)
{
	char text[6];

	EXPECT(recv(c->own, text, 6, MSG_WAITALL | MSG_PEEK) == 6 && memcmp(text, "abcdef", 6) == 0);
}

static void receive_to_low_water_mark(struct check *c)
{
	char text[6];
	int mark = sizeof text;

	EXPECT(setsockopt(c->own, SOL_SOCKET, SO_RCVLOWAT, &mark, sizeof mark) == 0);
	EXPECT(recv(c->own, text, sizeof text, 0) == 6 && memcmp(text, "abcdef", 6) == 0);
}

static void read_terminal(struct check *c)
{
	char text[6];

	EXPECT(read(c->own, text, sizeof text) == 6 && memcmp(text, "abcdef", 6) == 0);
}

/* Calls that repeat until the moves are done */

static void receive_part_until_timeout(struct check *c)
{
	char text[6];

	set_timeouts(c->own, 1);
	do {
		send_abc(c);
		EXPECT(recv(c->own, text, sizeof text, MSG_WAITALL) == 3);
	} while (!released && !wrong);
}

/* MSG_WAITALL has no effect on datagrams. */
static void receive_single_datagrams(struct check *c)
{
	char text[6];

	do {
		send_abc(c);
		send_def(c);
		EXPECT(recv(c->own, text, sizeof text, MSG_WAITALL) == 3);
		EXPECT(recv(c->own, text, sizeof text, MSG_WAITALL | MSG_DONTWAIT) == 3);
	} while (!released && !wrong);
}

static void get_random_bytes(struct check *c)
{
	static char bytes[1 << 20];

	(void)c;
	do
		EXPECT(syscall(SYS_getrandom, bytes, sizeof bytes, 0) == sizeof bytes);
	while (!released && !wrong);
}

#define CHECK(opening, calling, releasing) {.open = opening, .call = calling, .release = releasing}

/* A check that is released by send_def gets "abc" before its call. */
static struct check checks[] = {
	CHECK(open_stream, inline_poll, send_abc),
	CHECK(open_stream, inline_epoll_with_mask, send_abc),
	CHECK(open_stream, inline_futex, interrupt),
	CHECK(open_stream, inline_sleep, interrupt),
	CHECK(open_stream, ppoll_with_constant_timeout, send_abc),
	CHECK(open_stream_with_timeouts, read_with_flags, send_abc),
	CHECK(open_tcp, splice_from_socket, send_abc),
	CHECK(open_stream_with_timeouts, sendfile_to_full_socket, discard_data),
	CHECK(open_stream, write_with_flags, receive_data),
	CHECK(open_stream_with_timeouts, write_in_parts, receive_data),
	CHECK(open_stream_with_timeouts, receive_in_parts, send_second_part),
	CHECK(open_stream, splice_to_socket, receive_data),
	CHECK(open_datagrams, send_many_messages, receive_datagrams),
	CHECK(open_datagrams, receive_two_messages, send_def),
	CHECK(open_stream, receive_whole_message, send_def),
	CHECK(open_stream_with_timeouts, receive_whole_message, send_def),
	CHECK(open_tcp, peek_at_all, send_def),
	CHECK(open_stream, receive_to_low_water_mark, send_def),
	CHECK(open_terminal, read_terminal, send_def),
	CHECK(open_stream, receive_part_until_timeout, do_nothing),
	CHECK(open_datagrams, receive_single_datagrams, do_nothing),
	CHECK(open_stream, get_random_bytes, do_nothing),
};

#define CHECKS (sizeof checks / sizeof *checks)

static void *run_check(void *argument)
{
	struct check *c = argument;

	c->call(c);
	shutdown(c->own, SHUT_WR);
	return NULL;
}

static void await_line(void)
{
	if (getchar() != '\n')
		exit(1);
}

/* Waits for input just above the lowest page of the main stack. The stack must grow before a move can write below. */
static __attribute__((noinline)) void poll_at_end_of_stack(void)
{
	struct pollfd input = {STDIN_FILENO, POLLIN, 0};
	size_t above_page = (size_t)alloca(16) % PAGE_BYTES;
	volatile char *lowest = alloca((1 << 20) + above_page - 200);

	*lowest = 0;
	EXPECT(inline_call(SYS_poll, (long)&input, 1, LONG_SECONDS * 1000, 4, 5, 6) == 1);
}

int main(void)
{
	struct sigaction action = {.sa_handler = on_signal};

	setlinebuf(stdout);
	sigaction(SIGUSR1, &action, NULL);
	for (size_t i = 0; i < sizeof data; i++)
		data[i] = (char)(i * 7 + i / 4096);
	for (struct check *c = checks; c < checks + CHECKS; c++) {
		c->open(c);
		if (c->release == send_def)
			send_abc(c);
	}
	printf("%d\n", getpid());
	await_line();
	for (struct check *c = checks; c < checks + CHECKS; c++)
		EXPECT(pthread_create(&c->thread, NULL, run_check, c) == 0);
	usleep(200000); /* a call that begins later is only interrupted by fewer moves */
	puts("waiting");
	poll_at_end_of_stack();
	await_line();
	released = 1;
	for (struct check *c = checks; c < checks + CHECKS; c++) {
		c->release(c);
		pthread_join(c->thread, NULL);
	}
	printf("%d wrong\n", wrong);
	return wrong != 0;
}
