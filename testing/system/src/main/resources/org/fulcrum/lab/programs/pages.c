/*
 * Changes its memory in all the ways that a copy of a running program can miss, and verifies every page again and
 * again. The program ends after STEPS steps per thread, but not before its standard input ends.
 *
 * usage: pages MEBIBYTES STEPS PAUSE_MICROSECONDS [PROCESSES]
 *
 * Each process has two threads, and each thread has MEBIBYTES / 2 of memory. A thread pauses after every 16 steps.
 * All processes also write to one shared mapping.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define PAGE 4096
#define WORDS (PAGE / 8)
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)
#define READ_WRITE (PROT_READ | PROT_WRITE)

enum { THREADS = 2, STACK_PAGES = 64, SHARED_PAGES = 64, STEPS_PER_PAUSE = 16, STEPS_PER_CHECK = 8192 };

/* The first regions can be resized and replaced. The others are special. */
enum { MAPPED = 6, HUGE = MAPPED, HEAP, STACK, SHARED, REGIONS };

struct region {
	uint64_t *words;
	size_t pages;
	uint64_t *sums; /* expected checksum of each page */
	int protection;
};

struct worker {
	struct region regions[REGIONS];
	size_t usual_pages;
	uint64_t random;
	uint64_t total; /* sum of all checksums; shows if a page and its checksum are both outdated */
	uint64_t *shared;
};

static long steps, pause_microseconds;
static int own_file;

static uint64_t next(struct worker *w)
{
	w->random ^= w->random << 13;
	w->random ^= w->random >> 7;
	return w->random ^= w->random << 17;
}

/* A page of zeros has the checksum 0. */
static uint64_t checksum(const uint64_t *page)
{
	uint64_t sum = 0;

	for (uint64_t i = 0; i < WORDS; i++)
		sum += page[i] * (2 * i + 1);
	return sum;
}

static void expect(struct worker *w, struct region *r, size_t page, uint64_t sum)
{
	w->total += sum - r->sums[page];
	r->sums[page] = sum;
}

static void verify(struct worker *w, struct region *r, size_t page)
{
	uint64_t sum = checksum(r->words + page * WORDS);

	if (sum != r->sums[page])
		errx(1, "page %zu of %zu in region %d at %p has the checksum %lx, not %lx", page, r->pages,
		     (int)(r - w->regions), (void *)r->words, sum, r->sums[page]);
}

static void protect(struct region *r, int protection)
{
	if (r->protection != protection && mprotect(r->words, r->pages * PAGE, protection) != 0)
		err(1, "mprotect");
	r->protection = protection;
}

static void verify_all(struct worker *w)
{
	uint64_t total = 0;

	for (struct region *r = w->regions; r < w->regions + REGIONS; r++) {
		protect(r, r->protection | PROT_READ);
		for (size_t page = 0; page < r->pages; page++) {
			verify(w, r, page);
			total += r->sums[page];
		}
	}
	if (total != w->total)
		errx(1, "the checksums themselves are outdated");
}

static void fill(struct worker *w, struct region *r, size_t from, size_t to)
{
	for (size_t page = from; page < to; page++) {
		r->words[page * WORDS + next(w) % WORDS] = next(w);
		expect(w, r, page, checksum(r->words + page * WORDS));
	}
}

static void forget(struct worker *w, struct region *r, size_t from, size_t to)
{
	for (size_t page = from; page < to; page++)
		expect(w, r, page, 0);
}

static void *map(void *address, size_t pages, int flags)
{
	void *memory = mmap(address, pages * PAGE, READ_WRITE, flags, -1, 0);

	if (memory == MAP_FAILED)
		err(1, "mmap");
	return memory;
}

/* Fails with EFAULT if a move has split the mapping. */
static void resize(struct worker *w, struct region *r, int must_move)
{
	size_t pages = w->usual_pages / 2 + next(w) % w->usual_pages, before = r->pages;
	void *place = must_move ? map(NULL, pages, ANONYMOUS) : NULL;

	r->words = mremap(r->words, before * PAGE, pages * PAGE, MREMAP_MAYMOVE | (must_move ? MREMAP_FIXED : 0), place);
	if (r->words == MAP_FAILED)
		err(1, "mremap");
	r->pages = pages;
	forget(w, r, pages, before);
	fill(w, r, before, pages);
}

static void change_mapping(struct worker *w, struct region *r)
{
	uint64_t kind = next(w) % 4;

	if (kind < 2) {
		resize(w, r, kind == 1);
	} else if (kind == 2) {
		map(r->words, r->pages, ANONYMOUS | MAP_FIXED);
		forget(w, r, 0, r->pages);
		fill(w, r, 0, r->pages / 2);
	} else {
		protect(r, next(w) % 2 ? PROT_READ : PROT_NONE);
	}
}

/* Lets the kernel write a page: once with the result of a call at home, and once on the program's own node. */
static void let_kernel_write(struct worker *w, struct region *r, size_t page)
{
	uint64_t *words = r->words + page * WORDS;

	if (next(w) % 2 ? pread(own_file, words, PAGE, (off_t)(next(w) % PAGE)) != PAGE
			: syscall(SYS_clock_gettime, CLOCK_MONOTONIC, words) != 0)
		err(1, "writing a page by a system call");
	expect(w, r, page, checksum(words));
}

static void step(struct worker *w)
{
	size_t index = next(w) % REGIONS;
	struct region *r = &w->regions[index];
	size_t page = next(w) % r->pages, end = page + 1 + next(w) % 128;
	uint64_t kind = next(w) % 2000;

	if (r->protection != READ_WRITE && kind > 4)
		return;
	protect(r, READ_WRITE);
	end = end < r->pages ? end : r->pages;
	verify(w, r, page);
	if (kind < 3 && index < MAPPED) {
		change_mapping(w, r);
	} else if (kind < 8 && index != SHARED) {
		if (madvise(r->words + page * WORDS, (end - page) * PAGE, MADV_DONTNEED) != 0)
			err(1, "madvise");
		forget(w, r, page, end);
	} else if (kind < 10) {
		madvise(r->words + page * WORDS, (end - page) * PAGE, MADV_PAGEOUT); /* needs swap space */
	} else if (kind < 50) {
		let_kernel_write(w, r, page);
	} else {
		fill(w, r, page, page + 1);
	}
}

static void add_region(struct worker *w, int index, void *words, size_t pages)
{
	struct region *r = &w->regions[index];

	*r = (struct region){words, pages, calloc(2 * w->usual_pages + pages, sizeof(uint64_t)), READ_WRITE};
	if (words == NULL || r->sums == NULL)
		err(1, "allocating memory");
	fill(w, r, 0, pages);
}

static int has_input_ended(void)
{
	struct pollfd input = {STDIN_FILENO, POLLIN, 0};

	return poll(&input, 1, 0) > 0;
}

static void *work(void *argument)
{
	struct worker *w = argument;
	_Alignas(PAGE) uint64_t stack[STACK_PAGES * WORDS] = {0};
	void *huge = map(NULL, w->usual_pages, ANONYMOUS);

	madvise(huge, w->usual_pages * PAGE, MADV_HUGEPAGE);
	for (int i = 0; i < MAPPED; i++)
		add_region(w, i, map(NULL, w->usual_pages, ANONYMOUS), w->usual_pages);
	add_region(w, HUGE, huge, w->usual_pages);
	add_region(w, STACK, stack, STACK_PAGES);
	add_region(w, SHARED, w->shared, SHARED_PAGES);
	for (long done = 1; done <= steps || done % 256 != 0 || !has_input_ended(); done++) {
		step(w);
		if (done % STEPS_PER_PAUSE == 0 && pause_microseconds > 0)
			usleep((useconds_t)pause_microseconds);
		if (done % STEPS_PER_CHECK == 0)
			verify_all(w);
	}
	verify_all(w);
	return NULL;
}

static void run_process(size_t pages, uint64_t *shared)
{
	static struct worker workers[THREADS];
	pthread_t other;

	for (int i = 0; i < THREADS; i++) {
		struct worker *w = &workers[i];
		size_t usual_pages = pages / THREADS / (MAPPED + 2);
		uintptr_t heap = (uintptr_t)sbrk((intptr_t)(usual_pages + 1) * PAGE);

		w->usual_pages = usual_pages;
		w->random = (uintptr_t)shared + (uint64_t)i + 1;
		w->shared = shared + (size_t)i * SHARED_PAGES * WORDS;
		add_region(w, HEAP, (void *)((heap + PAGE - 1) & -(uintptr_t)PAGE), usual_pages);
	}
	if (pthread_create(&other, NULL, work, &workers[1]) != 0)
		errx(1, "cannot create a thread");
	work(&workers[0]);
	pthread_join(other, NULL);
}

int main(int argc, char **argv)
{
	if (argc < 4)
		errx(2, "usage: pages MEBIBYTES STEPS PAUSE_MICROSECONDS [PROCESSES]");
	size_t pages = strtoul(argv[1], NULL, 10) << 8, processes = argc > 4 ? strtoul(argv[4], NULL, 10) : 1;
	uint64_t *shared = map(NULL, processes * THREADS * SHARED_PAGES, MAP_SHARED | MAP_ANONYMOUS);
	int status;

	steps = atol(argv[2]);
	pause_microseconds = atol(argv[3]);
	own_file = open(argv[0], O_RDONLY);
	for (size_t i = 1; i < processes; i++) {
		if (fork() == 0) {
			run_process(pages, shared + i * THREADS * SHARED_PAGES * WORDS);
			return 0;
		}
	}
	run_process(pages, shared);
	while (wait(&status) > 0)
		if (status != 0)
			errx(1, "a process has ended with the status %d", status);
	puts("all pages are right");
	return 0;
}
