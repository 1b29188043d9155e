/*
 * The synchronisation calls of the OSC `fulcrum`. A call that begins an epoch waits until the target may be accessed.
 * So a target can execute each command as soon as it arrives.
 *
 * Calls that a program may repeat in a loop poll at least once. A rank that only watches its own window then still
 * executes the commands of other ranks.
 */
#include "osc_fulcrum.h"

#include <stdlib.h>

#include "ompi/group/group.h"

/* Releases the mutex and returns `result`. */
static int leave(int result)
{
	pthread_mutex_unlock(&osc_mutex);
	return result;
}

/* --- Flushes and fences ------------------------------------------------------------------------------------------- */

/* Waits until the commands to some peers are complete. If `is_local`, waits only for the data of gets. */
static int flush_peers(struct peer *peers, int count, bool is_local)
{
	if (peers == NULL)
		return MPI_ERR_RANK;
	pthread_mutex_lock(&osc_mutex);
	for (int i = 0; i < count && !is_local; i++)
		osc_request_confirmation(&peers[i]);
	osc_poll();
	for (int i = 0; i < count; i++)
		osc_await_confirmation(&peers[i], is_local ? peers[i].fetched : peers[i].asked);
	return leave(MPI_SUCCESS);
}

static int flush(int rank, ompi_win_t *win)
{
	return rank == MPI_PROC_NULL ? MPI_SUCCESS : flush_peers(osc_peer(win, rank), 1, false);
}

static int flush_local(int rank, ompi_win_t *win)
{
	return rank == MPI_PROC_NULL ? MPI_SUCCESS : flush_peers(osc_peer(win, rank), 1, true);
}

static int flush_all(ompi_win_t *win)
{
	return flush_peers(osc_window(win)->peers, osc_window(win)->ranks, false);
}

static int flush_local_all(ompi_win_t *win)
{
	return flush_peers(osc_window(win)->peers, osc_window(win)->ranks, true);
}

/* The mutex is the memory barrier between the caller and the threads that have executed commands. */
static int sync_memory(ompi_win_t *win)
{
	(void)win;
	pthread_mutex_lock(&osc_mutex);
	osc_poll();
	return leave(MPI_SUCCESS);
}

int osc_complete_collectively(struct window *window)
{
	mca_coll_base_comm_coll_t *collectives = window->communicator->c_coll;

	flush_peers(window->peers, window->ranks, false);
	return collectives->coll_barrier(window->communicator, collectives->coll_barrier_module);
}

static int fence(int assertions, ompi_win_t *win)
{
	struct window *window = osc_window(win);
	int error = osc_complete_collectively(window);

	pthread_mutex_lock(&osc_mutex);
	window->is_fenced = (assertions & MPI_MODE_NOSUCCEED) == 0;
	return leave(error);
}

/* --- Locks -------------------------------------------------------------------------------------------------------- */

static void acquire(struct peer *peer, enum command_kind kind, int assertions)
{
	peer->lock = (assertions & MPI_MODE_NOCHECK) != 0 ? LOCK_UNCHECKED : LOCK_REQUESTED;
	if (peer->lock == LOCK_REQUESTED)
		osc_issue(peer, (struct command){.kind = kind});
	while (peer->lock == LOCK_REQUESTED)
		osc_poll();
}

static void release(struct peer *peer)
{
	if (peer->lock == LOCK_GRANTED)
		osc_issue(peer, (struct command){.kind = COMMAND_UNLOCK});
	peer->lock = LOCK_NONE;
}

static int lock(int type, int rank, int assertions, ompi_win_t *win)
{
	struct peer *peer = osc_peer(win, rank);

	if (peer == NULL)
		return MPI_ERR_RANK;
	pthread_mutex_lock(&osc_mutex);
	if (peer->lock != LOCK_NONE || peer->window->is_all_locked || peer->window->is_started)
		return leave(MPI_ERR_RMA_SYNC);
	acquire(peer, type == MPI_LOCK_EXCLUSIVE ? COMMAND_LOCK_EXCLUSIVE : COMMAND_LOCK_SHARED, assertions);
	return leave(MPI_SUCCESS);
}

static int unlock(int rank, ompi_win_t *win)
{
	struct peer *peer = osc_peer(win, rank);

	if (peer == NULL)
		return MPI_ERR_RANK;
	pthread_mutex_lock(&osc_mutex);
	if (peer->lock == LOCK_NONE || peer->lock == LOCK_REQUESTED || peer->window->is_all_locked)
		return leave(MPI_ERR_RMA_SYNC);
	release(peer);
	pthread_mutex_unlock(&osc_mutex);
	return flush(rank, win);
}

/* Takes the locks in the order of the ranks. This cannot deadlock with a rank that takes locks in the same order. */
static int lock_all(int assertions, ompi_win_t *win)
{
	struct window *window = osc_window(win);

	pthread_mutex_lock(&osc_mutex);
	if (window->is_all_locked || window->is_started)
		return leave(MPI_ERR_RMA_SYNC);
	for (int rank = 0; rank < window->ranks; rank++) {
		if (window->peers[rank].lock != LOCK_NONE)
			return leave(MPI_ERR_RMA_SYNC);
	}
	window->is_all_locked = true;
	for (int rank = 0; rank < window->ranks; rank++)
		acquire(&window->peers[rank], COMMAND_LOCK_SHARED, assertions);
	return leave(MPI_SUCCESS);
}

static int unlock_all(ompi_win_t *win)
{
	struct window *window = osc_window(win);

	pthread_mutex_lock(&osc_mutex);
	if (!window->is_all_locked)
		return leave(MPI_ERR_RMA_SYNC);
	for (int rank = 0; rank < window->ranks; rank++)
		release(&window->peers[rank]);
	window->is_all_locked = false;
	pthread_mutex_unlock(&osc_mutex);
	return flush_all(win);
}

/* --- Post, start, complete and wait ------------------------------------------------------------------------------- */

/* Returns the window's ranks of the members of a group, or NULL if one has none. The caller must free the array. */
static int *ranks_in_window(ompi_group_t *group, ompi_win_t *win)
{
	int count = ompi_group_size(group);
	int *ranks = osc_allocate((2 * (size_t)count + 1) * sizeof(*ranks)), *members = ranks + count;
	bool is_valid;

	for (int i = 0; i < count; i++)
		members[i] = i;
	is_valid = ompi_group_translate_ranks(group, count, members, win->w_group, ranks) == OMPI_SUCCESS;
	for (int i = 0; i < count && is_valid; i++)
		is_valid = osc_peer(win, ranks[i]) != NULL;
	if (is_valid)
		return ranks;
	free(ranks);
	return NULL;
}

/* Sends COMMAND_POST also with MPI_MODE_NOCHECK, and `start` always waits for it. MPI allows to ignore assertions. */
static int post(ompi_group_t *group, int assertions, ompi_win_t *win)
{
	struct window *window = osc_window(win);
	int *origins = ranks_in_window(group, win);

	(void)assertions;
	if (origins == NULL)
		return MPI_ERR_GROUP;
	pthread_mutex_lock(&osc_mutex);
	if (window->is_posted) {
		free(origins);
		return leave(MPI_ERR_RMA_SYNC);
	}
	window->is_posted = true;
	window->missing_completes = ompi_group_size(group);
	for (int i = 0; i < ompi_group_size(group); i++)
		osc_issue(&window->peers[origins[i]], (struct command){.kind = COMMAND_POST});
	free(origins);
	osc_poll();
	return leave(MPI_SUCCESS);
}

static int start(ompi_group_t *group, int assertions, ompi_win_t *win)
{
	struct window *window = osc_window(win);
	int *targets = ranks_in_window(group, win);

	(void)assertions;
	if (targets == NULL)
		return MPI_ERR_GROUP;
	pthread_mutex_lock(&osc_mutex);
	if (window->is_started || window->is_all_locked) {
		free(targets);
		return leave(MPI_ERR_RMA_SYNC);
	}
	window->is_started = true;
	for (int i = 0; i < ompi_group_size(group); i++) {
		struct peer *peer = &window->peers[targets[i]];

		while (peer->posts == 0)
			osc_poll();
		peer->posts--;
		peer->is_started = true;
	}
	free(targets);
	return leave(MPI_SUCCESS);
}

/*
 * Sends COMMAND_COMPLETE only after the data of all gets has arrived, and waits until it is sent. So neither rank
 * depends on further calls of MPI by the other.
 */
static int complete(ompi_win_t *win)
{
	struct window *window = osc_window(win);
	struct peer *end = window->peers + window->ranks;

	pthread_mutex_lock(&osc_mutex);
	if (!window->is_started)
		return leave(MPI_ERR_RMA_SYNC);
	for (struct peer *peer = window->peers; peer < end; peer++) {
		if (!peer->is_started)
			continue;
		osc_await_confirmation(peer, peer->fetched);
		osc_issue(peer, (struct command){.kind = COMMAND_COMPLETE});
	}
	for (struct peer *peer = window->peers; peer < end; peer++) {
		while (peer->is_started && peer->is_sending)
			osc_poll();
		peer->is_started = false;
	}
	window->is_started = false;
	return leave(MPI_SUCCESS);
}

static int test(ompi_win_t *win, int *has_ended)
{
	struct window *window = osc_window(win);

	pthread_mutex_lock(&osc_mutex);
	if (!window->is_posted)
		return leave(MPI_ERR_RMA_SYNC);
	osc_poll();
	*has_ended = window->missing_completes == 0;
	window->is_posted = !*has_ended;
	return leave(MPI_SUCCESS);
}

static int wait_for_origins(ompi_win_t *win)
{
	int has_ended = false, error = MPI_SUCCESS;

	while (error == MPI_SUCCESS && !has_ended)
		error = test(win, &has_ended);
	return error;
}

void osc_set_sync_functions(ompi_osc_base_module_t *module)
{
	module->osc_fence = fence;
	module->osc_post = post;
	module->osc_start = start;
	module->osc_complete = complete;
	module->osc_wait = wait_for_origins;
	module->osc_test = test;
	module->osc_lock = lock;
	module->osc_unlock = unlock;
	module->osc_lock_all = lock_all;
	module->osc_unlock_all = unlock_all;
	module->osc_sync = sync_memory;
	module->osc_flush = flush;
	module->osc_flush_all = flush_all;
	module->osc_flush_local = flush_local;
	module->osc_flush_local_all = flush_local_all;
}
