/*
 * Sends requests to its node. Reads one command per line, and answers each with a result code and a text:
 *
 *   move WHERE      moves this program
 *   join PROCESS    moves this program to the node of another program
 *   invite GUEST    moves another program to the node of this program
 *   where           prints the node of this program
 *   fork WHERE      starts a child process that moves itself immediately
 *   crowd           moves this program several times while other threads ask for its node
 */
#define _GNU_SOURCE
#include <fulcrum.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define ASKING_THREADS 4

static atomic_int moving;
static atomic_long asked, wrong;

static void answer(int result, const char *text)
{
	printf("%d %s\n", result, text);
	fflush(stdout);
}

static void where(void)
{
	char node[FULCRUM_NODE_BYTES];
	int result = fulcrum_where(node, sizeof(node));

	answer(result, result == FULCRUM_DONE ? node : fulcrum_explanation());
}

static void *ask_where(void *unused)
{
	char node[FULCRUM_NODE_BYTES];

	(void)unused;
	while (moving) {
		asked++;
		if (fulcrum_where(node, sizeof(node)) != FULCRUM_DONE) {
			wrong++;
			fprintf(stderr, "%s\n", fulcrum_explanation());
		}
	}
	return NULL;
}

static void move_while_asking(void)
{
	static const char *const route[] = {"n2", "n3", "home", "n3", "n2", "home"};
	pthread_t threads[ASKING_THREADS];
	int failed = 0;
	char text[100];

	moving = 1;
	for (int i = 0; i < ASKING_THREADS; i++)
		pthread_create(&threads[i], NULL, ask_where, NULL);
	for (size_t i = 0; i < sizeof(route) / sizeof(*route); i++)
		failed += fulcrum_move(route[i]) != FULCRUM_DONE;
	moving = 0;
	for (int i = 0; i < ASKING_THREADS; i++)
		pthread_join(threads[i], NULL);
	snprintf(text, sizeof(text), "asked %s, wrong %ld", asked > 0 ? "often" : "never", wrong);
	answer(failed, text);
}

static void fork_to(const char *to)
{
	int status;
	pid_t child = fork();

	if (child == 0) {
		if (fulcrum_move(to) == FULCRUM_DONE)
			where();
		else
			answer(1, fulcrum_explanation());
		_exit(0);
	}
	waitpid(child, &status, 0);
}

static void execute(const char *verb, const char *argument)
{
	int result = FULCRUM_USAGE;

	if (strcmp(verb, "where") == 0) {
		where();
	} else if (strcmp(verb, "crowd") == 0) {
		move_while_asking();
	} else if (strcmp(verb, "fork") == 0) {
		fork_to(argument);
	} else {
		if (strcmp(verb, "move") == 0)
			result = fulcrum_move(argument);
		else if (strcmp(verb, "join") == 0)
			result = fulcrum_join(argument);
		else if (strcmp(verb, "invite") == 0)
			result = fulcrum_invite(argument);
		answer(result, fulcrum_explanation());
	}
}

int main(void)
{
	char line[200], verb[20], argument[100];

	printf("%d\n", getpid());
	fflush(stdout);
	while (fgets(line, sizeof(line), stdin) != NULL) {
		argument[0] = '\0';
		if (sscanf(line, "%19s %99s", verb, argument) >= 1)
			execute(verb, argument);
	}
	return EXIT_SUCCESS;
}
