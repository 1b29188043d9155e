/* Uses memory on NUMA nodes 0 and 1, and then prints its policies and the nodes of that memory once per second. */
#define _GNU_SOURCE
#include <linux/mempolicy.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { BYTES = 8 << 20, MASK_BITS = 65 };

static char *map(void)
{
	return mmap(NULL, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

static void prefer(unsigned long mask)
{
	syscall(SYS_set_mempolicy, MPOL_PREFERRED, &mask, MASK_BITS);
}

static int node_of(char *address)
{
	int node = -1;

	syscall(SYS_get_mempolicy, &node, NULL, 0, address, MPOL_F_NODE | MPOL_F_ADDR);
	return node;
}

static void print_policy(FILE *out, char *address)
{
	unsigned long mask = 0;
	int mode = 0;

	syscall(SYS_get_mempolicy, &mode, &mask, MASK_BITS, address, address == NULL ? 0 : MPOL_F_ADDR);
	fprintf(out, "%s:%d ", mode == MPOL_BIND ? "bind" : mode == MPOL_PREFERRED ? "prefer" : "other", __builtin_ffsl((long)mask) - 1);
}

int main(void)
{
	char *mixed = map(), *bound = map();
	unsigned long remote = 2;

	syscall(SYS_mbind, bound, BYTES, MPOL_BIND, &remote, MASK_BITS, 0);
	memset(bound, 1, BYTES);
	prefer(remote);
	memset(mixed + BYTES / 2, 1, BYTES / 2);
	prefer(1);
	memset(mixed, 1, BYTES / 2);
	while (access("go", F_OK) != 0) {
		FILE *out = fopen("layout.new", "w");

		print_policy(out, NULL);
		print_policy(out, bound);
		fprintf(out, "%d %d %d\n", node_of(bound + BYTES / 2), node_of(mixed + BYTES / 8), node_of(mixed + BYTES / 8 * 7));
		fclose(out);
		rename("layout.new", "layout");
		sleep(1);
	}
	return 0;
}
