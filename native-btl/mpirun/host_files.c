/*
 * Gives mpirun a plain copy of each host file that an editor has saved with a byte order mark, as UTF-16, or with
 * carriage returns. mpirun would misread the names, and could put all ranks on this node without a message.
 */
#define _GNU_SOURCE
#include "mpirun.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_BYTES = 16 * 1000 * 1000, NOT_ASCII = '?' };

static const char *const variables[] = {"HYDRA_HOST_FILE", "OMPI_MCA_orte_default_hostfile",
					"PRTE_MCA_prte_default_hostfile"};

/* Converts a text in place, and returns its new size. Names of hosts are ASCII; other characters are in comments. */
static size_t decode(unsigned char *text, size_t size)
{
	size_t low, count = 0;

	if (size >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0) {
		memmove(text, text + 3, size - 3);
		return size - 3;
	}
	if (size < 2 || (memcmp(text, "\xff\xfe", 2) != 0 && memcmp(text, "\xfe\xff", 2) != 0))
		return size;
	low = text[0] == 0xff ? 0 : 1;
	for (size_t i = 2; i + 1 < size; i += 2)
		text[count++] = text[i + 1 - low] == 0 && text[i + low] < 0x80 ? text[i + low] : NOT_ASCII;
	return count;
}

static size_t unify_line_ends(unsigned char *text, size_t size)
{
	size_t count = 0;

	for (size_t i = 0; i < size; i++) {
		if (text[i] != '\r')
			text[count++] = text[i];
		else if (i + 1 == size || text[i + 1] != '\n')
			text[count++] = '\n';
	}
	return count;
}

/* Returns the path of a copy that mpirun inherits, or the same path if mpirun can read the file or report its error. */
static const char *plain_file(const char *path)
{
	struct stat status;
	unsigned char *text;
	size_t size, decoded;
	FILE *file;
	int copy;

	if (stat(path, &status) != 0 || !S_ISREG(status.st_mode))
		return path;
	if (status.st_size > MAX_BYTES)
		die(EXIT_USAGE, "%s: a host file has at most %d MB", path, MAX_BYTES / 1000 / 1000);
	if ((text = malloc(status.st_size + 1)) == NULL || (file = fopen(path, "re")) == NULL)
		return path;
	size = fread(text, 1, status.st_size, file);
	fclose(file);
	decoded = decode(text, size);
	if (decoded == size && memchr(text, '\r', size) == NULL)
		return path;
	size = unify_line_ends(text, decoded);
	copy = memfd_create("hosts", 0);
	if (copy < 0 || write(copy, text, size) != (ssize_t)size)
		die(EXIT_FAILURE, "%s: cannot make a plain copy: %s", path, strerror(errno));
	return formatted("/proc/self/fd/%d", copy);
}

/* The value of an option can have the name of a program, as in `--map-by node`. */
static bool is_start_of_program(char **word, char **first)
{
	return (*word)[0] != '-' && (word == first || word[-1][0] != '-' || strchr(*word, '/') != NULL) &&
	       (is_program(*word) || search_path(*word) != NULL);
}

void use_plain_host_files(const struct launch *launch)
{
	char **arguments = launch->arguments;
	bool belongs_to_program = false;

	for (size_t i = 0; i < COUNT(variables); i++) {
		if (getenv(variables[i]) != NULL)
			setenv(variables[i], plain_file(getenv(variables[i])), true);
	}
	for (char **word = arguments; *word != NULL; word++) {
		const char *equals = strchr(*word, '=');

		belongs_to_program = strcmp(*word, ":") != 0 && (belongs_to_program || is_start_of_program(word, arguments));
		if (belongs_to_program || !(is_option_in(*word, " hostfile machinefile default-hostfile rankfile ") ||
					    (launch->mpi == &mpich && is_option_in(*word, " f "))))
			continue;
		if (equals != NULL) {
			*word = formatted("%.*s=%s", (int)(equals - *word), *word, plain_file(equals + 1));
		} else if (word[1] != NULL) {
			word++;
			*word = formatted("%s", plain_file(*word));
		}
	}
}
