/*
 * pingpong: measures how long messages of different sizes take between ranks 0 and 1, and how many bytes per second
 * rank 0 can send to rank 1.
 *
 * A message is sent to the other rank and back. Half of this time is one sample. The stream works like in the OSU
 * micro-benchmarks: 64 messages are sent without waiting, and are followed by a short answer. In both measurements, the
 * first and the last word of each message are checked. In the first messages of each size, all bytes are checked.
 */
#include "arguments.h"
#include "clock.h"
#include "random.h"
#include <err.h>
#include <getopt.h>
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
	MAX_SIZES = 64,
	MAX_BYTES = 4 << 20,
	STREAM_MESSAGES = 64, /* sent without waiting for an answer */
	WARM_UPS = 10,
	MIN_TURNS = 20, MAX_TURNS = 200000,
	MIN_WINDOWS = 3, MAX_WINDOWS = 100000,
	WORD_BYTES = 8,
	POLL_MICROS = 10000,
	TAG = 1, ANSWER_TAG = 2,
};

struct options {
	bool json;
	const char *wait_file;
	double seconds_per_size;
	int sizes, bytes[MAX_SIZES];
};

struct row {
	int bytes;
	double median_micros, p95_micros, best_micros;
	double megabytes_per_second, stream_megabytes_per_second;
};

struct pair {
	int rank, peer;
	unsigned char *out, *in; /* each has space for STREAM_MESSAGES messages */
	double *samples;
	uint64_t errors;
};

static void usage(void)
{
	fputs("usage: pingpong [--json] [--sizes A,B,C] [--seconds-per-size F] [--wait FILE]\n", stderr);
}

static bool read_sizes(struct options *options, const char *words)
{
	char word[24];
	uint64_t bytes;

	for (options->sizes = 0; options->sizes < MAX_SIZES; words++) {
		size_t length = strcspn(words, ",");

		if (length >= sizeof word)
			return false;
		memcpy(word, words, length);
		word[length] = '\0';
		if (!read_count(word, 1, MAX_BYTES, &bytes))
			return false;
		options->bytes[options->sizes++] = (int)bytes;
		words += length;
		if (*words == '\0')
			return true;
	}
	return false;
}

static bool read_options(struct options *options, int count, char **words)
{
	static const struct option known[] = {
		{"json", no_argument, NULL, 'j'}, {"sizes", required_argument, NULL, 's'},
		{"seconds-per-size", required_argument, NULL, 't'}, {"wait", required_argument, NULL, 'w'},
		{NULL, 0, NULL, 0},
	};
	int letter;

	*options = (struct options){.seconds_per_size = 0.5};
	for (int bytes = 1; bytes <= MAX_BYTES; bytes *= 2)
		options->bytes[options->sizes++] = bytes;
	opterr = 0;
	while ((letter = getopt_long(count, words, "", known, NULL)) != -1) {
		if (letter == 'j')
			options->json = true;
		else if (letter == 'w')
			options->wait_file = optarg;
		else if (letter == 's' ? !read_sizes(options, optarg)
				       : letter != 't' || !read_seconds(optarg, &options->seconds_per_size))
			return false;
	}
	return optind == count;
}

/*
 * Returns the next position at which a message is written or checked. This concerns all words, or only the first and
 * the last word.
 */
static int next_place(int place, int bytes, bool all)
{
	if (all)
		return place + WORD_BYTES;
	return place == 0 && bytes > WORD_BYTES ? (bytes - 1) / WORD_BYTES * WORD_BYTES : bytes;
}

static size_t length_at(int place, int bytes)
{
	return bytes - place < WORD_BYTES ? (size_t)(bytes - place) : WORD_BYTES;
}

/* Writes a message. Its words are computed from its number. */
static void mark(unsigned char *message, int bytes, uint64_t number, bool all)
{
	for (int place = 0; place < bytes; place = next_place(place, bytes, all)) {
		uint64_t word = key_of(number, (uint64_t)place);

		memcpy(message + place, &word, length_at(place, bytes));
	}
}

static void check(struct pair *pair, const unsigned char *message, int bytes, uint64_t number, bool all)
{
	for (int place = 0; place < bytes; place = next_place(place, bytes, all)) {
		uint64_t word = key_of(number, (uint64_t)place);

		if (memcmp(message + place, &word, length_at(place, bytes)) == 0)
			continue;
		if (pair->errors++ == 0)
			fprintf(stderr, "pingpong: rank %d: message of %d bytes is wrong in the word at %d\n",
				pair->rank, bytes, place);
		return;
	}
}

/* Returns the number of the message that the rank `from` sends in a turn. */
static uint64_t number_of(int turn, int from)
{
	return (uint64_t)turn * 2 + (uint64_t)from;
}

/* Executes a turn on rank 0 and returns its time. Both ranks write and check their messages outside of this time. */
static double turn_on_first(struct pair *pair, int bytes, int turn, bool all)
{
	double began;

	mark(pair->out, bytes, number_of(turn, 0), all);
	began = now_seconds();
	MPI_Send(pair->out, bytes, MPI_BYTE, pair->peer, TAG, MPI_COMM_WORLD);
	MPI_Recv(pair->in, bytes, MPI_BYTE, pair->peer, TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
	began = now_seconds() - began;
	check(pair, pair->in, bytes, number_of(turn, 1), all);
	return began;
}

static void turn_on_second(struct pair *pair, int bytes, int turn, bool all)
{
	mark(pair->out, bytes, number_of(turn, 1), all);
	MPI_Recv(pair->in, bytes, MPI_BYTE, pair->peer, TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
	MPI_Send(pair->out, bytes, MPI_BYTE, pair->peer, TAG, MPI_COMM_WORLD);
	check(pair, pair->in, bytes, number_of(turn, 0), all);
}

/*
 * Executes the turns with the numbers `from` to `to` - 1. Rank 0 measures each turn. Returns the seconds for all turns.
 */
static double turns(struct pair *pair, int bytes, int from, int to, bool all)
{
	double began = now_seconds();

	for (int turn = from; turn < to; turn++) {
		if (pair->rank == 0)
			pair->samples[turn] = turn_on_first(pair, bytes, turn, all) / 2;
		else
			turn_on_second(pair, bytes, turn, all);
	}
	return now_seconds() - began;
}

/* Returns how often an action must be repeated to take this many seconds. Both ranks use the number of rank 0. */
static int repetitions(double seconds, double seconds_each, int min, int max)
{
	double wanted = seconds / seconds_each;
	int count = wanted < min ? min : wanted > max ? max : (int)wanted;

	MPI_Bcast(&count, 1, MPI_INT, 0, MPI_COMM_WORLD);
	return count;
}

static uint64_t stream_number(int window, int place)
{
	return (uint64_t)window * STREAM_MESSAGES + (uint64_t)place;
}

static void windows_on_first(struct pair *pair, int bytes, int count)
{
	MPI_Request requests[STREAM_MESSAGES];
	char answer;

	for (int window = 0; window < count; window++) {
		for (int i = 0; i < STREAM_MESSAGES; i++) {
			unsigned char *message = pair->out + (size_t)i * (size_t)bytes;

			mark(message, bytes, stream_number(window, i), false);
			MPI_Isend(message, bytes, MPI_BYTE, pair->peer, TAG, MPI_COMM_WORLD, &requests[i]);
		}
		MPI_Waitall(STREAM_MESSAGES, requests, MPI_STATUSES_IGNORE);
		MPI_Recv(&answer, 1, MPI_BYTE, pair->peer, ANSWER_TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
	}
}

static void windows_on_second(struct pair *pair, int bytes, int count)
{
	MPI_Request requests[STREAM_MESSAGES];
	char answer = 0;

	for (int window = 0; window < count; window++) {
		for (int i = 0; i < STREAM_MESSAGES; i++)
			MPI_Irecv(pair->in + (size_t)i * (size_t)bytes, bytes, MPI_BYTE, pair->peer, TAG,
				  MPI_COMM_WORLD, &requests[i]);
		MPI_Waitall(STREAM_MESSAGES, requests, MPI_STATUSES_IGNORE);
		MPI_Send(&answer, 1, MPI_BYTE, pair->peer, ANSWER_TAG, MPI_COMM_WORLD);
		for (int i = 0; i < STREAM_MESSAGES; i++)
			check(pair, pair->in + (size_t)i * (size_t)bytes, bytes, stream_number(window, i), false);
	}
}

static double windows(struct pair *pair, int bytes, int count)
{
	double began = now_seconds();

	if (pair->rank == 0)
		windows_on_first(pair, bytes, count);
	else
		windows_on_second(pair, bytes, count);
	return now_seconds() - began;
}

static int by_size(const void *a, const void *b)
{
	double difference = *(const double *)a - *(const double *)b;

	return (difference > 0) - (difference < 0);
}

static void measure_turns(struct pair *pair, double seconds, struct row *row)
{
	double each = turns(pair, row->bytes, 0, WARM_UPS, true) / WARM_UPS;
	int count;

	each = turns(pair, row->bytes, 0, WARM_UPS, false) / WARM_UPS;
	count = repetitions(seconds, each, MIN_TURNS, MAX_TURNS);
	turns(pair, row->bytes, 0, count, false);
	if (pair->rank != 0)
		return;
	qsort(pair->samples, (size_t)count, sizeof *pair->samples, by_size);
	row->best_micros = pair->samples[0] * 1e6;
	row->median_micros = pair->samples[count / 2] * 1e6;
	row->p95_micros = pair->samples[(int)(count * 0.95)] * 1e6;
	row->megabytes_per_second = row->bytes / row->median_micros;
}

static void measure_stream(struct pair *pair, double seconds, struct row *row)
{
	double each = windows(pair, row->bytes, MIN_WINDOWS) / MIN_WINDOWS, took;
	int count = repetitions(seconds, each, MIN_WINDOWS, MAX_WINDOWS);

	took = windows(pair, row->bytes, count);
	row->stream_megabytes_per_second = 1e-6 * row->bytes * STREAM_MESSAGES * count / took;
}

/*
 * Returns a buffer to which the program has already written, as programs do with their data. Otherwise the kernel would
 * use one page of zeros for the whole buffer, and reading it would cost nothing.
 */
static unsigned char *buffer(int bytes)
{
	unsigned char *messages = malloc((size_t)bytes * STREAM_MESSAGES);

	if (!messages)
		err(EXIT_FAILURE, "pingpong: memory");
	memset(messages, 1, (size_t)bytes * STREAM_MESSAGES);
	return messages;
}

static struct row measure(struct pair *pair, int bytes, double seconds)
{
	struct row row = {.bytes = bytes};

	pair->out = buffer(bytes);
	pair->in = buffer(bytes);
	measure_turns(pair, seconds / 2, &row);
	measure_stream(pair, seconds / 2, &row);
	free(pair->out);
	free(pair->in);
	return row;
}

static void print_row(const struct row *row, bool json, bool is_first)
{
	const char *format = json ? "%s{\"bytes\":%d,\"medianMicros\":%.3f,\"bestMicros\":%.3f,\"p95Micros\":%.3f,"
				    "\"megabytesPerSecond\":%.3f,\"streamMegabytesPerSecond\":%.3f}"
				  : "%s%9d %12.2f %12.2f %12.2f %12.1f %12.1f\n";

	printf(format, json && !is_first ? "," : "", row->bytes, row->median_micros, row->best_micros, row->p95_micros,
	       row->megabytes_per_second, row->stream_megabytes_per_second);
}

static void measure_all(struct pair *pair, const struct options *options)
{
	bool is_reporting = pair->rank == 0;

	if (is_reporting)
		fputs(options->json ? "{\"rows\":[" : "    bytes    median us      best us       p95 us         MB/s  "
						      "stream MB/s\n", stdout);
	for (int i = 0; i < options->sizes; i++) {
		struct row row = measure(pair, options->bytes[i], options->seconds_per_size);

		if (is_reporting)
			print_row(&row, options->json, i == 0);
		fflush(stdout);
	}
	if (is_reporting && options->json)
		puts("]}");
}

/* Waits until the file exists. Meanwhile, the ranks can be moved. */
static void wait_for(const char *file, int rank)
{
	if (rank == 0) {
		puts("ready");
		fflush(stdout);
		while (access(file, F_OK) != 0)
			usleep(POLL_MICROS);
	}
	MPI_Barrier(MPI_COMM_WORLD);
}

static int run(const struct options *options, int rank)
{
	struct pair pair = {.rank = rank, .peer = 1 - rank, .samples = calloc(MAX_TURNS, sizeof(double))};
	uint64_t errors;

	if (!pair.samples)
		err(EXIT_FAILURE, "pingpong: memory");
	if (options->wait_file)
		wait_for(options->wait_file, rank);
	measure_all(&pair, options);
	free(pair.samples);
	MPI_Allreduce(&pair.errors, &errors, 1, MPI_UINT64_T, MPI_SUM, MPI_COMM_WORLD);
	return errors == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

int main(int argc, char **argv)
{
	struct options options;
	int rank, ranks, status = STATUS_BAD_ARGUMENTS;

	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	if (read_options(&options, argc, argv) && ranks == 2)
		status = run(&options, rank);
	else if (rank == 0)
		usage();
	MPI_Finalize();
	return status;
}
