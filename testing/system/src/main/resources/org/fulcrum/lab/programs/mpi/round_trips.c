/*
 * round_trips: rank 0 sends numbers to rank 1, which returns their squares. Rank 0 checks each answer, and measures the
 * longest wait for an answer. Rank 1 also fills memory, and checks this memory at the end.
 *
 * Rank 0 prints "ready" after the first answer, and one line with the results as soon as END-FILE exists. The exit
 * status is 0 if there was no error. The ranks sleep while they wait, so they leave the processors to a move.
 */
#include "arguments.h"
#include "clock.h"
#include <err.h>
#include <inttypes.h>
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

enum { MAX_MIB = 1 << 20, POLL_MICROS = 1000, TAG = 1, LAST_NUMBER = 0 };

static void send_number(uint64_t number, int to)
{
	MPI_Send(&number, 1, MPI_UINT64_T, to, TAG, MPI_COMM_WORLD);
}

static uint64_t receive_number(int from)
{
	MPI_Request request;
	uint64_t number;
	int is_done = 0;

	MPI_Irecv(&number, 1, MPI_UINT64_T, from, TAG, MPI_COMM_WORLD, &request);
	while (!is_done) {
		usleep(POLL_MICROS);
		MPI_Test(&request, &is_done, MPI_STATUS_IGNORE);
	}
	return number;
}

/* Returns 1 if the answer is wrong, and 0 otherwise. */
static uint64_t ask(uint64_t number)
{
	send_number(number, 1);
	return receive_number(1) != number * number;
}

/* Runs in rank 0. Returns the number of errors of both ranks. */
static uint64_t ask_until(const char *end_file)
{
	uint64_t trips = 1, errors = ask(trips);
	double longest = 0, last = now_seconds();
	bool is_last;

	puts("ready");
	fflush(stdout);
	do {
		double now;

		is_last = access(end_file, F_OK) == 0;
		errors += ask(++trips);
		now = now_seconds();
		if (now - last > longest)
			longest = now - last;
		last = now;
	} while (!is_last);
	send_number(LAST_NUMBER, 1);
	errors += receive_number(1);
	printf("round_trips: trips=%" PRIu64 " longest-millis=%.1f errors=%" PRIu64 "\n", trips, longest * 1e3, errors);
	return errors;
}

/* Runs in rank 1. The last message is the number of wrong words in the memory. */
static void answer_all(uint64_t mib)
{
	size_t count = (mib << 20) / sizeof(uint64_t);
	volatile uint64_t *words = malloc(mib << 20);
	uint64_t number, errors = 0;

	if (!words)
		err(EXIT_FAILURE, "memory");
	for (size_t i = 0; i < count; i++)
		words[i] = ~i;
	while ((number = receive_number(0)) != LAST_NUMBER)
		send_number(number * number, 0);
	for (size_t i = 0; i < count; i++)
		errors += words[i] != ~i;
	send_number(errors, 0);
}

int main(int argc, char **argv)
{
	int rank, ranks, status = EXIT_SUCCESS;
	uint64_t mib;

	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	if (argc != 3 || !read_count(argv[1], 1, MAX_MIB, &mib) || ranks != 2) {
		if (rank == 0)
			fputs("usage: mpirun -n 2 round_trips MIB END-FILE\n", stderr);
		status = STATUS_BAD_ARGUMENTS;
	} else if (rank == 1) {
		answer_all(mib);
	} else if (ask_until(argv[2]) > 0) {
		status = EXIT_FAILURE;
	}
	MPI_Finalize();
	return status;
}
