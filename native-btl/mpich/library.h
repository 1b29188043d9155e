/* Finds the functions that the preloaded library of MPICH's ranks covers. */
#ifndef FULCRUM_MPICH_LIBRARY_H
#define FULCRUM_MPICH_LIBRARY_H

#include <dlfcn.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* RTLD_NEXT alone does not find a library that a module of Python has loaded. */
static inline void *loaded(const char *library)
{
	return dlopen(library, RTLD_LAZY | RTLD_NOLOAD);
}

/* Returns NULL if the process has not loaded MPICH. */
static inline void *loaded_mpich(void)
{
	void *mpich = loaded("libmpich.so.12");

	return mpich != NULL ? mpich : loaded("libmpi.so.12");
}

static inline void *mpi_function(const char *name)
{
	void *mpich = loaded_mpich();

	return dlsym(mpich != NULL ? mpich : RTLD_NEXT, name);
}

static inline bool each_rank_is_a_node(void)
{
	const char *no_local = getenv("MPIR_CVAR_NOLOCAL");

	return no_local != NULL && strcmp(no_local, "1") == 0;
}

#endif
