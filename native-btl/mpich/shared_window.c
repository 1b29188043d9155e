/*
 * A part of the library that each rank of MPICH preloads. It refuses a shared window that would crash the program.
 *
 * With MPIR_CVAR_NOLOCAL, MPI_Comm_split_type gives each rank a communicator of its own, and windows on it work. For a
 * larger communicator, MPICH creates a window whose memory the other ranks cannot reach.
 */
#define _GNU_SOURCE
#include <stdint.h>
#include <stdio.h>

#include "library.h"

/* MPI_ERR_RMA_SHARED in the binary interface of MPICH. */
#define CANNOT_SHARE 57

/* Handles are numbers in MPICH's own interface, and pointers in that of the MPI standard. */
typedef intptr_t handle;

static bool has_several_ranks(handle communicator)
{
	int ranks;

	return ((int (*)(handle, int *))mpi_function("PMPI_Comm_size"))(communicator, &ranks) == 0 && ranks > 1;
}

typedef int allocation(intptr_t bytes, intptr_t unit, handle info, handle communicator, void *base, void *window);

static int refuse(handle communicator)
{
	fputs("fulcrum: the ranks of MPICH share no memory, so that each can migrate. For MPI_Win_allocate_shared with "
	      "several ranks, set MPIR_CVAR_NOLOCAL=0; they then migrate only with their job\n", stderr);
	((int (*)(handle, int))mpi_function("PMPI_Comm_call_errhandler"))(communicator, CANNOT_SHARE);
	return CANNOT_SHARE;
}

/* The variant for large counts came with MPICH 4. A program that finds it here may still use an older MPICH. */
int PMPI_Win_allocate_shared_c(intptr_t bytes, intptr_t unit, handle info, handle communicator, void *base, void *window)
{
	allocation *allocate = (allocation *)mpi_function("PMPI_Win_allocate_shared_c");

	if (loaded_mpich() != NULL && each_rank_is_a_node() && has_several_ranks(communicator))
		return refuse(communicator);
	if (allocate == NULL)
		allocate = (allocation *)mpi_function("PMPI_Win_allocate_shared");
	return allocate(bytes, unit, info, communicator, base, window);
}

int PMPI_Win_allocate_shared(intptr_t bytes, int unit, handle info, handle communicator, void *base, void *window)
{
	return PMPI_Win_allocate_shared_c(bytes, unit, info, communicator, base, window);
}

allocation MPI_Win_allocate_shared_c __attribute__((alias("PMPI_Win_allocate_shared_c")));
__typeof__(PMPI_Win_allocate_shared) MPI_Win_allocate_shared __attribute__((alias("PMPI_Win_allocate_shared")));
