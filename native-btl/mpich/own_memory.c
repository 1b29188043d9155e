/*
 * A part of the library that each rank of MPICH preloads. It keeps the rank's memory out of /dev/shm.
 *
 * With MPIR_CVAR_NOLOCAL, each rank counts as a node of its own. MPICH 5.0 still creates one segment per node, which no
 * other process opens. A process with such a segment cannot move, because the segment has a name. So it gets none.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <sys/mman.h>

#include "library.h"

static bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool is_of_one_rank(const char *name)
{
	return each_rank_is_a_node() && (starts_with(name, "/mpich_shm_") || starts_with(name, "/mpich_vci_"));
}

int shm_open(const char *name, int flags, mode_t mode)
{
	if ((flags & O_CREAT) != 0 && is_of_one_rank(name))
		return memfd_create(name + 1, MFD_CLOEXEC);
	return ((int (*)(const char *, int, mode_t))dlsym(RTLD_NEXT, "shm_open"))(name, flags, mode);
}

int shm_unlink(const char *name)
{
	if (is_of_one_rank(name))
		return 0;
	return ((int (*)(const char *))dlsym(RTLD_NEXT, "shm_unlink"))(name);
}
