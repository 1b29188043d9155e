/* Adds up a counter over all ranks, once per second, until the file "go-ring" exists. Rank 0 prints each wrong sum. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	int rank, size, ends = 0;

	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &size);
	for (int round = 0, sum; !ends; round++) {
		MPI_Allreduce(&round, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
		if (rank == 0 && (round == 1 || sum != round * size))
			puts(round == 1 && sum == size ? "begins" : "wrong sum");
		fflush(stdout);
		ends = access("go-ring", F_OK) == 0;
		MPI_Bcast(&ends, 1, MPI_INT, 0, MPI_COMM_WORLD);
		sleep(1);
	}
	if (rank == 0)
		printf("%d ranks end\n", size);
	return MPI_Finalize();
}
