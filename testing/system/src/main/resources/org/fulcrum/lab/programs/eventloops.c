/*
 * eventloops ROUNDS: waits for events and signals at the same time, like the event loops of servers. Either the signal
 * mask is changed only for the wait, or signals are read from a descriptor.
 */
#include "calls.h"
#include <poll.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#define FIVE_SECONDS 5000
#define FIVE_MINUTES 300000

static volatile sig_atomic_t seen[NSIG], thread_rounds;
static sigset_t in_handler, own;
static int events; /* an eventfd; the waits poll only this descriptor */
static int watch;  /* an epoll instance for the eventfd */
static int signals; /* a signalfd for SIGWINCH, SIGPWR and the first real-time signal */
static int signal_watch; /* an epoll instance for the signalfd */

static void on_signal(int signal)
{
	seen[signal]++;
	pthread_sigmask(SIG_SETMASK, NULL, &in_handler);
}

static sigset_t set_of(int a, int b, int c)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, a);
	sigaddset(&set, b);
	sigaddset(&set, c);
	return set;
}

static sigset_t without(sigset_t set, int signal)
{
	sigdelset(&set, signal);
	return set;
}

static int same_set(const sigset_t *a, const sigset_t *b)
{
	for (int i = 1; i < 32; i++)
		if (sigismember(a, i) != sigismember(b, i))
			return 0;
	return 1;
}

static int pending(int signal)
{
	sigset_t set;

	return sigpending(&set) == 0 && sigismember(&set, signal);
}

/* Four functions that wait for an event or a signal. They return 1 for an event. */
static int by_ppoll(int milliseconds, const sigset_t *mask)
{
	struct timespec time = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
	struct pollfd one = {.fd = events, .events = POLLIN};

	return ppoll(&one, 1, &time, mask);
}

static int by_pselect(int milliseconds, const sigset_t *mask)
{
	struct timespec time = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
	fd_set set;

	FD_ZERO(&set);
	FD_SET(events, &set);
	return pselect(events + 1, &set, NULL, NULL, &time, mask);
}

static int by_epoll(int milliseconds, const sigset_t *mask)
{
	struct epoll_event event;

	return epoll_pwait(watch, &event, 1, milliseconds, mask);
}

static int by_epoll2(int milliseconds, const sigset_t *mask)
{
	struct timespec time = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
	struct epoll_event event;

	return (int)syscall(SYS_epoll_pwait2, watch, &event, 1, &time, mask, 8);
}

static void signal_soon(int signal, int milliseconds)
{
	struct sigevent how = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = signal};
	struct itimerspec once = {{0, 0}, {0, milliseconds * 1000000L}};
	static timer_t timers[NSIG];
	static char made[NSIG];

	if (!made[signal])
		CHECK(timer_create(CLOCK_MONOTONIC, &how, &timers[signal]) == 0);
	made[signal] = 1;
	CHECK(timer_settime(timers[signal], 0, &once, NULL) == 0);
}

/* Waits until the counter has this value, because signals of timers can be delayed. */
static int comes(volatile sig_atomic_t *counter, int value)
{
	for (int i = 0; i < 20000 && *counter != value; i++)
		usleep(500);
	return *counter == value;
}

/*
 * A signal ends the wait if the mask of the wait does not block it. The signal can arrive before the wait or during the
 * wait.
 */
static void unblocked_signal_ends_wait(int (*wait)(int, const sigset_t *))
{
	sigset_t admits = without(own, SIGUSR1), now, expected = own;
	int before = seen[SIGUSR1];

	CHECK(raise(SIGUSR1) == 0 && seen[SIGUSR1] == before && pending(SIGUSR1));
	CHECK(wait(FIVE_SECONDS, &admits) == -1 && errno == EINTR && seen[SIGUSR1] == before + 1);
	sigaddset(&expected, SIGHUP); /* from sa_mask; the thread's own mask already contains the signal itself */
	CHECK(same_set(&in_handler, &expected) && !pending(SIGUSR1));
	CHECK(sigprocmask(SIG_SETMASK, NULL, &now) == 0 && same_set(&now, &own));

	signal_soon(SIGUSR1, 1 + round_now % 4);
	CHECK(wait(FIVE_SECONDS, &admits) == -1 && errno == EINTR && seen[SIGUSR1] == before + 2);
	CHECK(sigprocmask(SIG_SETMASK, NULL, &now) == 0 && same_set(&now, &own));
}

/*
 * Two signals at the same time run two handlers, one on top of the other. A third signal, which the mask blocks, stays
 * pending.
 */
static void two_signals(int (*wait)(int, const sigset_t *))
{
	sigset_t admits = without(without(own, SIGUSR1), SIGALRM), last = without(own, SIGUSR2);
	int first = seen[SIGUSR1], second = seen[SIGALRM], third = seen[SIGUSR2];

	CHECK(raise(SIGUSR2) == 0 && raise(SIGUSR1) == 0 && kill(getpid(), SIGALRM) == 0);
	CHECK(wait(FIVE_SECONDS, &admits) == -1 && errno == EINTR);
	CHECK(seen[SIGUSR1] == first + 1 && seen[SIGALRM] == second + 1 && seen[SIGUSR2] == third && pending(SIGUSR2));
	CHECK(wait(2, &own) == 0 && wait(2, NULL) == 0 && seen[SIGUSR2] == third);
	CHECK(wait(FIVE_SECONDS, &last) == -1 && errno == EINTR && seen[SIGUSR2] == third + 1);
}

/* A signal that the mask of the wait blocks does not end the wait, although the thread itself does not block it. */
static void blocked_signal_does_not_end_wait(int (*wait)(int, const sigset_t *))
{
	sigset_t all;
	int before = seen[SIGTERM];

	sigfillset(&all);
	signal_soon(SIGTERM, 1);
	CHECK(wait(5 + round_now % 3, &all) == 0);
	CHECK(comes(&seen[SIGTERM], before + 1));
}

/*
 * If there are an event and a signal, the wait returns the event. If there is only a signal, it ends a wait with
 * timeout 0, except for epoll.
 */
static void event_and_signal(int (*wait)(int, const sigset_t *), int signal_ends_poll)
{
	sigset_t admits = without(own, SIGUSR1);
	int before = seen[SIGUSR1];
	uint64_t one = 1;

	CHECK(raise(SIGUSR1) == 0 && write(events, &one, 8) == 8);
	CHECK(wait(FIVE_SECONDS, &admits) == 1 && wait(0, &admits) == 1 && seen[SIGUSR1] == before);
	CHECK(read(events, &one, 8) == 8 && one == 1);
	if (signal_ends_poll)
		CHECK(wait(0, &admits) == -1 && errno == EINTR && seen[SIGUSR1] == before + 1);
	else
		CHECK(wait(0, &admits) == 0 && wait(FIVE_SECONDS, &admits) == -1 && errno == EINTR);
	CHECK(seen[SIGUSR1] == before + 1 && !pending(SIGUSR1));
}

/* Runs in a second thread. Each wait of this thread is ended by a signal. */
static void *waiting(void *rounds)
{
	sigset_t admits = own, blocked = own;

	sigaddset(&blocked, SIGTERM); /* only the first thread accepts this signal */
	sigaddset(&admits, SIGTERM);
	sigdelset(&admits, SIGCHLD);
	CHECK(pthread_sigmask(SIG_SETMASK, &blocked, NULL) == 0);
	while (thread_rounds < *(int *)rounds) {
		struct timespec time = {3600, 0}; /* longer than any outage of the network */
		int before = seen[SIGCHLD];

		if (CHECK(ppoll(NULL, 0, &time, &admits) == -1 && errno == EINTR && seen[SIGCHLD] > before))
			thread_rounds++;
	}
	return NULL;
}

static pthread_t second;

static void signal_ends_wait_of_second_thread(void)
{
	int before = thread_rounds;

	CHECK(round_now % 2 ? pthread_kill(second, SIGCHLD) == 0 : kill(getpid(), SIGCHLD) == 0);
	CHECK(comes(&thread_rounds, before + 1));
}

/* Returns true if this signal was read, and if it was sent in this way. */
static int is(const struct signalfd_siginfo *got, int signal, int code)
{
	return (int)got->ssi_signo == signal && got->ssi_code == code;
}

static int readable(int fd, int milliseconds)
{
	struct pollfd one = {.fd = fd, .events = POLLIN};

	return poll(&one, 1, milliseconds);
}

/*
 * Reads signals from the descriptor: signals that the process sends to itself, signals that a thread sends to itself,
 * and signals of a timer. Each signal must be read exactly once, and in order.
 */
static void read_signals(void)
{
	struct signalfd_siginfo got[4];
	struct epoll_event event;
	sigset_t none = own;
	ssize_t length;

	CHECK(readable(signals, 0) == 0 && epoll_wait(signal_watch, &event, 1, 0) == 0);
	CHECK(read(signals, got, sizeof got) == -1 && errno == EAGAIN);
	for (int i = 0; i < 3; i++)
		CHECK(sigqueue(getpid(), SIGRTMIN, (union sigval){.sival_int = round_now + i}) == 0);
	CHECK(readable(signals, 0) == 1 && epoll_pwait(signal_watch, &event, 1, 0, &none) == 1 && event.data.fd == signals);
	length = read(signals, got, sizeof got);
	if (!CHECK(length == 3 * sizeof *got))
		for (int i = 0; i < length / (ssize_t)sizeof *got; i++)
			fprintf(stderr, "signal %d, code %d, value %d\n", got[i].ssi_signo, got[i].ssi_code, got[i].ssi_int);
	for (int i = 0; i < 3; i++)
		CHECK(is(&got[i], SIGRTMIN, SI_QUEUE) && got[i].ssi_int == round_now + i && got[i].ssi_pid == (unsigned)getpid());
	CHECK(readable(signals, 0) == 0 && epoll_wait(signal_watch, &event, 1, 0) == 0);

	CHECK(raise(SIGWINCH) == 0 && readable(signals, 0) == 1);
	CHECK(read(signals, got, sizeof *got) == sizeof *got && is(got, SIGWINCH, SI_TKILL));
	CHECK(kill(getpid(), SIGPWR) == 0 && epoll_wait(signal_watch, &event, 1, FIVE_SECONDS) == 1);
	CHECK(read(signals, got, sizeof got) == sizeof *got && is(got, SIGPWR, SI_USER));
	signal_soon(SIGWINCH, 1 + round_now % 5);
	CHECK(epoll_wait(signal_watch, &event, 1, FIVE_SECONDS) == 1);
	CHECK(read(signals, got, sizeof got) == sizeof *got && is(got, SIGWINCH, SI_TIMER));
}

/*
 * Tests a descriptor whose reads wait, a copy of this descriptor, and a change of its mask. A signal that is no longer
 * in the mask is a normal signal again.
 */
static void more_descriptors(void)
{
	sigset_t first = set_of(SIGURG, SIGURG, SIGURG), other = set_of(SIGVTALRM, SIGVTALRM, SIGVTALRM);
	struct signalfd_siginfo got[2];
	int fd = signalfd(-1, &first, SFD_CLOEXEC), copy = dup(fd);

	CHECK(fd >= 0 && copy >= 0 && fcntl(fd, F_GETFD) == FD_CLOEXEC);
	signal_soon(SIGURG, 1 + round_now % 5);
	CHECK(read(copy, got, sizeof got) == sizeof *got && is(got, SIGURG, SI_TIMER));
	CHECK(signalfd(fd, &other, 0) == fd);
	CHECK(raise(SIGVTALRM) == 0 && read(copy, got, sizeof got) == sizeof *got && is(got, SIGVTALRM, SI_TKILL));
	CHECK(raise(SIGURG) == 0 && readable(fd, 0) == 0 && pending(SIGURG) && sigwaitinfo(&first, NULL) == SIGURG);
	CHECK(close(fd) == 0 && kill(getpid(), SIGVTALRM) == 0 && readable(copy, FIVE_SECONDS) == 1);
	CHECK(read(copy, got, sizeof got) == sizeof *got && is(got, SIGVTALRM, SI_USER) && close(copy) == 0);
	CHECK(raise(SIGVTALRM) == 0 && pending(SIGVTALRM) && sigwaitinfo(&other, NULL) == SIGVTALRM);
	if (round_now % 25 == 7) { /* signals that are already pending are read too */
		CHECK(raise(SIGURG) == 0 && (fd = signalfd(-1, &first, SFD_NONBLOCK)) >= 0);
		CHECK(read(fd, got, sizeof got) == sizeof *got && is(got, SIGURG, SI_TKILL) && close(fd) == 0);
	}
}

/*
 * A thread that accepts such a signal gets it, although a descriptor also reads this signal. On a host, the signal
 * arrives late. So the timeouts of these waits must not expire during the pause of a move.
 */
static void signal_reaches_accepting_thread(void)
{
	sigset_t one = set_of(SIGPWR, SIGPWR, SIGPWR), admits = without(own, SIGPWR);
	struct timespec time = {FIVE_MINUTES / 1000, 0};
	int before = seen[SIGPWR];

	CHECK(sigprocmask(SIG_UNBLOCK, &one, NULL) == 0);
	CHECK(raise(SIGPWR) == 0 && seen[SIGPWR] == before + 1);
	signal_soon(SIGPWR, 2);
	CHECK(comes(&seen[SIGPWR], before + 2) && sigprocmask(SIG_SETMASK, &own, NULL) == 0);
	signal_soon(SIGPWR, 2);
	CHECK(sigtimedwait(&one, NULL, &time) == SIGPWR);
	signal_soon(SIGPWR, 2);
	CHECK(by_ppoll(FIVE_MINUTES, &admits) == -1 && errno == EINTR && seen[SIGPWR] == before + 3);
}

static void round_of_waits(void)
{
	static int (*const ways[])(int, const sigset_t *) = {by_ppoll, by_pselect, by_epoll, by_epoll2};

	for (int i = 0; i < 4; i++) {
		unblocked_signal_ends_wait(ways[i]);
		two_signals(ways[i]);
		blocked_signal_does_not_end_wait(ways[i]);
		event_and_signal(ways[i], i < 2);
	}
	CHECK(syscall(SYS_ppoll, NULL, 0, NULL, &own, 4) == -1 && errno == EINVAL);
	CHECK(syscall(SYS_ppoll, NULL, 0, NULL, 1, 8) == -1 && errno == EFAULT);
	signal_ends_wait_of_second_thread();
	read_signals();
	more_descriptors();
	signal_reaches_accepting_thread();
}

int main(int argc, char **argv)
{
	struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};
	struct epoll_event event = {.events = EPOLLIN};
	sigset_t read_by_descriptor;
	int rounds = argc > 1 ? atoi(argv[1]) : 10, result;

	sigaddset(&action.sa_mask, SIGHUP);
	own = set_of(SIGUSR1, SIGUSR2, SIGALRM);
	for (int i = 0; i < 6; i++)
		sigaddset(&own, (int[]){SIGCHLD, SIGWINCH, SIGPWR, SIGRTMIN, SIGURG, SIGVTALRM}[i]);
	for (int i = 0; i < 6; i++)
		sigaction((int[]){SIGUSR1, SIGUSR2, SIGALRM, SIGCHLD, SIGTERM, SIGPWR}[i], &action, NULL);
	sigprocmask(SIG_SETMASK, &own, NULL);
	read_by_descriptor = set_of(SIGWINCH, SIGPWR, SIGRTMIN);
	signals = signalfd(-1, &read_by_descriptor, SFD_NONBLOCK);
	signal_watch = epoll_create1(EPOLL_CLOEXEC);
	event.data.fd = signals;
	CHECK(epoll_ctl(signal_watch, EPOLL_CTL_ADD, signals, &event) == 0);
	events = eventfd(0, EFD_CLOEXEC);
	watch = epoll_create1(EPOLL_CLOEXEC);
	CHECK(epoll_ctl(watch, EPOLL_CTL_ADD, events, &event) == 0);
	CHECK(pthread_create(&second, NULL, waiting, &rounds) == 0);
	result = run(rounds, round_of_waits);
	CHECK(pthread_join(second, NULL) == 0);
	return result;
}
