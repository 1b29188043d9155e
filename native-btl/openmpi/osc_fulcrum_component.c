/*
 * The OSC component `fulcrum` of Open MPI 4.1: decides which windows it serves, and creates and frees them. It takes
 * the windows that Open MPI's component `pt2pt` refuses, those with a rank that uses MPI_THREAD_MULTIPLE.
 */
#include "osc_fulcrum.h"

#include <stdlib.h>
#include <string.h>

#include "ompi/mca/osc/base/base.h"
#include "opal/runtime/opal_progress.h"

/* Priorities for windows with and without MPI_THREAD_MULTIPLE. `pt2pt` has the priority 10. */
#define PRIORITY_WITH_THREADS 20
#define PRIORITY_WITHOUT_THREADS 0

/* Alignment of the memory of MPI_Win_allocate in bytes: one cache line. */
#define WINDOW_ALIGNMENT 64

static bool has_threads;
static bool is_progress_registered;
static ompi_osc_base_component_t *sm_component;
static ompi_osc_base_component_query_fn_t query_of_sm;

static int register_progress(void)
{
	int error = is_progress_registered ? OMPI_SUCCESS : opal_progress_register(osc_progress);

	if (!is_progress_registered && error == OMPI_SUCCESS)
		is_progress_registered = true;
	return error;
}

static int query_only_for_shared(ompi_win_t *win, void **base, size_t bytes, int unit,
				 ompi_communicator_t *communicator, opal_info_t *info, int flavor)
{
	return flavor == MPI_WIN_FLAVOR_SHARED ? query_of_sm(win, base, bytes, unit, communicator, info, flavor) : -1;
}

/*
 * Leaves only MPI_Win_allocate_shared to Open MPI's component `sm`. It would also take MPI_Win_allocate, and ranks that
 * share memory cannot migrate alone. In Open MPI 4.1, no parameter lowers its priority.
 */
static void restrict_shared_memory(void)
{
	mca_base_component_list_item_t *item;

	OPAL_LIST_FOREACH (item, &ompi_osc_base_framework.framework_components, mca_base_component_list_item_t) {
		ompi_osc_base_component_t *other = (void *)item->cli_component;

		if (strcmp(other->osc_version.mca_component_name, "sm") == 0) {
			sm_component = other;
			query_of_sm = other->osc_query;
			other->osc_query = query_only_for_shared;
		}
	}
}

/* With threads, registers the progress function now. Later, another thread could be reading Open MPI's list. */
static int initialise(bool progress_threads, bool threads)
{
	(void)progress_threads;
	has_threads = threads;
	restrict_shared_memory();
	return threads ? register_progress() : OMPI_SUCCESS;
}

static int finalise(void)
{
	if (sm_component != NULL) /* a later MPI session may load this library at another address */
		sm_component->osc_query = query_of_sm;
	sm_component = NULL;
	if (is_progress_registered)
		opal_progress_unregister(osc_progress);
	is_progress_registered = false;
	pthread_mutex_lock(&osc_mutex);
	osc_free_spare_batches();
	pthread_mutex_unlock(&osc_mutex);
	return OMPI_SUCCESS;
}

/* Returns the priority for a window. Ranks can have different thread levels, but must all choose the same component. */
static int query(ompi_win_t *win, void **base, size_t bytes, int unit, ompi_communicator_t *communicator,
		 opal_info_t *info, int flavor)
{
	int any_threads = has_threads;

	(void)win;
	(void)base;
	(void)bytes;
	(void)unit;
	(void)info;
	if (flavor == MPI_WIN_FLAVOR_SHARED ||
	    communicator->c_coll->coll_allreduce(MPI_IN_PLACE, &any_threads, 1, MPI_INT, MPI_MAX, communicator,
						 communicator->c_coll->coll_allreduce_module) != OMPI_SUCCESS)
		return -1;
	return any_threads ? PRIORITY_WITH_THREADS : PRIORITY_WITHOUT_THREADS;
}

/* Commands contain addresses in their target, so attached memory needs no registration. */
static int attach(ompi_win_t *win, void *base, size_t bytes)
{
	(void)base;
	(void)bytes;
	return osc_window(win)->is_dynamic ? MPI_SUCCESS : MPI_ERR_RMA_FLAVOR;
}

static int detach(ompi_win_t *win, const void *base)
{
	return attach(win, (void *)base, 0);
}

static void destroy(struct window *window)
{
	if (window->communicator != NULL)
		ompi_comm_free(&window->communicator);
	free(window->allocated);
	free(window->peers);
	free(window);
}

static int free_window(ompi_win_t *win)
{
	struct window *window = osc_window(win);
	int error = osc_complete_collectively(window);

	if (error != OMPI_SUCCESS)
		return error;
	pthread_mutex_lock(&osc_mutex);
	osc_close_channel(window);
	pthread_mutex_unlock(&osc_mutex);
	destroy(window);
	return OMPI_SUCCESS;
}

/* Exchanges the exposed memory of all ranks. If one rank could not allocate its memory, all ranks get the error. */
static int create_peers(struct window *window, struct exposed_memory own)
{
	mca_coll_base_comm_coll_t *collectives = window->communicator->c_coll;
	struct exposed_memory *all = osc_allocate((size_t)window->ranks * sizeof(*all));
	int error = collectives->coll_allgather(&own, sizeof(own), MPI_BYTE, all, sizeof(own), MPI_BYTE,
						window->communicator, collectives->coll_allgather_module);

	window->peers = osc_allocate((size_t)window->ranks * sizeof(*window->peers));
	for (int rank = 0; rank < window->ranks && error == OMPI_SUCCESS; rank++) {
		window->peers[rank] = (struct peer){.window = window, .rank = rank, .memory = all[rank]};
		if (all[rank].unit == 0)
			error = MPI_ERR_NO_MEM;
	}
	free(all);
	return error;
}

static int create_window(ompi_win_t *win, void **base, size_t bytes, int unit, ompi_communicator_t *communicator,
			 opal_info_t *info, int flavor, int *model)
{
	struct window *window = osc_allocate(sizeof(*window));
	struct exposed_memory own = {.bytes = bytes, .unit = unit};
	int error = register_progress();

	(void)info;
	*window = (struct window){
		.super = {.osc_win_attach = attach, .osc_win_detach = detach, .osc_free = free_window},
		.ranks = ompi_comm_size(communicator),
		.is_dynamic = flavor == MPI_WIN_FLAVOR_DYNAMIC};
	osc_set_access_functions(&window->super);
	osc_set_sync_functions(&window->super);
	if (flavor == MPI_WIN_FLAVOR_ALLOCATE) {
		if (bytes > 0 && posix_memalign(&window->allocated, WINDOW_ALIGNMENT, bytes) != 0)
			own.unit = 0;
		*base = window->allocated;
	}
	if (!window->is_dynamic)
		own.base = (uintptr_t)*base;
	if (error == OMPI_SUCCESS)
		error = ompi_comm_dup(communicator, &window->communicator);
	if (error == OMPI_SUCCESS)
		error = create_peers(window, own);
	if (error != OMPI_SUCCESS) {
		destroy(window);
		return error;
	}
	pthread_mutex_lock(&osc_mutex);
	osc_open_channel(window);
	pthread_mutex_unlock(&osc_mutex);
	win->w_osc_module = &window->super;
	*model = MPI_WIN_UNIFIED;
	return OMPI_SUCCESS;
}

/* Open MPI requires this name: mca_<framework>_<component>_component in mca_<framework>_<component>.so. */
OMPI_MODULE_DECLSPEC ompi_osc_base_component_t mca_osc_fulcrum_component = {
	.osc_version = {OMPI_OSC_BASE_VERSION_3_0_0, .mca_component_name = "fulcrum",
			MCA_BASE_MAKE_VERSION(component, OMPI_MAJOR_VERSION, OMPI_MINOR_VERSION, OMPI_RELEASE_VERSION)},
	.osc_data = {MCA_BASE_METADATA_PARAM_NONE},
	.osc_init = initialise,
	.osc_query = query,
	.osc_select = create_window,
	.osc_finalize = finalise,
};
