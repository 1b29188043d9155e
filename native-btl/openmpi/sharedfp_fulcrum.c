/*
 * The component `fulcrum` for the shared file pointers of MPI-IO. If all ranks of a file have the same home node, Open
 * MPI stores the pointer in shared memory. Then no rank can migrate while the file is open.
 *
 * This component uses the functions of Open MPI's component `lockedfile` instead, with a file in the job's session
 * directory. `lockedfile` alone puts its file beside the user's file. That fails in a read-only directory, and two
 * handles of one file would get the same pointer.
 */
#include "ompi_config.h"

#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "ompi/communicator/communicator.h"
#include "ompi/mca/common/ompio/common_ompio.h"
#include "ompi/mca/sharedfp/base/base.h"
#include "ompi/mca/sharedfp/sharedfp.h"
#include "opal/util/proc.h"

/* The component `sm` has the priority 30. */
#define PRIORITY 40

/* `lockedfile` appends up to 20 bytes to a name, in a buffer of 256 bytes. */
#define MAX_NAME_BYTES 230

static const mca_sharedfp_base_module_t *locked_file;
static mca_sharedfp_base_module_t module;

static int open_pointer(ompi_communicator_t *communicator, const char *user_file, int mode, opal_info_t *info,
			ompio_file_t *file)
{
	static atomic_uint opened;
	char name[PATH_MAX] = "";
	int error;

	(void)user_file;
	snprintf(name, sizeof(name), "%s/pointer%u", opal_process_info.job_session_dir, opened++);
	error = communicator->c_coll->coll_bcast(name, sizeof(name), MPI_CHAR, 0, communicator,
						 communicator->c_coll->coll_bcast_module);
	return error != OMPI_SUCCESS ? error : locked_file->sharedfp_file_open(communicator, name, mode, info, file);
}

/* Returns the functions of `lockedfile`, or NULL if that component is missing or cannot lock files of the session. */
static const mca_sharedfp_base_module_t *find_locked_file(void)
{
	char name[MAX_NAME_BYTES];
	ompio_file_t probe = {.f_comm = &ompi_mpi_comm_world.comm, .f_filename = name};
	mca_base_component_list_item_t *item;
	int priority;

	if (opal_process_info.job_session_dir == NULL ||
	    snprintf(name, sizeof(name), "%s/pointer", opal_process_info.job_session_dir) >= MAX_NAME_BYTES)
		return NULL;
	OPAL_LIST_FOREACH (item, &ompi_sharedfp_base_framework.framework_components, mca_base_component_list_item_t) {
		const mca_sharedfp_base_component_t *other = (const void *)item->cli_component;

		if (strcmp(other->sharedfpm_version.mca_component_name, "lockedfile") == 0)
			return other->sharedfpm_file_query(&probe, &priority);
	}
	return NULL;
}

static void create_module(void)
{
	locked_file = find_locked_file();
	if (locked_file != NULL) {
		module = *locked_file;
		module.sharedfp_file_open = open_pointer;
	}
}

/* Open MPI calls this each time it opens a file. After an error, it uses its own components. */
static int initialise(bool progress_threads, bool threads)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	(void)progress_threads;
	(void)threads;
	pthread_once(&once, create_module);
	return locked_file != NULL ? OMPI_SUCCESS : OMPI_ERR_NOT_AVAILABLE;
}

static mca_sharedfp_base_module_t *query(ompio_file_t *file, int *priority)
{
	*priority = PRIORITY;
	return ompi_group_have_remote_peers(file->f_comm->c_local_group) ? NULL : &module;
}

/* Open MPI requires this name: mca_<framework>_<component>_component in mca_<framework>_<component>.so. */
OMPI_DECLSPEC mca_sharedfp_base_component_t mca_sharedfp_fulcrum_component = {
	.sharedfpm_version = {MCA_SHAREDFP_BASE_VERSION_2_0_0, .mca_component_name = "fulcrum",
			      MCA_BASE_MAKE_VERSION(component, OMPI_MAJOR_VERSION, OMPI_MINOR_VERSION,
						    OMPI_RELEASE_VERSION)},
	.sharedfpm_data = {MCA_BASE_METADATA_PARAM_NONE},
	.sharedfpm_init_query = initialise,
	.sharedfpm_file_query = query,
};
