/*
 * The installed command `fulcrum`. Becomes a native launcher, the console, or the JVM with the runtime's jar.
 *
 * This is not a script, because a shell changes the environment and the signals that `fulcrum run` must pass on.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

#include "../../native-btl/self/output.h"

enum { MAX_OWN_WORDS = 8 };

/* The directory above this program's directory, usually /usr/lib/fulcrum. */
static char home[PATH_MAX];

static void *require(void *result, const char *action)
{
	if (result == NULL) {
		fprintf(stderr, "fulcrum: cannot %s: %s\n", action, strerror(errno));
		exit(EX_CONFIG);
	}
	return result;
}

static void find_home(void)
{
	require(realpath("/proc/self/exe", home), "read /proc/self/exe");
	for (int level = 0; level < 2 && home[0] == '/'; level++)
		*strrchr(home, '/') = '\0';
}

/* Returns the prefix, followed by the path of an installed file. */
static char *installed(const char *prefix, const char *file)
{
	char *word;

	return require(asprintf(&word, "%s%s/%s", prefix, home, file) < 0 ? NULL : word, "allocate memory");
}

/* Executes an installed program, whose path replaces the first word. */
static int become(const char *program, char **words, const char *package)
{
	words[0] = installed("", program);
	execv(words[0], words);
	fprintf(stderr, "fulcrum: cannot run %s: %s; install the package %s\n", words[0], strerror(errno), package);
	return EX_CONFIG;
}

static int become_jvm(bool node, int argc, char **argv)
{
	const char *given = getenv("FULCRUM_JVM_OPTIONS");
	char *options = require(strdup(given == NULL ? "" : given), "allocate memory");
	char **words = require(calloc(MAX_OWN_WORDS + strlen(options) + argc, sizeof(*words)), "allocate memory");
	char **next = words + 1;

	if (!node)
		*next++ = installed("", "java/bin/java");
	*next++ = installed("@", "common.options");
	*next++ = installed("@", node ? "node.options" : "cli.options");
	*next++ = installed("-XX:AOTCache=", node ? "node.aot" : "cli.aot");
	for (char *option = strtok(options, " \t\n"); option != NULL; option = strtok(NULL, " \t\n"))
		*next++ = option;
	*next++ = "-jar";
	*next++ = installed("", "fulcrum-runtime.jar");
	for (int i = 1; i < argc; i++)
		*next++ = argv[i];
	if (node)
		setenv("MALLOC_ARENA_MAX", "2", true); /* few arenas keep an idle node small */
	return become(node ? "java/bin/java" : "bin/fulcrum-java", words, "fulcrum-node");
}

/* Prints the stored list of verbs. The JVM would have to build all verbs for it. */
static int print_help(void)
{
	FILE *help = require(fopen(installed("", "help.txt"), "r"), "read the installed help.txt");

	for (int character; (character = getc(help)) != EOF;)
		putchar(character);
	return status_after_output(EXIT_SUCCESS);
}

int main(int argc, char **argv)
{
	const char *verb = argc > 1 ? argv[1] : "help";

	find_home();
	if (argc == 3 && strcmp(verb, "help") == 0 && argv[2][0] != '-') { /* the native verbs have their own help */
		verb = argv[1] = argv[2];
		argv[2] = "--help";
	}
	if (strcmp(verb, "run") == 0)
		return become("bin/fulcrum-run", argv + 1, "fulcrum-node");
	if (strcmp(verb, "mpirun") == 0)
		return become("bin/fulcrum-mpirun", argv + 1, "fulcrum-node");
	if (strcmp(verb, "console") == 0)
		return become("../../bin/fulcrum-console", argv + 1, "fulcrum-console");
	if (argc <= 2 && (strcmp(verb, "help") == 0 || strcmp(verb, "--help") == 0 || strcmp(verb, "-h") == 0))
		return print_help();
	return become_jvm(strcmp(verb, "node") == 0, argc, argv);
}
