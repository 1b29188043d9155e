/* Functions that the files for all kinds of MPI use. The process soon becomes mpirun, so no memory is freed. */
#define _GNU_SOURCE
#include "mpirun.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../openmpi/best_nodes.h"

static void print_line(const char *format, va_list arguments)
{
	fputs("fulcrum-mpirun: ", stderr);
	vfprintf(stderr, format, arguments);
	fputc('\n', stderr);
}

void print_error(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	print_line(format, arguments);
	va_end(arguments);
}

void die(int status, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	print_line(format, arguments);
	va_end(arguments);
	exit(status);
}

char *formatted(const char *format, ...)
{
	va_list arguments;
	char *text;

	va_start(arguments, format);
	if (vasprintf(&text, format, arguments) < 0)
		die(EXIT_FAILURE, "out of memory");
	va_end(arguments);
	return text;
}

void add_word(struct words *words, const char *word)
{
	words->at = reallocarray(words->at, words->count + 2, sizeof(char *));
	if (words->at == NULL)
		die(EXIT_FAILURE, "out of memory");
	words->at[words->count++] = (char *)word;
	words->at[words->count] = NULL;
}

void add_words(struct words *words, char *const *more)
{
	while (more != NULL && *more != NULL)
		add_word(words, *more++);
}

void handle_all(const struct setting *settings, size_t count, setting_handler handle)
{
	for (size_t i = 0; i < count; i++)
		handle(settings[i]);
}

bool has_run_flag(const struct launch *launch, const char *flag)
{
	for (size_t i = 0; i < launch->run_flags.count; i++) {
		if (strcmp(launch->run_flags.at[i], flag) == 0)
			return true;
	}
	return false;
}

bool is_option_in(const char *word, const char *names)
{
	if (word[0] != '-')
		return false;
	word += word[1] == '-' ? 2 : 1;
	return strstr(names, formatted(" %.*s ", (int)strcspn(word, "="), word)) != NULL;
}

bool is_program(const char *path)
{
	struct stat found;

	return stat(path, &found) == 0 && S_ISREG(found.st_mode) && access(path, X_OK) == 0;
}

const char *search_path(const char *name)
{
	const char *path = getenv("PATH");
	char *rest = formatted("%s", path == NULL ? "" : path);

	if (strchr(name, '/') != NULL)
		return name;
	for (char *directory; (directory = strsep(&rest, ":")) != NULL;) {
		char *candidate = formatted("%s/%s", *directory == '\0' ? "." : directory, name);

		if (is_program(candidate))
			return candidate;
	}
	return NULL;
}

char *beside_this_program(const char *name)
{
	char path[PATH_MAX];
	ssize_t length = readlink("/proc/self/exe", path, sizeof(path) - 1);

	if (length <= 0)
		die(EXIT_FAILURE, "cannot find the directory of this program: %s", strerror(errno));
	path[length] = '\0';
	*strrchr(path, '/') = '\0';
	return formatted("%s/%s", path, name);
}

char *runner(void)
{
	char *path = beside_this_program("fulcrum-run");

	if (access(path, X_OK) != 0)
		die(errno == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE, "%s: %s", path, strerror(errno));
	return path;
}

void add_rank_prefix(const struct launch *launch, struct words *command)
{
	add_word(command, beside_this_program("fulcrum-mpirun"));
	add_word(command, "--rank");
	add_word(command, formatted("--mpi=%s", launch->mpi->name));
	add_words(command, launch->run_flags.at);
}

/* Returns the sum of the first -n of each program of the job, or 0 if one of them has none. */
static long rank_count(char *const *word)
{
	long total = 0, count = 0;

	for (; *word != NULL; word++) {
		if (strcmp(*word, ":") == 0) {
			if (count == 0)
				return 0;
			total += count;
			count = 0;
		} else if (count == 0 && word[1] != NULL && is_option_in(*word, " n np c ")) {
			count = strtol(word[1], NULL, 10);
			count = count > 0 && count <= INT_MAX ? count : 0;
		}
	}
	return count == 0 ? 0 : total + count;
}

char *best_hosts(const struct launch *launch)
{
	static struct best_nodes best;
	char *hosts = NULL;

	if (!best_nodes_ask(&best, rank_count(launch->arguments))) {
		print_error("cannot get the best nodes, so mpirun chooses the hosts: %s", best.error_text);
		return NULL;
	}
	for (size_t i = 0; i < best.count; i++) {
		char *earlier = hosts;

		hosts = formatted("%s%s%s:%d", i == 0 ? "" : earlier, i == 0 ? "" : ",", best.nodes[i].name,
				  best.nodes[i].slots);
		free(earlier);
	}
	return hosts;
}
