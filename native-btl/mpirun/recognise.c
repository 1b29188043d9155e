/* Finds out to which MPI an mpirun belongs, from the output of `mpirun --version`. */
#define _GNU_SOURCE
#include "mpirun.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define SUPPORTED "Fulcrum supports Open MPI 4.1 and 5.0, and MPICH"

/* The first match counts. A text without an MPI belongs to one that is not supported. */
static const struct {
	const char *text;
	const struct mpi *mpi;
} signs[] = {
	{"(Open MPI) 4.", &open_mpi_4}, {"(OpenRTE) 4.", &open_mpi_4}, {"(Open MPI) 5.", &open_mpi_5},
	{"(Open MPI) ", NULL},          {"(OpenRTE) ", NULL},          {"Intel(R) MPI", NULL},
	{"HYDRA build details", &mpich},
};

/* Returns the beginning of the output, or NULL with errno set if mpirun cannot be started. */
static char *version_of(const char *mpirun)
{
	static char text[1 << 14];
	char *command[] = {(char *)mpirun, "--version", NULL};
	posix_spawn_file_actions_t actions;
	size_t length = 0;
	ssize_t got;
	int ends[2];
	pid_t child;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return NULL;
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
	posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	int error = posix_spawnp(&child, mpirun, &actions, NULL, command, environ);

	close(ends[1]);
	while (error == 0 && (got = read(ends[0], text + length, sizeof(text) - 1 - length)) > 0)
		length += (size_t)got;
	close(ends[0]);
	if (error == 0)
		waitpid(child, NULL, 0);
	errno = error;
	return error == 0 ? text : NULL;
}

static char *first_line(const char *text)
{
	size_t length = 0;

	text += strspn(text, " \n");
	while (length < 80 && text[length] >= ' ' && text[length] <= '~')
		length++;
	return formatted("%.*s", (int)length, text);
}

void recognise_mpi(struct launch *launch)
{
	const char *version = version_of(launch->mpirun);
	size_t i = 0;

	launch->mpi = &open_mpi_4;
	/* The start of mpirun reports the error later. A script without "#!" is started only then. */
	if (version == NULL)
		return;
	launch->version = version;
	while (i < COUNT(signs) && strstr(version, signs[i].text) == NULL)
		i++;
	if (i < COUNT(signs) && signs[i].mpi != NULL)
		launch->mpi = signs[i].mpi;
	else if (i == COUNT(signs) && getenv("FULCRUM_MPIRUN") != NULL)
		print_error("%s names no known MPI, so it gets the settings for Open MPI 4.1; --mpi chooses others",
			    launch->mpirun);
	else
		die(EXIT_CANNOT_EXECUTE, "%s is \"%s\", but " SUPPORTED, launch->mpirun, first_line(version));
}
