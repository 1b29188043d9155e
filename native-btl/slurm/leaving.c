#define _GNU_SOURCE
#include "leaving.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { POLL_MICROS = 100000, MAX_WORDS = 16, EPILOG_TIMEOUT_SECONDS = 600 };

/* Reads the beginning of a file, and ends it with a zero. Returns its length. */
static size_t read_file(const char *path, char *text, size_t size_bytes)
{
	int file = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t length = read(file, text, size_bytes - 1);

	close(file);
	text[length > 0 ? length : 0] = '\0';
	return length > 0 ? (size_t)length : 0;
}

/* Returns whether one of the files that a pattern finds begins with a text. With "", any file that is not empty does. */
static bool has_file(const char *pattern, const char *start)
{
	char text[64];
	bool is_found = false;
	glob_t files;

	if (glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &files) != 0)
		return false;
	for (size_t i = 0; i < files.gl_pathc && !is_found; i++)
		is_found = read_file(files.gl_pathv[i], text, sizeof(text)) > 0 && strncmp(text, start, strlen(start)) == 0;
	globfree(&files);
	return is_found;
}

static void write_pattern(char *pattern, size_t size_bytes, const char *job)
{
	const char *uid = getuid() == 0 ? getenv("SLURM_JOB_UID") : NULL;
	struct stat namespace = {0};

	stat("/proc/self/ns/pid", &namespace);
	snprintf(pattern, size_bytes, "/sys/fs/cgroup/{,*/}fulcrum-slurm-%lu-%lu-%.20s/cgroup.procs",
		 (unsigned long)namespace.st_ino, uid == NULL ? getuid() : strtoul(uid, NULL, 10), job);
}

bool leaving_has_begun(void)
{
	char pattern[160];
	glob_t groups;

	write_pattern(pattern, sizeof(pattern), getenv("SLURM_JOB_ID") ?: "");
	if (glob(pattern, GLOB_BRACE, NULL, &groups) != 0)
		return false;
	globfree(&groups);
	return true;
}

static bool user_has_leaving_processes(void)
{
	char pattern[160];

	write_pattern(pattern, sizeof(pattern), "*");
	return has_file(pattern, "");
}

/* After a handover that has failed, the job has an allocation here again, and Slurm will run its Epilog later. */
static bool job_has_returned(void)
{
	char title[64];

	snprintf(title, sizeof(title), "slurmstepd: [%.20s.", getenv("SLURM_JOB_ID") ?: "");
	return has_file("/proc/[0-9]*/cmdline", title);
}

/* slurmd kills the process group of an Epilog, and waits for the end of its output. */
static __attribute__((noreturn)) void run_later(char **words)
{
	int null = open("/dev/null", O_RDWR);

	for (int stream = 0; stream < 3; stream++)
		dup2(null, stream);
	syscall(SYS_close_range, 3U, ~0U, 0U);
	while (user_has_leaving_processes())
		usleep(POLL_MICROS);
	if (!job_has_returned() && fork() == 0) {
		execvp(words[0], words);
		_exit(EXIT_FAILURE);
	}
	alarm(EPILOG_TIMEOUT_SECONDS);
	wait(NULL);
	_exit(EXIT_SUCCESS);
}

static void repeat_caller_later(void)
{
	char path[64], line[2 * PATH_MAX], *words[MAX_WORDS + 1] = {NULL};
	size_t length, count = 0;
	pid_t child;

	snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)getppid());
	length = read_file(path, line, sizeof(line));
	for (char *word = line; word < line + length && count < MAX_WORDS; word += strlen(word) + 1)
		words[count++] = word;
	if (count < 2) /* not an interpreter with its script */
		return;
	child = fork();
	if (child == 0) {
		setsid();
		prctl(PR_SET_NAME, "fulcrum-epilog"); /* SlurmNeeds.java searches this name */
		if (fork() == 0)
			run_later(words);
		_exit(EXIT_SUCCESS);
	}
	waitpid(child, NULL, 0);
}

bool leaving_guards_epilog(void)
{
	bool is_leaving = user_has_leaving_processes();

	if (is_leaving && strcmp(getenv("SLURM_SCRIPT_CONTEXT") ?: "", "epilog_slurmd") == 0)
		repeat_caller_later();
	return is_leaving;
}
