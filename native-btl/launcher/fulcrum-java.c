/*
 * fulcrum-java JAVA ARGS...: becomes the JVM of a command. A JVM does not start in a deleted working directory or under
 * a usual limit on memory, and cannot open all files in the locale C. Cron and login nodes have all three.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <langinfo.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sysexits.h>
#include <unistd.h>

enum { MIN_HEAP_MIB = 24, MAX_HEAP_MIB = 1 << 20, MAX_OWN_WORDS = 8 };

struct memory_limit {
	int resource;
	const char *flag;        /* of ulimit */
	unsigned long jvm_mib;   /* the part that a command needs besides its heap */
};

static const struct memory_limit limits[] = {{RLIMIT_AS, "-v", 420}, {RLIMIT_DATA, "-d", 48}};

/* Returns the size of the heap that fits the limits; 0 without limits. Exits if a limit is too low. */
static unsigned long heap_mib(void)
{
	unsigned long heap = 0;

	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		unsigned long needed = limits[i].jvm_mib + 2 * MIN_HEAP_MIB, mib;
		struct rlimit limit;

		if (getrlimit(limits[i].resource, &limit) != 0 || limit.rlim_cur >> 20 > MAX_HEAP_MIB)
			continue;
		mib = limit.rlim_cur >> 20;
		if (mib < needed) {
			fprintf(stderr, "fulcrum: `ulimit %s` allows %lu MiB of memory, but this command needs %lu MiB\n",
				limits[i].flag, mib, needed);
			exit(EX_CONFIG);
		}
		mib = (mib - limits[i].jvm_mib) / 2;
		heap = heap == 0 || mib < heap ? mib : heap;
	}
	return heap;
}

/* Nobody can create a file in /proc, so a relative path still leads to an error. */
static void leave_deleted_directory(void)
{
	char *directory = getcwd(NULL, 0);

	if (directory == NULL && chdir("/proc") != 0) {
		fputs("fulcrum: the working directory no longer exists; change to another one\n", stderr);
		exit(EX_CONFIG);
	}
	free(directory);
}

/* A locale that is not installed, as ssh may pass it on, counts as C. */
static void prefer_utf8_to_ascii(void)
{
	if (setlocale(LC_ALL, "") == NULL || strcmp(nl_langinfo(CODESET), "ANSI_X3.4-1968") == 0)
		setenv("LC_ALL", "C.UTF-8", 1);
}

int main(int argc, char **argv)
{
	char *words[MAX_OWN_WORDS + argc], **next = words, max_heap[32];
	unsigned long heap = heap_mib();

	if (argc < 2) {
		fputs("usage: fulcrum-java JAVA ARGS...\n", stderr);
		return 2;
	}
	leave_deleted_directory();
	prefer_utf8_to_ascii();
	*next++ = argv[1];
	if (heap > 0) {
		setenv("MALLOC_ARENA_MAX", "1", 1); /* each arena reserves 64 MiB */
		snprintf(max_heap, sizeof(max_heap), "-Xmx%lum", heap);
		*next++ = max_heap;
		*next++ = "-XX:InitialRAMPercentage=0";
		*next++ = "-XX:CompressedClassSpaceSize=32m";
		*next++ = "-XX:ReservedCodeCacheSize=24m";
	}
	memcpy(next, argv + 2, (argc - 1) * sizeof(*argv));
	execv(words[0], words);
	fprintf(stderr, "fulcrum: cannot run %s: %s\n", words[0], strerror(errno));
	return EX_CONFIG;
}
