/* Differences between Open MPI 4.1 and 5.0. The other files of the BTL do not depend on the version. */
#ifndef FULCRUM_MPI_VERSION_H
#define FULCRUM_MPI_VERSION_H

#include "opal_config.h"

#include "opal/mca/btl/btl.h"
#include "opal/util/proc.h"

#if BTL_VERSION >= 330

#include "opal/mca/pmix/pmix-internal.h"
#include "opal/mca/threads/mutex.h"

#define MODEX_FOR_ALL PMIX_GLOBAL
#define NO_FAULT_TOLERANCE_EVENT

static inline uint32_t job_size(void)
{
	return opal_process_info.num_procs;
}

static inline void give_to_layer_above(mca_btl_base_module_t *btl, const mca_btl_active_message_callback_t *callback,
				       mca_btl_base_tag_t tag, mca_btl_base_segment_t *segment)
{
	const mca_btl_base_receive_descriptor_t descriptor = {
		.des_segments = segment, .des_segment_count = 1, .tag = tag, .cbdata = callback->cbdata};

	callback->cbfunc(btl, &descriptor);
}

#else

#include "opal/mca/pmix/pmix.h"
#include "opal/threads/mutex.h"

#define MODEX_FOR_ALL OPAL_PMIX_GLOBAL

/* Returns 0 if the number of ranks is unknown. */
static inline uint32_t job_size(void)
{
	opal_process_name_t all = {.jobid = OPAL_PROC_MY_NAME.jobid, .vpid = OPAL_VPID_WILDCARD};
	uint32_t size = 0, *result = &size;
	int rc;

	OPAL_MODEX_RECV_VALUE(rc, OPAL_PMIX_JOB_SIZE, &all, &result, OPAL_UINT32);
	return rc == OPAL_SUCCESS ? size : 0;
}

/* Handles checkpoint events by doing nothing. Open MPI 4.1 requires this function in each module. */
static inline int no_event(int state)
{
	(void)state;
	return OPAL_SUCCESS;
}

#define NO_FAULT_TOLERANCE_EVENT .btl_ft_event = no_event

static inline void give_to_layer_above(mca_btl_base_module_t *btl, const mca_btl_active_message_callback_t *callback,
				       mca_btl_base_tag_t tag, mca_btl_base_segment_t *segment)
{
	mca_btl_base_descriptor_t descriptor = {.des_segments = segment, .des_segment_count = 1};

	callback->cbfunc(btl, tag, &descriptor, callback->cbdata);
}

#endif

#endif
