/*
 * Keeps a memory file open and maps a part of it, the window. Reads single letters from standard input, and answers
 * each of them with a word:
 *
 *   u   changes and unmaps the window
 *   m   maps the window again and checks its contents
 *   p   releases a page and checks that it is empty
 *   r   reads the memory like a file and checks its contents
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define PAGE 4096
#define PAGES 512
#define BYTES (PAGE * PAGES)

static void must(int ok, const char *what)
{
	if (!ok) {
		perror(what);
		exit(1);
	}
}

static unsigned char *open_window(int fd)
{
	unsigned char *at = mmap(NULL, BYTES / 2, PROT_READ | PROT_WRITE, MAP_SHARED, fd, BYTES / 2);

	must(at != MAP_FAILED, "mmap");
	return at;
}

/* Fills the window. Each byte differs from its value in the previous round. */
static void fill(unsigned char *at, int round)
{
	for (int i = 0; i < BYTES / 2; i++)
		at[i] = (unsigned char)(i * 31 + i / PAGE + round);
}

static const char *compare(const unsigned char *at, int round)
{
	for (int i = 0; i < BYTES / 2; i++)
		if (at[i] != (unsigned char)(i * 31 + i / PAGE + round))
			return "different";
	return "same";
}

int main(void)
{
	int fd = memfd_create("windows", MFD_CLOEXEC), round = 0, command;
	unsigned char *first, *window, *read = malloc(BYTES / 2);

	must(fd >= 0 && ftruncate(fd, BYTES) == 0 && read != NULL, "memfd_create");
	first = mmap(NULL, BYTES / 2, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	must(first != MAP_FAILED, "mmap");
	memset(first, 1, BYTES / 2);
	window = open_window(fd);
	fill(window, round);
	setvbuf(stdout, NULL, _IOLBF, 0);
	puts("ready");
	while ((command = getchar()) != EOF) {
		switch (command) {
		case 'u':
			fill(window, ++round);
			must(munmap(window, BYTES / 2) == 0, "munmap");
			puts("unmapped");
			break;
		case 'm':
			window = open_window(fd);
			puts(compare(window, round));
			break;
		case 'p':
			must(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, PAGE, PAGE) == 0, "fallocate");
			puts(first[PAGE] == 0 && first[0] == 1 ? "empty" : "full");
			break;
		case 'r':
			must(pread(fd, read, BYTES / 2, BYTES / 2) == BYTES / 2, "pread");
			puts(compare(read, round));
			break;
		}
	}
	return 0;
}
