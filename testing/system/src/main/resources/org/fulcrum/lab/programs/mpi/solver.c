/*
 * Behaves like an iterative solver. In each step, a rank computes, exchanges data with the rank in the other half of
 * the job, and waits for all ranks. The job ends on SIGUSR1, and prints the number of its steps and of wrong messages.
 *
 *   solver [OPTIONS] KIB WORK…    one WORK per rank; a unit takes a few milliseconds
 *     -t SECONDS    end after this time
 *     -w SECONDS    count only the steps after this time
 *     -r SECONDS    at this interval, each rank except rank 0 passes its WORK on to the next rank
 */
#include <math.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "arguments.h"
#include "clock.h"

enum { ITERATIONS_PER_UNIT = 2000000, MAX_KIB = 65536, MAX_WORK = 10000, MAX_RANKS = 256 };

/* The figures that all ranks add up after each step. Only rank 0 contributes the time. */
enum { MUST_END, ERRORS, SECONDS, FIGURES };

struct options {
	double end_seconds, warm_up_seconds, phase_seconds;
	uint64_t kib, work[MAX_RANKS];
};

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

static bool read_options(int argc, char **argv, int size, struct options *options)
{
	for (int letter; (letter = getopt(argc, argv, "t:w:r:")) != -1;) {
		double *seconds = letter == 't'	  ? &options->end_seconds
				  : letter == 'w' ? &options->warm_up_seconds
						  : &options->phase_seconds;

		if (letter == '?' || !read_seconds(optarg, seconds))
			return false;
	}
	if (size % 2 != 0 || size > MAX_RANKS || argc != optind + 1 + size)
		return false;
	for (int rank = 0; rank < size; rank++)
		if (!read_count(argv[optind + 1 + rank], 0, MAX_WORK, &options->work[rank]))
			return false;
	return read_count(argv[optind], 0, MAX_KIB, &options->kib);
}

static uint64_t work_at(const struct options *options, int rank, int size, double seconds)
{
	int others = size - 1, shift = (int)((long)(seconds / options->phase_seconds) % others);

	return options->work[rank == 0 ? 0 : 1 + (rank - 1 + others - shift) % others];
}

int main(int argc, char **argv)
{
	struct options options = {.end_seconds = INFINITY, .phase_seconds = INFINITY};
	double own[FIGURES] = {0}, all[FIGURES] = {0}, start, counted_seconds = 0;
	unsigned long counted_steps = 0;
	unsigned char *buffers;
	size_t bytes;
	int rank, size;

	signal(SIGUSR1, request_end);
	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &size);
	if (!read_options(argc, argv, size, &options)) {
		fprintf(stderr, "usage: solver [-t|-w|-r SECONDS]… KIB WORK…, with one WORK for each of an even number of ranks\n");
		return MPI_Abort(MPI_COMM_WORLD, STATUS_BAD_ARGUMENTS);
	}
	bytes = options.kib * 1024 + 1;
	buffers = malloc(2 * bytes);
	if (buffers == NULL)
		return MPI_Abort(MPI_COMM_WORLD, EXIT_FAILURE);
	start = now_seconds();
	for (unsigned long step = 0; all[MUST_END] == 0 && all[SECONDS] < options.end_seconds; step++) {
		double before = all[SECONDS];

		compute(work_at(&options, rank, size, before));
		own[ERRORS] += !exchange(buffers, buffers + bytes, bytes, rank, (rank + size / 2) % size, step);
		own[MUST_END] = must_end;
		own[SECONDS] = rank == 0 ? now_seconds() - start : 0;
		MPI_Allreduce(own, all, FIGURES, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
		if (before >= options.warm_up_seconds) {
			counted_steps++;
			counted_seconds += all[SECONDS] - before;
		}
	}
	if (rank == 0)
		printf("steps=%lu errors=%.0f seconds=%.3f\n", counted_steps, all[ERRORS], counted_seconds);
	free(buffers);
	MPI_Finalize();
	return all[ERRORS] == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
