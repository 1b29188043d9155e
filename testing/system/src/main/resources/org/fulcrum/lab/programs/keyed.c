/*
 * Uses protection keys (pkeys(7)). For each line of its input, the program checks its keys and its memory, changes
 * them, and prints the number of errors. On a machine without keys, it checks that it gets none on any node.
 */
#define _GNU_SOURCE
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#define PAGE 4096
#define PAGES 3

static sigjmp_buf before_access;
static volatile int faulting_key;

static void on_fault(int number, siginfo_t *info, void *context)
{
	(void)number;
	(void)context;
	faulting_key = info->si_code == SEGV_PKUERR ? (int)info->si_pkey : -1;
	siglongjmp(before_access, 1);
}

/* Returns the key that denies access to an address, or 0 if the address can be read. */
static int denying_key(const volatile char *address)
{
	faulting_key = 0;
	if (sigsetjmp(before_access, 1) == 0)
		(void)*address;
	return faulting_key;
}

static int check(char *memory, int round, int key, int freed)
{
	int errors = 0, next;

	for (int page = 0; page < PAGES; page++)
		errors += denying_key(memory + page * PAGE) != (page == round % PAGES ? key : 0);
	pkey_set(key, 0);
	errors += memory[round % PAGES * PAGE] != round + 1;
	next = pkey_alloc(0, 0);
	errors += next != freed;
	pkey_free(next);
	return errors;
}

/* Protects another page in each round. */
static int protect(char *memory, int round, int key)
{
	char *page = memory + round % PAGES * PAGE;

	if (pkey_mprotect(memory, PAGES * PAGE, PROT_READ | PROT_WRITE, 0) != 0)
		return 1;
	*page = (char)(round + 1);
	return pkey_mprotect(page, PAGE, PROT_READ | PROT_WRITE, key) != 0 || pkey_set(key, PKEY_DISABLE_ACCESS) != 0;
}

int main(void)
{
	struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
	char *memory = mmap(NULL, PAGES * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	int freed = pkey_alloc(0, 0), key = pkey_alloc(0, 0);

	sigaction(SIGSEGV, &action, NULL);
	if (key > 0 && (pkey_free(freed) != 0 || protect(memory, 0, key) != 0))
		return 1;
	printf("%d\n", getpid());
	fflush(stdout);
	for (int round = 0; getchar() != EOF; round++) {
		int errors = key > 0 ? check(memory, round, key, freed) : pkey_alloc(0, 0) > 0;

		if (key > 0)
			errors += protect(memory, round + 1, key);
		printf("%d errors\n", errors);
		fflush(stdout);
	}
	return 0;
}
