#define _GNU_SOURCE
#include "numpy_version.h"

#include <glob.h>
#include <libgen.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../job/remote_start.h"

/* Returns the version of the NumPy in the directories that match a pattern, or 0. */
__attribute__((format(printf, 1, 2))) static int version_in(const char *format, ...)
{
	char pattern[PATH_MAX + 32];
	int major = 0, minor = 0;
	va_list arguments;
	glob_t found;

	va_start(arguments, format);
	vsnprintf(pattern, PATH_MAX, format, arguments);
	va_end(arguments);
	if (glob(strcat(pattern, "/numpy-[0-9]*-info"), GLOB_BRACE, NULL, &found) != 0)
		return 0;
	sscanf(strrchr(found.gl_pathv[0], '/'), "/numpy-%2d.%2d", &major, &minor);
	globfree(&found);
	return 100 * major + minor;
}

/* Replaces the path of a script with that of its interpreter. Returns false if the interpreter does not exist. */
static bool follow_script(char path[PATH_MAX])
{
	char line[256] = "", first[256], second[256];
	FILE *script = fopen(path, "re");
	struct stat file;
	int words;

	if (script == NULL)
		return true;
	words = fgets(line, sizeof(line), script) == NULL ? 0 : sscanf(line, "#!%255s %255s", first, second);
	fclose(script);
	return words < 1 || find_program(words == 2 && strcmp(basename(first), "env") == 0 ? second : first, path, &file);
}

/* Searches in the order of sys.path. `name` is the name of the interpreter's file, such as python3.11. */
static int version_for(const char *prefix, const char *name)
{
	const char *directories = getenv("PYTHONPATH") ?: "";
	char marker[PATH_MAX + 16];
	int version = 0;

	for (int length; version == 0 && *directories != '\0'; directories += length + (directories[length] == ':')) {
		length = (int)strcspn(directories, ":");
		version = version_in("%.*s", length, directories);
	}
	snprintf(marker, sizeof(marker), "%s/pyvenv.cfg", prefix);
	if (version == 0 && access(marker, F_OK) != 0)
		version = version_in("%s/.local/lib/%s*/site-packages", getenv("HOME") ?: "", name);
	return version ?: version_in("%s/{local/,}lib{,64}/{%s*,python3}/{site,dist}-packages", prefix, name);
}

static int version_of_program(const char *program)
{
	char path[PATH_MAX], real[PATH_MAX], directory[PATH_MAX];
	struct stat file;

	if (!find_program(program, path, &file) || !follow_script(path) || realpath(path, real) == NULL ||
	    strncmp(basename(real), "python", strlen("python")) != 0 || realpath(dirname(path), directory) == NULL)
		return 0;
	/* The interpreter of a virtual environment is a link, and the packages are beside this link. */
	return version_for(dirname(directory), basename(real));
}

int numpy_version(char *const *command)
{
	int version = version_of_program(command[0]);

	for (char *const *word = command + 1; version == 0 && *word != NULL; word++)
		if (strncmp(*word, "python", strlen("python")) == 0 || strstr(*word, "/bin/python") != NULL)
			return version_of_program(*word);
	return version;
}
