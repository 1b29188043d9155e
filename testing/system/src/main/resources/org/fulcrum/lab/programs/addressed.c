/*
 * Writes the id of a thread to the file "thread". Waits until SIGUSR1 is sent to this thread only, and prints whether
 * the signal handler ran in this thread.
 */
#define _GNU_SOURCE
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static volatile sig_atomic_t handled_by;

static void handle(int signal)
{
	(void)signal;
	handled_by = gettid();
}

static void *wait_for_signal(void *unused)
{
	FILE *file = fopen("thread.new", "w");

	if (file == NULL || fprintf(file, "%d", gettid()) < 0 || fclose(file) != 0 || rename("thread.new", "thread") != 0)
		exit(1);
	while (handled_by == 0)
		usleep(10000);
	puts(handled_by == gettid() ? "the thread has it" : "another thread has it");
	return unused;
}

int main(void)
{
	struct sigaction action = {.sa_handler = handle};
	pthread_t thread;

	if (sigaction(SIGUSR1, &action, NULL) != 0 || pthread_create(&thread, NULL, wait_for_signal, NULL) != 0)
		return 1;
	return pthread_join(thread, NULL);
}
