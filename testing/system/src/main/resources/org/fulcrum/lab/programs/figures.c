/*
 * Keeps files of /proc/self open, like libraries that monitor their program. Reads these files repeatedly while it uses
 * more and more memory and processor time, until the file "over" exists. Prints the values that did not grow.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define PIECE (1 << 20)
#define MAX_PIECES 100

static char text[8192];
static int wrong;

static char *read_again(int file, int by_seek)
{
	ssize_t got;

	if (by_seek)
		lseek(file, 0, SEEK_SET);
	got = by_seek ? read(file, text, sizeof text - 1) : pread(file, text, sizeof text - 1, 0);
	text[got > 0 ? got : 0] = '\0';
	return text;
}

static void check_min(const char *file_name, int round, double min, double value)
{
	if (value < min && ++wrong < 10)
		printf("round %d: %s is %g, not %g\n", round, file_name, value, min);
}

static double use_processor(void)
{
	struct timespec t;

	for (volatile int i = 0; i < 30000000; i++)
		;
	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

int main(void)
{
	char name[64];
	int thread, stat, statm, status;

	snprintf(name, sizeof name, "/proc/self/task/%ld/schedstat", syscall(SYS_gettid));
	thread = open(name, O_RDONLY);
	stat = open("/proc/self/stat", O_RDONLY);
	statm = open("/proc/self/statm", O_RDONLY);
	status = open("/proc/self/status", O_RDONLY);
	for (int round = 1; access("over", F_OK) != 0; round++) {
		int pieces = round < MAX_PIECES ? round : MAX_PIECES;
		double bytes = (double)pieces * PIECE, used;
		unsigned long user = 0, system = 0, resident = 0;
		char *line;

		if (round <= MAX_PIECES)
			memset(mmap(NULL, PIECE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), round, PIECE);
		used = use_processor();
		check_min("schedstat", round, used - 0.1, atof(read_again(thread, round % 2)) * 1e-9);
		line = strrchr(read_again(stat, round % 2), ')');
		if (line)
			sscanf(line, ") %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu", &user, &system);
		check_min("stat", round, used - 0.1, (double)(user + system) / 100);
		sscanf(read_again(statm, round % 2), "%*u %lu", &resident);
		check_min("statm", round, bytes, (double)resident * 4096);
		line = strstr(read_again(status, round % 2), "VmRSS:");
		check_min("status", round, bytes, line ? atof(line + 6) * 1024 : 0);
		if (round == 3)
			fclose(fopen("opened", "w"));
	}
	printf("%d wrong\n", wrong);
	return 0;
}
