#define _GNU_SOURCE
#include "pid_uses.h"

#include <ctype.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_SCRIPTS = 16, MAX_LOOKUPS = 256, MAX_SCRIPT_BYTES = 64 << 10 };

static const char *const uses[] = {"kill -0", "kill -s 0", "kill $(", "kill \"$(", "kill `", "killall", "pgrep", "pidof",
				   "pidwait", "pkill", "ps -", "ps ax", "ps aux", "--pid", "$PPID", "-d /proc/", "-e /proc/",
				   "os.kill", "pid_exists", "process_iter", NULL};
static int scripts, lookups;

static bool is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

static bool contains(const char *text, const char *use)
{
	size_t length = strlen(use);

	for (const char *at = strstr(text, use); at != NULL; at = strstr(at + 1, use))
		if ((at == text || !is_in_word(at[-1])) && !(is_in_word(at[length - 1]) && is_in_word(at[length])))
			return true;
	return false;
}

/* Returns the start of a script as a new string, or NULL. Opens no data file, and no pipe or device. */
static char *read_script(const char *path)
{
	bool has_suffix = fnmatch("*.@(sh|bash|py|pl|R)", path, FNM_EXTMATCH) == 0;
	struct stat status;
	char *text;
	int fd;

	if ((!has_suffix && strchr(path, '/') == NULL) || scripts >= MAX_SCRIPTS || lookups++ >= MAX_LOOKUPS)
		return NULL;
	if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !(has_suffix || (status.st_mode & S_IXUSR) != 0))
		return NULL;
	fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return NULL;
	scripts++;
	text = calloc(1, MAX_SCRIPT_BYTES + 1);
	if (text != NULL && read(fd, text, MAX_SCRIPT_BYTES) < 0)
		*text = '\0';
	close(fd);
	return text;
}

/* Frees the text, which may be NULL. The text of a binary program ends within its header. */
static const char *search(char *text)
{
	const char *found = NULL;

	for (const char *const *use = uses; text != NULL && found == NULL && *use != NULL; use++)
		found = contains(text, *use) ? *use : NULL;
	for (char *rest = text; found == NULL && rest != NULL;)
		found = search(read_script(strsep(&rest, " \t\n;&|()<>\"'`")));
	free(text);
	return found;
}

const char *pid_uses_find(char *const *words)
{
	const char *found = NULL;

	for (; found == NULL && *words != NULL; words++)
		found = search(strdup(*words));
	return found;
}
