/*
 * Allocates memory and visits its pages in random order. Each visit checks the mark that the previous visit has left on
 * the page. The program ends after VISITS visits. If VISITS is 0, the program ends when its standard input ends. At the
 * end, it checks all pages and prints whether all marks were right.
 *
 * usage: walker MEBIBYTES VISITS WORK (number of computing steps per visit, about 2 ns each)
 */
#include <err.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#define WORDS (4096 / sizeof(uint64_t))
#define VISITS_PER_POLL 4096

static uint64_t mix(uint64_t x)
{
	x ^= x << 13;
	x ^= x >> 7;
	return x ^ x << 17;
}

/* Returns the mark of a page after this number of visits. The first and the last word of the page contain the mark. */
static uint64_t mark(uint64_t page, uint32_t visits)
{
	return mix(page * 0x9e3779b97f4a7c15ULL + visits + 1);
}

static int has_mark(const uint64_t *words, uint64_t page, uint32_t visits)
{
	return words[0] == mark(page, visits) && words[WORDS - 1] == mark(page, visits);
}

static void write_mark(uint64_t *words, uint64_t page, uint32_t visits)
{
	words[0] = mark(page, visits);
	words[WORDS - 1] = mark(page, visits);
}

static int has_input_ended(void)
{
	struct pollfd in = {.fd = 0, .events = POLLIN};

	return poll(&in, 1, 0) != 0;
}

int main(int argc, char **argv)
{
	uint64_t pages, max_visits, work, random = 88172645463325252ULL, wrong = 0;
	volatile uint64_t sum = 0;
	uint32_t *visits;
	uint64_t *memory;

	if (argc != 4)
		errx(2, "usage: walker MEBIBYTES VISITS WORK");
	pages = strtoull(argv[1], NULL, 10) * 256;
	max_visits = strtoull(argv[2], NULL, 10);
	work = strtoull(argv[3], NULL, 10);
	visits = calloc(pages, sizeof(*visits));
	memory = mmap(NULL, pages * 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (!visits || memory == MAP_FAILED)
		err(1, "memory");
	for (uint64_t page = 0; page < pages; page++)
		write_mark(memory + page * WORDS, page, 0);
	for (uint64_t visit = 0; max_visits == 0 || visit < max_visits; visit++) {
		uint64_t page, *words;

		if (max_visits == 0 && visit % VISITS_PER_POLL == 0 && has_input_ended())
			break;
		random = mix(random);
		page = random % pages;
		words = memory + page * WORDS;
		wrong += !has_mark(words, page, visits[page]);
		for (uint64_t i = 0; i < work; i++)
			sum = mix(sum + i);
		write_mark(words, page, ++visits[page]);
	}
	for (uint64_t page = 0; page < pages; page++)
		wrong += !has_mark(memory + page * WORDS, page, visits[page]);
	puts(wrong == 0 ? "well" : "wrong");
	return wrong == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
