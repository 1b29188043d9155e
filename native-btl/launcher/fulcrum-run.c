/*
 * fulcrum-run: registers itself with the node of this machine, and then becomes the program.
 *
 * fulcrum-run registers its own process id and then calls execve. So the program is a child of the caller's shell, and
 * keeps its terminal, its descriptors and its signal settings. The program runs at native speed, because there is no
 * tracer and no process in between. The program must notice nothing of this file. So the socket is close-on-exec, and no
 * signal handler is installed.
 *
 * If the node chooses a remote start, fulcrum-run starts the program on the chosen node (../job/remote_start.h).
 */
#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sysexits.h>
#include <unistd.h>

#include "../job/part.h"
#include "../job/relay_process.h"
#include "../job/remote_start.h"
#include "../job/streams.h"
#include "../self/conversation.h"
#include "../self/output.h"
#include "numpy_version.h"
#include "protection.h"

#define ANSWER_TIMEOUT_MILLIS 20000
#define SHORT_TIMEOUT_MILLIS 3000
#define BUSY_PAUSE_MILLIS 200
#define MAX_NAME_BYTES 64
#define MAX_NODES_BYTES 16384
#define MAX_PROTECT_BYTES 8300
#define MAX_BUSY_TRIES 300
#define MAX_REMOTE_WORDS 64
#define MAX_ANSWER_BYTES (64 * 1024)

/* Exit statuses as in sh(1) and env(1). */
enum { EXIT_REFUSED = 1, EXIT_USAGE = 2, EXIT_CANNOT_EXECUTE = 126, EXIT_NOT_FOUND = 127 };

struct options {
	bool other_clusters; /* true if nodes may move the program to other sites automatically */
	bool automatic;	  /* true if the node may move the program automatically */
	bool best;	  /* true if the node must move the program to the best node at the start */
	const char *cpu;  /* "portable", "native", or NULL: the node decides */
	const char *home; /* "best", "here", "chosen" (by another node), or NULL: the node decides */
	const char *name; /* name of the job, or NULL */
	const char *nodes; /* the nodes of a job with a job network, their number, or NULL */
	const char *protect; /* the time between two checkpoints, or NULL */
	bool or_else_run; /* true to run the program even if no node manages it */
	bool is_batch;	  /* true for the script of a Slurm job, whose variables may ask for protection */
	int numpy;	  /* the result of numpy_version */
};

enum outcome { REGISTERED, REFUSED, NO_NODE, BUSY, OTHER_HOME };

/* For OTHER_HOME: where and with which token the program can start. */
static const char *ticket;

/* True with --if-possible: the program starts soon and without a message, whatever the node does. */
static bool is_optional;

static void print_error(const char *format, ...)
{
	va_list arguments;

	if (is_optional)
		return;
	va_start(arguments, format);
	fputs("fulcrum-run: ", stderr);
	vfprintf(stderr, format, arguments);
	fputc('\n', stderr);
	va_end(arguments);
}

static void usage(FILE *to)
{
	fputs("usage: fulcrum-run [--portable | --native] [--best] [--no-auto] [--other-clusters]\n"
	      "                   [--home best|here] [--nodes LIST|N] [--name NAME] [--or-else-run]\n"
	      "                   [--if-possible] [--protect TIME [--protect-except PATH]...]\n"
	      "                   [--] PROG [ARGS...]\n"
	      "Runs a program so that Fulcrum can move it to another node.\n\n"
	      "  --portable     allow only instructions that all nodes support, by environment\n"
	      "                 variables; the default if the nodes differ\n"
	      "  --native       allow all instructions of this CPU\n"
	      "  --best         move the program to the best node as soon as it is loaded\n"
	      "  --home best    make a remote start: the best node becomes the home;\n"
	      "                 for scripts and make; needs a shared working directory\n"
	      "  --home here    start the program on this node, also with run.home=best\n"
	      "  --nodes LIST|N start a multi-node job on these nodes, or on the N best; also -N.\n"
	      "                 mpirun and ssh reach its nodes, and it can leave each of them\n"
	      "  --protect TIME write a checkpoint at this interval, such as 10m or 00:10:00; if its\n"
	      "                 node dies, the job and its files continue from the last one\n"
	      "  --protect-except PATH  leave this file or directory as it is at a restart\n"
	      "  --name NAME    show the job with this name in 'fulcrum jobs'; also -J\n"
	      "  --no-auto      move the program only on request\n"
	      "  --other-clusters  let load balancing use other clusters\n"
	      "  --or-else-run  run the program even if no node manages it\n"
	      "  --if-possible  the same, but wait at most 3 s for the node, and print no message\n"
	      "  --help, --version\n\n"
	      "The variable FULCRUM_SOCKET contains the path of the node's socket. The default is\n"
	      "/tmp/fulcrum-UID/fulcrum.sock if you run your own node, else " FULCRUM_DEFAULT_SOCKET ".\n"
	      "Exit status: that of the program; 1 refused, 2 invalid arguments, 69 no node or job lost,\n"
	      "74 output of the job not written, 126 not executable, 127 not found.\n",
	      to);
}

static bool send_request(const struct conversation *connection, const struct options *options)
{
	char question[MAX_NODES_BYTES + MAX_PROTECT_BYTES + 336];
	char protect[MAX_PROTECT_BYTES] = "";
	char nodes[MAX_NODES_BYTES + 16] = "";
	char name[MAX_NAME_BYTES + 16] = "";
	char home[32] = "";
	char cpu[32] = "";
	char numpy[32] = "";
	int length;

	if (options->cpu != NULL)
		snprintf(cpu, sizeof(cpu), ",\"cpu\":\"%s\"", options->cpu);
	if (options->home != NULL)
		snprintf(home, sizeof(home), ",\"home\":\"%s\"", options->home);
	if (options->name != NULL)
		snprintf(name, sizeof(name), ",\"name\":\"%s\"", options->name);
	if (options->nodes != NULL)
		snprintf(nodes, sizeof(nodes), ",\"nodes\":\"%s\"", options->nodes);
	if (options->protect != NULL)
		snprintf(protect, sizeof(protect), ",\"protect\":\"%s\",\"protectExcept\":\"%s\"", options->protect,
			 protection_exceptions());
	if (options->numpy != 0)
		snprintf(numpy, sizeof(numpy), ",\"numpy\":%d", options->numpy);
	length = snprintf(question, sizeof(question), "{\"verb\":\"register\",\"pid\":%ld%s%s%s%s%s%s%s%s%s}\n",
			  (long)getpid(), numpy,
			  options->automatic ? "" : ",\"auto\":false", options->best ? ",\"best\":true" : "",
			  options->other_clusters ? ",\"others\":true" : "", cpu, home, name, nodes, protect);

	return conversation_send(connection, question, (size_t)length);
}

/* Prints why the node has refused: the text of the field "message", or else the whole answer. */
static void explain_refusal(const char *answer)
{
	const char *message = json_field(answer, "\"message\"");

	if (message != NULL && *message == '"')
		print_error("refused: %.*s", json_quoted_length(message + 1), message + 1);
	else
		print_error("refused: %s", answer);
}

/*
 * Sets the variables of the field "environment", an array of "NAME=value" without escapes. Writes a zero byte behind
 * each variable in the answer. putenv(3) stores pointers into the answer, and execve copies the texts.
 */
static void set_environment(char *answer)
{
	char *at = (char *)json_field(answer, "\"environment\"");

	if (at == NULL || *at != '[')
		return;
	for (at++; *at == '"' || *at == ',' || *at == ' '; at++) {
		int length = *at == '"' ? json_quoted_length(at + 1) : 0;

		if (length == 0 || at[1 + length] != '"')
			continue;
		at[1 + length] = '\0';
		putenv(at + 1);
		at += 1 + length;
	}
}

/*
 * With Yama's ptrace_scope 1, a node without root may trace only programs that allow it. The permission survives
 * execve. It names no process, because a restarted runtime has another pid. Other users still cannot trace the program.
 */
static void allow_own_node_to_trace(const struct conversation *connection)
{
	struct ucred node;
	socklen_t length = sizeof(node);

	if (getsockopt(connection->fd, SOL_SOCKET, SO_PEERCRED, &node, &length) == 0 && node.uid != 0 &&
	    node.uid == geteuid())
		prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY, 0, 0, 0);
}

static enum outcome request_registration(struct conversation *connection, const struct options *options)
{
	/* A busy node answers and closes the connection without reading the request. */
	char *answer = send_request(connection, options) || errno == EPIPE ? conversation_receive(connection) : NULL;

	if (answer == NULL) {
		print_error("the node at %s does not answer: %s", conversation_socket_path(), strerror(errno));
		return NO_NODE;
	}
	if (json_true(answer, "\"ok\"")) {
		const char *notice = json_field(answer, "\"notice\"");
		bool is_first_part = json_true(answer, "\"firstPart\"");

		ticket = json_field(answer, "\"ticket\"");
		if (ticket != NULL && *ticket++ == '"')
			return OTHER_HOME;
		if (notice != NULL && *notice++ == '"')
			print_error("%.*s", json_quoted_length(notice), notice);
		if (options->protect != NULL && !json_true(answer, "\"protects\"")) {
			print_error("refused: this node does not know --protect; upgrade it");
			return REFUSED;
		}
		set_environment(answer);
		if (is_first_part)
			part_begin_first(getenv("FULCRUM_PART_TOOLS"));
		allow_own_node_to_trace(connection);
		return REGISTERED;
	}
	if (strstr(answer, "\"code\":\"busy\"") != NULL)
		return BUSY;
	explain_refusal(answer);
	return REFUSED;
}

static enum outcome try_to_register(const struct options *options)
{
	static char buffer[MAX_ANSWER_BYTES]; /* static, because putenv(3) stores pointers into it */
	struct conversation connection;
	enum outcome outcome;

	if (!conversation_open(&connection, buffer, sizeof(buffer),
			       is_optional ? SHORT_TIMEOUT_MILLIS : ANSWER_TIMEOUT_MILLIS)) {
		print_error("no node at %s: %s; start one with 'fulcrum node'", conversation_socket_path(),
			    strerror(errno));
		return NO_NODE;
	}
	outcome = request_registration(&connection, options);
	conversation_close(&connection);
	return outcome;
}

/* A loop over input files can start more programs at once than the node has connections. These programs wait. */
static enum outcome register_with_node(const struct options *options)
{
	for (int tries = 0; tries < (is_optional ? SHORT_TIMEOUT_MILLIS / BUSY_PAUSE_MILLIS : MAX_BUSY_TRIES); tries++) {
		enum outcome outcome = try_to_register(options);

		if (outcome != BUSY)
			return outcome;
		usleep(BUSY_PAUSE_MILLIS * 1000);
	}
	print_error("refused: the node has had too many callers for %d s", MAX_BUSY_TRIES * BUSY_PAUSE_MILLIS / 1000);
	return REFUSED;
}

/* Makes a remote start of the program. Returns only if the other node has not started the program. */
static void run_remotely(const struct options *options, char **program)
{
	const char *words[MAX_REMOTE_WORDS] = {"--home=chosen"};
	int count = 1;

	if (options->cpu != NULL)
		words[count++] = strcmp(options->cpu, "native") == 0 ? "--native" : "--portable";
	if (!options->automatic)
		words[count++] = "--no-auto";
	if (options->other_clusters)
		words[count++] = "--other-clusters";
	if (options->or_else_run)
		words[count++] = "--or-else-run";
	if (options->name != NULL) {
		words[count++] = "--name";
		words[count++] = options->name;
	}
	if (options->protect != NULL) {
		words[count++] = "--protect";
		words[count++] = options->protect;
		/* The other node refuses a list that is this long. */
		for (const char *const *word = protection_exception_options(); *word != NULL && count < MAX_REMOTE_WORDS - 2; word++)
			words[count++] = *word;
		protection_cancel();
		streams_prefer_files();
		relay_detach_at_start();
	}
	words[count] = "--";
	run_on_other_node(ticket, words, program, options->nodes == NULL);
	if (options->protect != NULL)
		protection_prepare();
}

static bool is_elf(const char *path)
{
	char magic[SELFMAG] = {0};
	int file = open(path, O_RDONLY | O_CLOEXEC);
	bool complete = file >= 0 && read(file, magic, SELFMAG) == SELFMAG;

	if (file >= 0)
		close(file);
	return complete && memcmp(magic, ELFMAG, SELFMAG) == 0;
}

static int execute(char **program)
{
	/*
	 * An MPI program that runs without mpirun uses PMIx directly. With the default setting, PMIx creates a shared
	 * mapping, and the process could not be moved (see mpirun/open_mpi.c).
	 */
	setenv("PMIX_MCA_gds", "hash", false);
	/* libuv 1.45 to 1.49, as in Julia, would create io_urings that cannot migrate, even if nothing needs them. */
	setenv("UV_USE_IO_URING", "0", false);
	/*
	 * If the kernel cannot execute a program, execvp(3) runs it as a shell script. The user would then see a syntax
	 * error.
	 */
	if (strchr(program[0], '/') != NULL && is_elf(program[0]))
		execv(program[0], program);
	else
		execvp(program[0], program);
	int error = errno;

	print_error("%s: %s", program[0], strerror(error));
	return error == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE;
}

/* Returns the value of an option, which needs no escapes in JSON. Exits if the value is invalid. */
static const char *checked_text(const char *option, const char *text, size_t max_bytes)
{
	bool valid = *text != '\0' && strlen(text) <= max_bytes;

	for (const char *at = text; *at != '\0'; at++)
		valid = valid && (unsigned char)*at >= ' ' && *at != '"' && *at != '\\';
	if (!valid) {
		print_error("%s takes 1 to %zu bytes, without control codes, \" and \\", option, max_bytes);
		exit(EXIT_USAGE);
	}
	return text;
}

/* Reads the options. Returns the index of the program in argv. Exits after --help, --version or a usage error. */
static int parse(int argc, char **argv, struct options *options)
{
	static const struct option long_options[] = {{"portable", no_argument, NULL, 'p'},
					      {"native", no_argument, NULL, 'n'},
					      {"best", no_argument, NULL, 'b'},
					      {"home", required_argument, NULL, 'm'},
					      {"name", required_argument, NULL, 'J'},
					      {"nodes", required_argument, NULL, 'N'},
					      {"protect", required_argument, NULL, 't'},
					      {"protect-except", required_argument, NULL, 'x'},
					      {"no-auto", no_argument, NULL, 'a'},
					      {"other-clusters", no_argument, NULL, 'c'},
					      {"or-else-run", no_argument, NULL, 'o'},
					      {"if-possible", no_argument, NULL, 'i'},
					      {"batch", no_argument, NULL, 's'},
					      {"help", no_argument, NULL, 'h'},
					      {"version", no_argument, NULL, 'v'},
					      {NULL, 0, NULL, 0}};
	int option;

	/* '+' stops at the first word that is not an option. All words from there on belong to the program. */
	while ((option = getopt_long(argc, argv, "+hJ:N:", long_options, NULL)) != -1) {
		switch (option) {
		case 'p':
			options->cpu = "portable";
			break;
		case 'n':
			options->cpu = "native";
			break;
		case 'b':
			options->best = true;
			break;
		case 'm':
			options->home = optarg;
			if (strcmp(optarg, "best") != 0 && strcmp(optarg, "here") != 0 &&
			    strcmp(optarg, "chosen") != 0) {
				print_error("--home must be best or here, not '%s'", optarg);
				exit(EXIT_USAGE);
			}
			break;
		case 'J':
			options->name = checked_text("--name", optarg, MAX_NAME_BYTES);
			break;
		case 'N':
			options->nodes = checked_text("--nodes", optarg, MAX_NODES_BYTES);
			break;
		case 't':
			options->protect = checked_text("--protect", optarg, MAX_NAME_BYTES / 2);
			break;
		case 'x':
			if (!protection_add_exception(optarg)) {
				print_error("--protect-except %s: the path is empty, or all paths exceed 4,000 bytes", optarg);
				exit(EXIT_USAGE);
			}
			break;
		case 'a':
			options->automatic = false;
			break;
		case 'c':
			options->other_clusters = true;
			break;
		case 'o':
			options->or_else_run = true;
			break;
		case 'i':
			options->or_else_run = is_optional = true;
			break;
		case 's':
			options->is_batch = true;
			break;
		case 'h':
			usage(stdout);
			exit(status_after_output(EXIT_SUCCESS));
		case 'v':
			puts("fulcrum-run " FULCRUM_VERSION);
			exit(status_after_output(EXIT_SUCCESS));
		default:
			usage(stderr);
			exit(EXIT_USAGE);
		}
	}
	if (options->nodes != NULL && (options->home != NULL || options->best || options->or_else_run)) {
		print_error("--nodes excludes --home, --best, --or-else-run and --if-possible");
		exit(EXIT_USAGE);
	}
	if (options->protect == NULL && *protection_exceptions() != '\0') {
		print_error("--protect-except requires --protect");
		exit(EXIT_USAGE);
	}
	if (options->protect != NULL && (options->best || options->or_else_run)) {
		print_error("--protect excludes --best, --or-else-run and --if-possible");
		exit(EXIT_USAGE);
	}
	if (options->protect != NULL && options->home == NULL && options->nodes == NULL)
		options->home = "here";
	if (optind == argc) {
		usage(stderr);
		exit(EXIT_USAGE);
	}
	return optind;
}

int main(int argc, char **argv)
{
	struct options options = {.automatic = true};
	int program = parse(argc, argv, &options);
	enum outcome outcome;

	options.numpy = numpy_version(argv + program);
	if (options.is_batch)
		options.protect = protection_read_variables();
	if (options.protect != NULL) {
		is_optional = false; /* the job waits for a busy node, and gets all messages */
		if (options.home == NULL || strcmp(options.home, "chosen") != 0) /* otherwise, the caller has checked it */
			protection_check_program(argv + program);
		protection_prepare();
	}
	outcome = register_with_node(&options);
	if (options.is_batch && options.protect != NULL && outcome != REGISTERED) {
		print_error("the job starts, but it is unprotected");
		protection_cancel();
		options.protect = NULL;
		is_optional = true;
		outcome = outcome == REFUSED ? register_with_node(&options) : outcome;
	}
	if (outcome == OTHER_HOME) {
		run_remotely(&options, argv + program);
		if (options.nodes != NULL)
			return EXIT_REFUSED;
		options.home = "here";
		outcome = register_with_node(&options);
	}
	if (outcome != REGISTERED) {
		if (!options.or_else_run)
			return outcome == REFUSED ? EXIT_REFUSED : EX_UNAVAILABLE;
		print_error("running %s without Fulcrum; the program cannot be moved to another node", argv[program]);
	}
	if (options.protect != NULL)
		protection_await();
	is_optional = false; /* a program that cannot start always gets its message */
	return execute(argv + program);
}
