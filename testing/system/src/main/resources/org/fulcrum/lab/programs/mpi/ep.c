/*
 * ep: creates pairs of random numbers with the normal distribution, by Marsaglia's polar method. Counts the pairs in
 * each square annulus, and sums up the numbers. The ranks communicate only at the end, and need almost no memory. The
 * idea is that of the kernel EP of the NAS parallel benchmarks, but the random generator, the problem and the
 * verification are different.
 *
 * The program compares the results with the theory. The state of the generator after all numbers must be exactly right.
 * The number of accepted pairs, their distribution and their sums must be right within six standard deviations. The
 * sums consist of whole numbers, so they are the same for any number of ranks. Each repetition must have the same sums.
 * SIGUSR1 to rank 0 ends the repetitions early.
 */
#include "arguments.h"
#include "clock.h"
#include <getopt.h>
#include <inttypes.h>
#include <math.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

enum { ANNULI = 10, DEVIATIONS = 6, MIN_EXPECTED = 20, MAX_REPEATS = 100000 };

/* The linear congruential generator of Knuth's MMIX, modulo 2^64. */
#define MULTIPLIER 6364136223846793005ULL
#define INCREMENT 1442695040888963407ULL
#define SEED 271828183ULL

/* The sums contain multiples of 1 / UNIT, as whole numbers. */
#define UNIT 1073741824.0

static const char sizes[] = "SWAB";
static const int million_pairs[] = {32, 1750, 6000, 12000};

struct options {
	int size;
	uint64_t repeat;
};

/* Result of one rank, or of all ranks together. The numbers are unsigned, so the sums may wrap around. */
struct result {
	uint64_t accepted, sum_x, sum_y, lost_states;
	uint64_t inside[ANNULI];
};

#define RESULT_WORDS (sizeof(struct result) / sizeof(uint64_t))

static bool read_options(struct options *options, int count, char **words)
{
	static const struct option known[] = {
		{"size", required_argument, NULL, 's'}, {"repeat", required_argument, NULL, 'r'}, {NULL, 0, NULL, 0}};
	int letter;

	*options = (struct options){.size = -1, .repeat = 1};
	opterr = 0;
	while ((letter = getopt_long(count, words, "", known, NULL)) != -1) {
		const char *size = letter == 's' && strlen(optarg) == 1 ? strchr(sizes, *optarg) : NULL;

		if (size)
			options->size = (int)(size - sizes);
		else if (letter != 'r' || !read_count(optarg, 1, MAX_REPEATS, &options->repeat))
			return false;
	}
	return optind == count && options->size >= 0;
}

/*
 * Returns the state of the generator after this many numbers. To skip 1, 2, 4, … numbers, one multiplication and one
 * addition are enough.
 */
static uint64_t state_after(uint64_t numbers)
{
	uint64_t state = SEED, multiplier = MULTIPLIER, increment = INCREMENT;

	for (; numbers > 0; numbers >>= 1) {
		if (numbers & 1)
			state = state * multiplier + increment;
		increment += increment * multiplier;
		multiplier *= multiplier;
	}
	return state;
}

/*
 * Returns a number from -1 to 1. Uses the upper bits of the state, because the lower bits of such a generator are far
 * from random.
 */
static double next_number(uint64_t *state)
{
	*state = *state * MULTIPLIER + INCREMENT;
	return (double)((int64_t)*state >> 11) * 0x1p-52;
}

static void take_pair(struct result *result, double x, double y)
{
	double square = x * x + y * y, scale, largest;

	if (square >= 1 || square == 0)
		return;
	scale = sqrt(-2 * log(square) / square);
	x *= scale;
	y *= scale;
	largest = fmax(fabs(x), fabs(y));
	result->accepted++;
	result->inside[largest < ANNULI ? (int)largest : ANNULI - 1]++;
	result->sum_x += (uint64_t)llrint(x * UNIT);
	result->sum_y += (uint64_t)llrint(y * UNIT);
}

/* Evaluates the pairs with the numbers `from` to `to` - 1. */
static void evaluate(struct result *result, uint64_t from, uint64_t to)
{
	uint64_t state = state_after(2 * from);

	for (uint64_t pair = from; pair < to; pair++) {
		double x = next_number(&state), y = next_number(&state);

		take_pair(result, x, y);
	}
	result->lost_states += state != state_after(2 * to);
}

static struct result evaluate_all(uint64_t pairs, int rank, int ranks)
{
	struct result own = {0}, all;
	uint64_t share = pairs / (uint64_t)ranks, from = share * (uint64_t)rank;

	evaluate(&own, from, rank == ranks - 1 ? pairs : from + share);
	MPI_Allreduce(&own, &all, RESULT_WORDS, MPI_UINT64_T, MPI_SUM, MPI_COMM_WORLD);
	return all;
}

static bool is_near(const char *what, double value, double expected, double deviation)
{
	if (fabs(value - expected) <= DEVIATIONS * deviation)
		return true;
	fprintf(stderr, "ep: %s: %.17g, not %.17g within %g\n", what, value, expected, DEVIATIONS * deviation);
	return false;
}

/* Returns the probability that both numbers of a pair are within the square. */
static double chance_within(int side)
{
	double one = side == ANNULI ? 1 : erf(side / sqrt(2));

	return one * one;
}

/*
 * Pearson's test: the sum has one degree of freedom less than terms. Its expected value is this number, and its
 * variance is twice this number.
 */
static bool are_annuli_right(const struct result *result)
{
	double sum = 0;
	int terms = 0;

	for (int i = 0; i < ANNULI; i++) {
		double expected = (double)result->accepted * (chance_within(i + 1) - chance_within(i));
		double difference = (double)result->inside[i] - expected;

		if (expected >= MIN_EXPECTED) {
			sum += difference * difference / expected;
			terms++;
		}
	}
	return is_near("annuli", sum, terms - 1, sqrt(2 * (terms - 1)));
}

static bool is_right(const struct result *result, uint64_t pairs)
{
	double chance = atan(1), all = (double)pairs, root = sqrt((double)result->accepted);
	uint64_t inside = 0;

	for (int i = 0; i < ANNULI; i++)
		inside += result->inside[i];
	if (result->lost_states > 0 || inside != result->accepted) {
		fprintf(stderr, "ep: %" PRIu64 " ranks lost the generator's state; %" PRIu64 " counted of %" PRIu64
			"\n", result->lost_states, inside, result->accepted);
		return false;
	}
	return is_near("accepted", (double)result->accepted, all * chance, sqrt(all * chance * (1 - chance))) &&
	       is_near("sum of x", (double)(int64_t)result->sum_x / UNIT, 0, root) &&
	       is_near("sum of y", (double)(int64_t)result->sum_y / UNIT, 0, root) && are_annuli_right(result);
}

static volatile sig_atomic_t is_end_requested;

static void request_end(int signal)
{
	(void)signal;
	is_end_requested = 1;
}

/* Rank 0 decides for all ranks. */
static bool should_continue(void)
{
	int is_running = !is_end_requested;

	MPI_Bcast(&is_running, 1, MPI_INT, 0, MPI_COMM_WORLD);
	return is_running;
}

static int run(const struct options *options, int rank, int ranks)
{
	uint64_t pairs = (uint64_t)million_pairs[options->size] * 1000000;
	double began = now_seconds(), seconds;
	struct result first = evaluate_all(pairs, rank, ranks);
	bool is_same = true, is_verified;
	uint64_t repeats = 1;

	for (; repeats < options->repeat && should_continue(); repeats++) {
		struct result again = evaluate_all(pairs, rank, ranks);

		is_same &= memcmp(&first, &again, sizeof first) == 0;
	}
	seconds = now_seconds() - began;
	is_verified = is_right(&first, pairs) && is_same;
	if (rank == 0)
		printf("ep: ranks=%d size=%c seconds=%.3f verified=%s pairs=%" PRIu64 " accepted=%" PRIu64
		       " sums=%.9f,%.9f repeats=%" PRIu64 "\n", ranks, sizes[options->size], seconds,
		       is_verified ? "yes" : "no", pairs, first.accepted, (double)(int64_t)first.sum_x / UNIT,
		       (double)(int64_t)first.sum_y / UNIT, repeats);
	return is_verified ? EXIT_SUCCESS : EXIT_FAILURE;
}

int main(int argc, char **argv)
{
	struct options options;
	int rank, ranks, status = STATUS_BAD_ARGUMENTS;

	signal(SIGUSR1, request_end);
	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	if (read_options(&options, argc, argv))
		status = run(&options, rank, ranks);
	else if (rank == 0)
		fputs("usage: ep --size S|W|A|B [--repeat N]\n", stderr);
	MPI_Finalize();
	return status;
}
