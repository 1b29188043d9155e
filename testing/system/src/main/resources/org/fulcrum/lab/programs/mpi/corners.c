/*
 * corners: tests what MPI jobs do apart from sending and receiving. The program runs until a file exists, so that there
 * is enough time to move the ranks.
 *
 *   corners put FILE       each rank writes into the memory of the next rank (MPI_Put), which checks the data
 *   corners threads FILE   several threads per rank use windows at the same time (MPI_THREAD_MULTIPLE); rank 0 creates
 *                          FILE.ready when the threads start
 *   corners shared FILE    like put, but by stores into a shared window (MPI_Win_allocate_shared); creates FILE.ready
 *   corners files FILE     the ranks write and read FILE.data through the shared file pointers of two handles; creates
 *                          FILE.ready
 *   corners groups FILE    the ranks compute sums in new communicators (MPI_Comm_create_from_group); only Open MPI 5
 *   corners spawn FILE     the ranks start one more rank (MPI_Comm_spawn) and compute sums together with it
 *   corners abort FILE     the last rank ends the job with status 3 (MPI_Abort) as soon as the file exists
 */
#include <limits.h>
#include <mpi.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { WORDS = 1000, STATUS_BAD_ARGUMENTS = 2, STATUS_ABORTED = 3 };

/* Only rank 0 checks the file, so that all ranks stop in the same round. */
static bool should_continue(MPI_Comm all, const char *file)
{
	int rank, is_running = 1;

	MPI_Comm_rank(all, &rank);
	if (rank == 0)
		is_running = access(file, F_OK) != 0;
	MPI_Bcast(&is_running, 1, MPI_INT, 0, all);
	return is_running;
}

static long put(const char *file)
{
	static long own[WORDS], out[WORDS];
	long errors = 0, round = 0;
	int rank, ranks;
	MPI_Win window;

	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	MPI_Win_create(own, sizeof own, sizeof *own, MPI_INFO_NULL, MPI_COMM_WORLD, &window);
	for (; should_continue(MPI_COMM_WORLD, file); round++) {
		for (int i = 0; i < WORDS; i++)
			out[i] = round * WORDS + i + rank;
		MPI_Win_fence(0, window);
		MPI_Put(out, WORDS, MPI_LONG, (rank + 1) % ranks, 0, WORDS, MPI_LONG, window);
		MPI_Win_fence(0, window);
		for (int i = 0; i < WORDS; i++)
			errors += own[i] != round * WORDS + i + (rank + ranks - 1) % ranks;
	}
	MPI_Win_free(&window);
	return errors;
}

/* --- Windows that several threads use ----------------------------------------------------------------------------- */

/* LARGE_WORDS is more than fits into one message. Several threads per rank share the window with the counters. */
enum { LARGE_WORDS = 20000, COUNTING_THREADS = 3 };

/* Places in the window with the counters. */
enum { TICKET, SWAPPED, ADDED, COUNTER_WORDS = ADDED + LARGE_WORDS };

/* A thread. It has its own communicator, and runs the same number of rounds on all ranks. */
struct worker {
	void (*work)(struct worker *);
	pthread_t thread;
	const char *file;
	MPI_Comm all;
	int rank, ranks, next, previous;
	MPI_Win counters;
	long rounds, errors;
	long ticket_sum, swaps;
};

/* Ends a round. Each thread runs at least one round. */
static bool has_next_round(struct worker *w)
{
	w->rounds++;
	return should_continue(w->all, w->file);
}

static void fill(long *words, int count, long first)
{
	for (int i = 0; i < count; i++)
		words[i] = first + i;
}

static long count_wrong(const long *words, int count, long first)
{
	long wrong = 0;

	for (int i = 0; i < count; i++)
		wrong += words[i] != first + i;
	return wrong;
}

/* Puts into every second word of the next rank, and gets the data back. Creates a new window in each round. */
static void use_fences(struct worker *w)
{
	static long own[2 * WORDS], out[WORDS], back[2 * WORDS];
	MPI_Datatype every_second;
	MPI_Win window;

	MPI_Type_vector(WORDS, 1, 2, MPI_LONG, &every_second);
	MPI_Type_commit(&every_second);
	do {
		MPI_Win_create(own, sizeof own, sizeof *own, MPI_INFO_NULL, w->all, &window);
		fill(out, WORDS, w->rounds + w->rank);
		MPI_Win_fence(MPI_MODE_NOPRECEDE, window);
		MPI_Put(out, WORDS, MPI_LONG, w->next, 1, 1, every_second, window);
		MPI_Win_fence(0, window);
		MPI_Get(back, 1, every_second, w->next, 1, 1, every_second, window);
		MPI_Win_fence(MPI_MODE_NOSUCCEED, window);
		for (int i = 0; i < WORDS; i++) {
			w->errors += own[2 * i] != 0 || own[2 * i + 1] != w->rounds + w->previous + i;
			w->errors += back[2 * i] != out[i] || back[2 * i + 1] != 0;
		}
		MPI_Win_free(&window);
	} while (has_next_round(w));
	MPI_Type_free(&every_second);
}

/* Puts into the next rank with MPI_Win_post, MPI_Win_start, MPI_Win_complete and MPI_Win_wait. */
static void use_groups(struct worker *w)
{
	static long out[LARGE_WORDS];
	MPI_Group all, origins, targets;
	MPI_Win window;
	long *own;

	MPI_Comm_group(w->all, &all);
	MPI_Group_incl(all, 1, &w->previous, &origins);
	MPI_Group_incl(all, 1, &w->next, &targets);
	MPI_Win_allocate(sizeof out, sizeof *own, MPI_INFO_NULL, w->all, &own, &window);
	do {
		fill(out, LARGE_WORDS, w->rounds + w->rank);
		MPI_Win_post(origins, 0, window);
		MPI_Win_start(targets, 0, window);
		MPI_Put(out, LARGE_WORDS, MPI_LONG, w->next, 0, LARGE_WORDS, MPI_LONG, window);
		MPI_Win_complete(window);
		MPI_Win_wait(window);
		w->errors += count_wrong(own, LARGE_WORDS, w->rounds + w->previous);
	} while (has_next_round(w));
	MPI_Win_free(&window);
	MPI_Group_free(&targets);
	MPI_Group_free(&origins);
	MPI_Group_free(&all);
}

/* All ranks increment the words of rank 0 in a dynamic window, by get and put. Only the lock makes this correct. */
static void use_locks(struct worker *w)
{
	static long own[LARGE_WORDS], copy[LARGE_WORDS];
	MPI_Request request;
	MPI_Aint address;
	MPI_Win window;

	fill(own, LARGE_WORDS, 0);
	MPI_Win_create_dynamic(MPI_INFO_NULL, w->all, &window);
	MPI_Win_attach(window, own, sizeof own);
	MPI_Get_address(own, &address);
	MPI_Bcast(&address, 1, MPI_AINT, 0, w->all);
	do {
		MPI_Win_lock(MPI_LOCK_EXCLUSIVE, 0, 0, window);
		MPI_Rget(copy, LARGE_WORDS, MPI_LONG, 0, address, LARGE_WORDS, MPI_LONG, window, &request);
		MPI_Wait(&request, MPI_STATUS_IGNORE);
		w->errors += count_wrong(copy, LARGE_WORDS, copy[0]);
		fill(copy, LARGE_WORDS, copy[0] + 1);
		MPI_Put(copy, LARGE_WORDS, MPI_LONG, 0, address, LARGE_WORDS, MPI_LONG, window);
		MPI_Win_unlock(0, window);
	} while (has_next_round(w));
	MPI_Barrier(w->all);
	MPI_Win_lock(MPI_LOCK_SHARED, 0, 0, window);
	MPI_Get(copy, LARGE_WORDS, MPI_LONG, 0, address, LARGE_WORDS, MPI_LONG, window);
	MPI_Win_unlock(0, window);
	w->errors += count_wrong(copy, LARGE_WORDS, w->rounds * w->ranks);
	MPI_Barrier(w->all);
	MPI_Win_detach(window, own);
	MPI_Win_free(&window);
}

/* Changes the counters of all ranks with atomic operations. check_counters checks the totals. */
static void use_atomics(struct worker *w)
{
	static const long one = 1;
	long addends[LARGE_WORDS], ticket, seen, incremented, replaced;

	fill(addends, LARGE_WORDS, 0);
	do {
		for (int target = 0; target < w->ranks; target++) {
			MPI_Accumulate(addends, LARGE_WORDS, MPI_LONG, target, ADDED, LARGE_WORDS, MPI_LONG, MPI_SUM,
				       w->counters);
			MPI_Fetch_and_op(&one, &ticket, MPI_LONG, target, TICKET, MPI_SUM, w->counters);
			MPI_Fetch_and_op(NULL, &seen, MPI_LONG, target, SWAPPED, MPI_NO_OP, w->counters);
			MPI_Win_flush_local(target, w->counters);
			incremented = seen + 1;
			MPI_Compare_and_swap(&incremented, &seen, &replaced, MPI_LONG, target, SWAPPED, w->counters);
			MPI_Win_flush(target, w->counters);
			w->ticket_sum += ticket;
			w->swaps += replaced == seen;
		}
	} while (has_next_round(w));
}

/* Returns the number of wrong counters. The sum of the tickets shows whether each ticket was drawn exactly once. */
static long check_counters(const struct worker *workers, const long *counters)
{
	long visits = 0, sums[2] = {0, -counters[SWAPPED]}, errors;
	int ranks = workers[0].ranks;

	for (int i = 0; i < COUNTING_THREADS; i++) {
		visits += workers[i].rounds * ranks;
		sums[0] += workers[i].ticket_sum;
		sums[1] += workers[i].swaps;
	}
	MPI_Allreduce(MPI_IN_PLACE, sums, 2, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
	errors = (counters[TICKET] != visits) + (counters[SWAPPED] == 0);
	errors += (sums[0] != visits * (visits - 1) / 2 * ranks) + (sums[1] != 0);
	for (int i = 0; i < LARGE_WORDS; i++)
		errors += counters[ADDED + i] != visits * i;
	return errors;
}

static void *run_worker(void *worker)
{
	((struct worker *)worker)->work(worker);
	return NULL;
}

static void report_ready(const char *file)
{
	char path[PATH_MAX];
	FILE *ready;

	snprintf(path, sizeof path, "%s.ready", file);
	ready = fopen(path, "w");
	if (ready == NULL || fclose(ready) != 0)
		MPI_Abort(MPI_COMM_WORLD, STATUS_BAD_ARGUMENTS);
}

/* MPI promises the results only at the end of the epoch, but Open MPI gives them at once. */
static long read_own_window(void)
{
	long value = 7, read = 0, swapped = 0, errors;
	MPI_Win window;

	MPI_Win_create(&value, sizeof value, sizeof value, MPI_INFO_NULL, MPI_COMM_SELF, &window);
	MPI_Win_fence(0, window);
	MPI_Get(&read, 1, MPI_LONG, 0, 0, 1, MPI_LONG, window);
	errors = read != 7;
	MPI_Win_fence(0, window);
	MPI_Compare_and_swap(&errors, &read, &swapped, MPI_LONG, 0, 0, window);
	errors += swapped != 7;
	MPI_Win_fence(0, window);
	MPI_Win_free(&window);
	return errors;
}

static long threads(const char *file)
{
	static long counters[COUNTER_WORDS];
	void (*const other_work[])(struct worker *) = {use_fences, use_groups, use_locks};
	enum { THREADS = COUNTING_THREADS + sizeof other_work / sizeof *other_work };
	struct worker common = {.file = file}, workers[THREADS];
	long errors = 0;

	MPI_Comm_rank(MPI_COMM_WORLD, &common.rank);
	MPI_Comm_size(MPI_COMM_WORLD, &common.ranks);
	common.next = (common.rank + 1) % common.ranks;
	common.previous = (common.rank + common.ranks - 1) % common.ranks;
	MPI_Win_create(counters, sizeof counters, sizeof *counters, MPI_INFO_NULL, MPI_COMM_WORLD, &common.counters);
	MPI_Win_lock_all(0, common.counters);
	for (int i = 0; i < THREADS; i++) {
		workers[i] = common;
		workers[i].work = i < COUNTING_THREADS ? use_atomics : other_work[i - COUNTING_THREADS];
		MPI_Comm_dup(MPI_COMM_WORLD, &workers[i].all);
	}
	for (int i = 0; i < THREADS; i++) {
		if (pthread_create(&workers[i].thread, NULL, run_worker, &workers[i]) != 0)
			MPI_Abort(MPI_COMM_WORLD, EXIT_FAILURE);
	}
	if (common.rank == 0)
		report_ready(file);
	for (int i = 0; i < THREADS; i++)
		pthread_join(workers[i].thread, NULL);
	for (int i = 0; i < THREADS; i++) {
		errors += workers[i].errors;
		MPI_Comm_free(&workers[i].all);
	}
	MPI_Win_unlock_all(common.counters);
	MPI_Win_free(&common.counters);
	return errors + check_counters(workers, counters) + read_own_window();
}

/* --- Calls for which Open MPI uses shared memory ------------------------------------------------------------------ */

static long shared(const char *file)
{
	long errors = 0, *own, *next;
	int rank, ranks, unit;
	MPI_Aint bytes;
	MPI_Comm node;
	MPI_Win window;

	MPI_Comm_split_type(MPI_COMM_WORLD, MPI_COMM_TYPE_SHARED, 0, MPI_INFO_NULL, &node);
	MPI_Comm_rank(node, &rank);
	MPI_Comm_size(node, &ranks);
	MPI_Win_allocate_shared(WORDS * sizeof *own, sizeof *own, MPI_INFO_NULL, node, &own, &window);
	MPI_Win_shared_query(window, (rank + 1) % ranks, &bytes, &unit, &next);
	report_ready(file);
	for (long round = 0; should_continue(MPI_COMM_WORLD, file); round++) {
		MPI_Win_fence(0, window);
		fill(next, WORDS, round + rank);
		MPI_Win_fence(0, window);
		errors += count_wrong(own, WORDS, round + (rank + ranks - 1) % ranks);
	}
	MPI_Win_free(&window);
	MPI_Comm_free(&node);
	return errors + (ranks < 2);
}

/* Each round opens the reading handle again, so its pointer must not be that of the writing handle. */
static long files(const char *file)
{
	long errors = 0, value, pair[2];
	MPI_File writer, reader;
	char path[PATH_MAX];
	int rank, ranks;

	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	MPI_File_set_errhandler(MPI_FILE_NULL, MPI_ERRORS_ARE_FATAL);
	snprintf(path, sizeof path, "%s.data", file);
	MPI_File_open(MPI_COMM_WORLD, path, MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &writer);
	report_ready(file);
	for (long round = 0; should_continue(MPI_COMM_WORLD, file); round++) {
		fill(pair, 2, 2 * (round * ranks + rank));
		MPI_File_write_ordered(writer, pair, 2, MPI_LONG, MPI_STATUS_IGNORE);
		MPI_Barrier(MPI_COMM_WORLD);
		MPI_File_open(MPI_COMM_WORLD, path, MPI_MODE_RDONLY, MPI_INFO_NULL, &reader);
		MPI_File_read_ordered(reader, &value, 1, MPI_LONG, MPI_STATUS_IGNORE);
		errors += value != rank;
		MPI_File_read_at(reader, pair[1] * sizeof value, &value, 1, MPI_LONG, MPI_STATUS_IGNORE);
		errors += value != pair[1];
		MPI_File_close(&reader);
	}
	MPI_File_close(&writer);
	return errors;
}

#if OMPI_MAJOR_VERSION >= 5
static long groups(const char *file)
{
	long errors = 0;
	MPI_Group all;
	int ranks;

	MPI_Comm_group(MPI_COMM_WORLD, &all);
	MPI_Group_size(all, &ranks);
	while (should_continue(MPI_COMM_WORLD, file)) {
		MPI_Comm fresh;

		MPI_Comm_create_from_group(all, "corners", MPI_INFO_NULL, MPI_ERRORS_ARE_FATAL, &fresh);
		for (int i = 0; i < 100; i++) {
			int sum = 1;

			MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_INT, MPI_SUM, fresh);
			errors += sum != ranks;
		}
		MPI_Comm_free(&fresh);
	}
	MPI_Group_free(&all);
	return errors;
}
#endif

/* --- Ranks that start late or end early --------------------------------------------------------------------------- */

/* All ranks, including the one that was started later, repeatedly add up their rank numbers. */
static long sum(MPI_Comm others, bool is_late, const char *file)
{
	MPI_Comm all;
	long errors = 0;
	int rank, ranks, total;

	MPI_Intercomm_merge(others, is_late, &all);
	MPI_Comm_rank(all, &rank);
	MPI_Comm_size(all, &ranks);
	while (should_continue(all, file)) {
		MPI_Allreduce(&rank, &total, 1, MPI_INT, MPI_SUM, all);
		errors += total != ranks * (ranks - 1) / 2;
	}
	MPI_Comm_free(&all);
	MPI_Comm_disconnect(&others);
	return errors;
}

static long spawn(char **words)
{
	MPI_Comm others;

	MPI_Comm_get_parent(&others);
	if (others != MPI_COMM_NULL)
		return sum(others, true, words[2]);
	MPI_Comm_spawn(words[0], words + 1, 1, MPI_INFO_NULL, 0, MPI_COMM_WORLD, &others, MPI_ERRCODES_IGNORE);
	return sum(others, false, words[2]);
}

static long abort_job(const char *file)
{
	int rank, ranks;

	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &ranks);
	while (should_continue(MPI_COMM_WORLD, file))
		continue;
	if (rank == ranks - 1)
		MPI_Abort(MPI_COMM_WORLD, STATUS_ABORTED);
	MPI_Barrier(MPI_COMM_WORLD); /* never returns: the last rank does not call it */
	return 1;
}

int main(int argc, char **argv)
{
	long errors;
	int rank, level;

	if (argc != 3)
		return STATUS_BAD_ARGUMENTS;
	if (strcmp(argv[1], "threads") == 0)
		MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
	else
		MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	if (strcmp(argv[1], "put") == 0)
		errors = put(argv[2]);
	else if (strcmp(argv[1], "threads") == 0)
		errors = threads(argv[2]);
	else if (strcmp(argv[1], "shared") == 0)
		errors = shared(argv[2]);
	else if (strcmp(argv[1], "files") == 0)
		errors = files(argv[2]);
#if OMPI_MAJOR_VERSION >= 5
	else if (strcmp(argv[1], "groups") == 0)
		errors = groups(argv[2]);
#endif
	else if (strcmp(argv[1], "spawn") == 0)
		errors = spawn(argv);
	else
		errors = abort_job(argv[2]);
	printf("%s: errors=%ld\n", argv[1], errors);
	MPI_Finalize();
	return errors == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
