/*
 * Sends signals to single threads that make one system call after the other, as pthread_cancel(3) and garbage
 * collectors do. Many signals meet a call that the runtime has not taken yet. Starts at the end of its input.
 */
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define THREADS 4
#define SIGNALS 1000
#define TIMEOUT_SECONDS 300 /* longer than any pause of a move */

static sem_t arrived;

static void handle(int number, siginfo_t *info, void *context)
{
	(void)number;
	(void)context;
	if (info->si_code == SI_TKILL && info->si_errno == 0 && info->si_pid == getpid())
		sem_post(&arrived);
}

static void *make_calls(void *unused)
{
	while (access("/", F_OK) == 0)
		;
	return unused;
}

int main(void)
{
	struct sigaction action = {.sa_sigaction = handle, .sa_flags = SA_SIGINFO | SA_RESTART};
	pthread_t threads[THREADS];
	int count;

	sem_init(&arrived, 0, 0);
	sigaction(SIGUSR1, &action, NULL);
	printf("%d\n", getpid());
	fflush(stdout);
	getchar();
	for (int i = 0; i < THREADS; i++)
		pthread_create(&threads[i], NULL, make_calls, NULL);
	for (count = 0; count < SIGNALS; count++) {
		pthread_kill(threads[count % THREADS], SIGUSR1);
		if (sem_timedwait(&arrived, &(struct timespec){.tv_sec = time(NULL) + TIMEOUT_SECONDS}) != 0)
			break;
	}
	printf("%d signals arrived\n", count);
	return 0;
}
