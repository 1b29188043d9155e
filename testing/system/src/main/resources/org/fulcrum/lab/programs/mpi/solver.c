/*
 * Behaves like an iterative solver. In each step, a rank computes, exchanges data with the rank in the other half of
 * the job, and waits for all ranks. The job ends on SIGUSR1, and prints the number of its steps and of wrong messages.
 *
 *   solver KIB WORK…    one WORK per rank; a unit takes a few milliseconds
 */
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "arguments.h"

enum { ITERATIONS_PER_UNIT = 2000000, MAX_KIB = 65536, MAX_WORK = 10000 };

static volatile sig_atomic_t must_end;

static void request_end(int signal_number)
{
	(void)signal_number;
	must_end = 1;
}

static void compute(uint64_t units)
{
	volatile double x = 1;

	for (uint64_t i = 0; i < units * ITERATIONS_PER_UNIT; i++)
		x = x * 0.999999 + 1e-6;
}

/* Returns true if the partner's data is that of this step. */
static bool exchange(unsigned char *out, unsigned char *in, size_t bytes, int rank, int partner, unsigned long step)
{
	unsigned char expected = (unsigned char)(step + partner);

	memset(out, (unsigned char)(step + rank), bytes);
	MPI_Sendrecv(out, (int)bytes, MPI_BYTE, partner, 0, in, (int)bytes, MPI_BYTE, partner, 0, MPI_COMM_WORLD,
		     MPI_STATUS_IGNORE);
	return in[0] == expected && memcmp(in, in + 1, bytes - 1) == 0;
}

int main(int argc, char **argv)
{
	unsigned long steps = 0, own[2] = {0, 0}, all[2] = {0, 0};
	unsigned char *buffers;
	uint64_t kib, work;
	size_t bytes;
	int rank, size;

	signal(SIGUSR1, request_end);
	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &size);
	if (size % 2 != 0 || argc != size + 2 || !read_count(argv[1], 0, MAX_KIB, &kib) ||
	    !read_count(argv[rank + 2], 0, MAX_WORK, &work)) {
		fprintf(stderr, "usage: solver KIB WORK…, with one WORK for each of an even number of ranks\n");
		return MPI_Abort(MPI_COMM_WORLD, STATUS_BAD_ARGUMENTS);
	}
	bytes = kib * 1024 + 1;
	buffers = malloc(2 * bytes);
	if (buffers == NULL)
		return MPI_Abort(MPI_COMM_WORLD, EXIT_FAILURE);
	while (all[0] == 0) {
		compute(work);
		own[1] += !exchange(buffers, buffers + bytes, bytes, rank, (rank + size / 2) % size, steps++);
		own[0] = (unsigned long)must_end;
		MPI_Allreduce(own, all, 2, MPI_UNSIGNED_LONG, MPI_SUM, MPI_COMM_WORLD);
	}
	if (rank == 0)
		printf("steps=%lu errors=%lu\n", steps, all[1]);
	free(buffers);
	MPI_Finalize();
	return all[1] == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
