/*
 * fulcrum-self: moves the process that has started it, for example a shell script. It can also bring another process to
 * the node of that process.
 */
#include <getopt.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ask.h"
#include "conversation.h"
#include "fulcrum.h"
#include "output.h"

static void usage(FILE *to)
{
	fputs("usage: fulcrum-self [--json] move NODE|home|best\n"
	      "       fulcrum-self [--json] join PID|NODE:PID\n"
	      "       fulcrum-self [--json] invite PID|NODE:PID\n"
	      "       fulcrum-self [--json] where\n"
	      "Moves the process that has started this command (the caller), for example a shell script.\n"
	      "Fulcrum must manage the caller.\n\n"
	      "  move     move the caller to a node, home, or to the node that is best for it now\n"
	      "  join     move the caller to the node of another process\n"
	      "  invite   move another process of the same user to the caller's node\n"
	      "  where    print the node where the caller runs\n"
	      "  --json   print the node's answer as JSON\n"
	      "  --help, --version\n\n"
	      "A process on another node must return home before it can start a program. So a shell that was moved\n"
	      "is back at home when this command runs, and stays away only until it starts its next command.\n"
	      "The last command of `sh -c` replaces the shell. Its caller is then the parent of the shell.\n\n"
	      "The variable FULCRUM_SOCKET contains the path of the node's socket. The default is\n"
	      FULCRUM_DEFAULT_SOCKET ".\n"
	      "Exit status: 0 done, 1 refused or rolled back, 2 invalid arguments, 69 no node.\n",
	      to);
}

/* The verbs, each with the name of its argument in the request. The name is NULL if the verb has no argument. */
static const struct verb {
	const char *verb;
	const char *name;
} verbs[] = {{"move", "to"}, {"join", "process"}, {"invite", "process"}, {"where", NULL}};

static const struct verb *verb_named(const char *name)
{
	for (size_t i = 0; i < sizeof(verbs) / sizeof(*verbs); i++) {
		if (strcmp(verbs[i].verb, name) == 0)
			return &verbs[i];
	}
	return NULL;
}

static int usage_error(const char *message, const char *word)
{
	fprintf(stderr, "fulcrum-self: %s%s\n", message, word);
	usage(stderr);
	return FULCRUM_USAGE;
}

/*
 * Reads the options. Returns true if the JSON answer must be printed. Exits after --help, --version or a wrong option.
 */
static bool wants_json(int argc, char **argv)
{
	static const struct option long_options[] = {{"json", no_argument, NULL, 'j'},
					      {"help", no_argument, NULL, 'h'},
					      {"version", no_argument, NULL, 'v'},
					      {NULL, 0, NULL, 0}};
	bool json = false;
	int option;

	while ((option = getopt_long(argc, argv, "h", long_options, NULL)) != -1) {
		switch (option) {
		case 'j':
			json = true;
			break;
		case 'h':
			usage(stdout);
			exit(status_after_output(EXIT_SUCCESS));
		case 'v':
			puts("fulcrum-self " FULCRUM_VERSION);
			exit(status_after_output(EXIT_SUCCESS));
		default:
			usage(stderr);
			exit(FULCRUM_USAGE);
		}
	}
	return json;
}

static void print(const struct question *question, const struct answer *answer, bool json)
{
	char node[FULCRUM_NODE_BYTES];

	if (json) {
		puts(answer->line);
	} else if (question->name == NULL) {
		answer_text(answer, "\"node\"", node, sizeof(node));
		puts(node);
	} else {
		puts(ask_explanation());
	}
}

static int run_request(const struct question *question, bool json)
{
	struct answer answer;
	int end = ask(question, &answer);

	if (end == FULCRUM_DONE || (json && *answer.line != '\0'))
		print(question, &answer, json);
	if (end != FULCRUM_DONE)
		fprintf(stderr, "fulcrum-self: %s\n", ask_explanation());
	return end == FULCRUM_NOT_IN_CARE ? FULCRUM_REFUSED : end;
}

int main(int argc, char **argv)
{
	bool json = wants_json(argc, argv);
	struct question question = {.asker = ASKER_PARENT};
	const struct verb *verb;

	argv += optind;
	argc -= optind;
	if (argc == 0)
		return usage_error("a verb is missing", "");
	verb = verb_named(argv[0]);
	if (verb == NULL)
		return usage_error("unknown verb: ", argv[0]);
	if (argc != (verb->name == NULL ? 1 : 2))
		return usage_error("wrong number of arguments for ", argv[0]);
	question.verb = verb->verb;
	question.name = verb->name;
	question.value = argv[1]; /* NULL if there is no argument, because argv ends with NULL */
	return status_after_output(run_request(&question, json));
}
