/*
 * A library that each rank of MPICH preloads, so that MPI_Finalize does not hang with UCX over TCP.
 *
 * Before its release 4.2, MPICH first waits until all peers confirm its disconnects, and then waits in the launcher's
 * barrier. There it confirms nothing more, so a slower rank waits forever (pmodels/mpich, pull request 6596). This
 * library lets the ranks meet in a barrier of MPI. No message is under way after it, so the disconnects are left out.
 */
#define _GNU_SOURCE
#include "library.h"

/* MPI_COMM_WORLD in the binary interface of MPICH. */
#define WORLD 0x44000000

static bool has_met_all_ranks;

int PMPI_Finalize(void)
{
	if (loaded_mpich() != NULL && loaded("libucp.so.0") != NULL)
		has_met_all_ranks = ((int (*)(int))mpi_function("PMPI_Barrier"))(WORLD) == 0;
	return ((int (*)(void))mpi_function("PMPI_Finalize"))();
}

int MPI_Finalize(void)
{
	return PMPI_Finalize();
}

/* The result NULL means that the disconnect is complete. */
void *ucp_disconnect_nb(void *endpoint)
{
	if (has_met_all_ranks)
		return NULL;
	return ((void *(*)(void *))dlsym(loaded("libucp.so.0"), "ucp_disconnect_nb"))(endpoint);
}
