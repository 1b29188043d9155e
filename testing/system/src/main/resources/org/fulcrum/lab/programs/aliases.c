/*
 * Maps the same memory at several addresses, like just-in-time compilers: code is written at one address and executed
 * at another. Also uses mremap(2) to map anonymous memory a second time, and repeats this after every 100 rounds. The
 * output does not depend on the speed.
 */
#define _GNU_SOURCE
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define PAGE 4096UL
#define CODE_PAGES 64UL
#define DATA_PAGES 16UL
#define UNUSED_BYTES (1UL << 30)
#define ROUNDS 1500
#define ROUNDS_PER_VIEW 100

static void must(int ok, const char *what)
{
	if (!ok) {
		perror(what);
		exit(1);
	}
}

static void *map(int fd, int protection, unsigned long bytes, unsigned long offset)
{
	void *at = mmap(NULL, bytes, protection, MAP_SHARED | (fd < 0 ? MAP_ANONYMOUS : 0), fd, offset);

	must(at != MAP_FAILED, "mmap");
	return at;
}

/* mov $value, %eax; ret */
static void compile(unsigned char *at, uint32_t value)
{
	at[0] = 0xb8;
	memcpy(at + 1, &value, sizeof value);
	at[5] = 0xc3;
}

int main(void)
{
	struct timespec pause = {0, 2000000};
	unsigned char *written, *executed, *second_half;
	uint64_t *data, *view = NULL;
	uint64_t sum = 0;
	long differences = 0;
	int fd = memfd_create("compiled", MFD_CLOEXEC);

	must(fd >= 0 && ftruncate(fd, UNUSED_BYTES) == 0, "memfd_create");
	written = map(fd, PROT_READ | PROT_WRITE, UNUSED_BYTES, 0);
	executed = map(fd, PROT_READ | PROT_EXEC, CODE_PAGES * PAGE, 0);
	second_half = map(fd, PROT_READ, CODE_PAGES / 2 * PAGE, CODE_PAGES / 2 * PAGE);
	close(fd);
	data = map(-1, PROT_READ | PROT_WRITE, DATA_PAGES * PAGE, 0);
	for (uint32_t round = 0; round < ROUNDS; round++) {
		unsigned long place = round * 2654435761UL % (CODE_PAGES * PAGE / 16) * 16;
		unsigned long word = round % (DATA_PAGES * PAGE / 8);

		if (round % ROUNDS_PER_VIEW == 0) {
			must(view == NULL || munmap(view, DATA_PAGES * PAGE) == 0, "munmap");
			view = mremap(data, 0, DATA_PAGES * PAGE, MREMAP_MAYMOVE);
			must(view != MAP_FAILED, "mremap");
		}
		compile(written + place, round);
		nanosleep(&pause, NULL);
		sum = sum * 31 + ((uint32_t(*)(void))(void *)(executed + place))();
		if (place >= CODE_PAGES / 2 * PAGE)
			differences += memcmp(second_half + place - CODE_PAGES / 2 * PAGE, written + place, 6) != 0;
		data[word] += round;
		differences += view[word] != data[word];
		view[word]++;
		sum = sum * 31 + data[word];
	}
	for (unsigned long i = 0; i < CODE_PAGES * PAGE; i++)
		sum = sum * 31 + executed[i];
	while (getchar() != EOF)
		; /* wait until the moves are done */
	printf("sum %lu, differences %ld\n", sum, differences);
	return 0;
}
