/*
 * The BTL component `dicom` of Open MPI, which transfers messages between ranks. The files follow the phases in the
 * paper (section 3.2). Registration, initialisation, progress and message receipt are in this file. Sending and
 * finalisation are in btl_dicom_module.c and btl_dicom_put.c.
 */
#include "btl_dicom.h"

#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <string.h>

#include "opal/mca/btl/base/base.h"
#include "opal/mca/btl/base/btl_base_error.h"
#include "opal/util/output.h"
#include "opal/util/proc.h"

#include "../dicom/inside.h"
#include "mpi_version.h"

/* Number of progress calls between two checks of data that is on its way to ranks on other nodes. */
#define CALLS_PER_PUSH 32

/* Max length in bytes of a message that is sent at once: 64 KiB and the header of the layer above. */
#define EAGER_BYTES ((64u << 10) + 256)
#define MAX_SEND_BYTES EAGER_BYTES

typedef struct {
	mca_btl_base_component_3_0_0_t super;
	unsigned int ring_bytes;
	bool express;
	bool rests;
} component_t;

OPAL_DECLSPEC extern component_t mca_btl_dicom_component;

/* --- Registration phase: parameters ------------------------------------------------------------------------------- */

static int register_parameters(void)
{
	mca_base_component_t *component = &mca_btl_dicom_component.super.btl_version;
	mca_btl_base_module_t *module = &btl_dicom.super;

	mca_btl_dicom_component.ring_bytes = DICOM_DEFAULT_RING_BYTES;
	mca_base_component_var_register(component, "ring_bytes",
					"Size of the message buffer for each sender, in bytes; a power of two",
					MCA_BASE_VAR_TYPE_UNSIGNED_INT, NULL, 0, 0, OPAL_INFO_LVL_4,
					MCA_BASE_VAR_SCOPE_READONLY, &mca_btl_dicom_component.ring_bytes);
	mca_btl_dicom_component.express = true;
	mca_base_component_var_register(component, "express",
					"Connect ranks on two nodes directly if they exchange many messages",
					MCA_BASE_VAR_TYPE_BOOL, NULL, 0, 0, OPAL_INFO_LVL_4, MCA_BASE_VAR_SCOPE_READONLY,
					&mca_btl_dicom_component.express);
	mca_btl_dicom_component.rests = true;
	mca_base_component_var_register(component, "rests",
					"Let a rank sleep while it only waits for messages",
					MCA_BASE_VAR_TYPE_BOOL, NULL, 0, 0, OPAL_INFO_LVL_4, MCA_BASE_VAR_SCOPE_READONLY,
					&mca_btl_dicom_component.rests);
	module->btl_exclusivity = MCA_BTL_EXCLUSIVITY_DEFAULT;
	module->btl_eager_limit = EAGER_BYTES;
	module->btl_rndv_eager_limit = EAGER_BYTES;
	module->btl_max_send_size = MAX_SEND_BYTES;
	module->btl_rdma_pipeline_send_length = MAX_SEND_BYTES;
	module->btl_rdma_pipeline_frag_size = INT_MAX;
	module->btl_min_rdma_pipeline_size = 0;
	module->btl_registration_handle_size = btl_dicom_handle_bytes();
	module->btl_flags = MCA_BTL_FLAGS_SEND | MCA_BTL_FLAGS_SEND_INPLACE | MCA_BTL_FLAGS_PUT;
	module->btl_bandwidth = 20000;
	module->btl_latency = 1;
	return mca_btl_base_param_register(component, module);
}

/* --- Initialisation phase: mailbox and address of this rank ------------------------------------------------------- */

static bool publish_address(const struct dicom_address *self)
{
	struct btl_dicom_modex modex = {BTL_DICOM_MODEX_VERSION, 0, *self};
	int rc;

	OPAL_MODEX_SEND(rc, MODEX_FOR_ALL, &mca_btl_dicom_component.super.btl_version, &modex, sizeof(modex));
	return rc == OPAL_SUCCESS;
}

static bool make_lists(void)
{
	OBJ_CONSTRUCT(&btl_dicom.lock, opal_mutex_t);
	OBJ_CONSTRUCT(&btl_dicom.waiting, opal_list_t);
	OBJ_CONSTRUCT(&btl_dicom.transfers, opal_list_t);
	OBJ_CONSTRUCT(&btl_dicom.fragments, opal_free_list_t);
	return opal_free_list_init(&btl_dicom.fragments, sizeof(fragment_t) + btl_dicom.super.btl_max_send_size, 64,
				   OBJ_CLASS(fragment_t), 0, 0, 8, 4096, 16, NULL, 0, NULL, NULL, NULL) == OPAL_SUCCESS;
}

/*
 * Creates the mailbox and the module. If this process was not started by Fulcrum, there is no module and no error
 * message. So the same mpirun command then works with other BTLs.
 */
static mca_btl_base_module_t **initialise(int *count, bool progress_threads, bool threads)
{
	mca_btl_base_module_t **modules;

	(void)progress_threads;
	(void)threads;
	*count = 0;
	btl_dicom.dicom = dicom_begin(mca_btl_dicom_component.ring_bytes);
	if (btl_dicom.dicom == NULL) {
		if (errno != ENOTSUP)
			opal_output(0, "btl:dicom: cannot create the mailbox: %s", strerror(errno));
		return NULL;
	}
	btl_dicom.profile = &dicom_own(btl_dicom.dicom)->mailbox.head->profile;
	dicom_hold_connections(btl_dicom.dicom, mca_btl_dicom_component.express);
	btl_dicom.super.btl_component = &mca_btl_dicom_component.super;
	modules = malloc(sizeof(*modules));
	if (modules == NULL || !make_lists() || !publish_address(dicom_self(btl_dicom.dicom))) {
		dicom_close(btl_dicom.dicom);
		btl_dicom.dicom = NULL;
		free(modules);
		return NULL;
	}
	modules[0] = &btl_dicom.super; /* Open MPI frees this array */
	*count = 1;
	return modules;
}

/* --- Progress and message receive phases -------------------------------------------------------------------------- */

enum { MAX_HEADER_BYTES = 64 };

/* Passes a message to the layer above, which has registered a callback for the message's tag. */
static void receive(void *context, const struct dicom_arrival *arrival)
{
	mca_btl_base_segment_t segment = {.seg_addr.pval = (void *)arrival->data, .seg_len = arrival->length};
	const mca_btl_active_message_callback_t *callback = mca_btl_base_active_message_trigger + (arrival->tag & 0xff);
	_Alignas(max_align_t) unsigned char padded[2 * MAX_HEADER_BYTES];

	(void)context;
	/* Open MPI 5 writes behind the answer to a new communicator's first message. That would damage the next record. */
	if (arrival->length <= MAX_HEADER_BYTES)
		segment.seg_addr.pval = memcpy(padded, arrival->data, arrival->length);
	if (arrival->tag == BTL_DICOM_PART)
		btl_dicom.has_bad_write = !btl_dicom_place(arrival->data, arrival->length) || btl_dicom.has_bad_write;
	else if (callback->cbfunc != NULL)
		give_to_layer_above(&btl_dicom.super, callback, (mca_btl_base_tag_t)arrival->tag, &segment);
}

static void report_broken(void)
{
	size_t broken = dicom_broken(btl_dicom.dicom) + btl_dicom.has_bad_write;

	if (broken == btl_dicom.broken_reported)
		return;
	btl_dicom.broken_reported = broken;
	opal_output(0, "btl:dicom: another rank has written invalid data to the mailbox of this rank");
	if (btl_dicom.on_error != NULL)
		btl_dicom.on_error(&btl_dicom.super, MCA_BTL_ERROR_FLAGS_FATAL, NULL, "a corrupt mailbox");
}

/*
 * Receives messages and continues to send. Only one thread at a time does this. While it passes a message to the layer
 * above, that layer must not start the same work again.
 */
static int progress(void)
{
	static atomic_flag turn = ATOMIC_FLAG_INIT;
	static unsigned int calls;
	static bool to_write;
	bool is_sending, series_has_ended;
	int64_t series_nanos = 0;
	int done;

	if (btl_dicom.dicom == NULL || atomic_flag_test_and_set_explicit(&turn, memory_order_acquire))
		return 0;
	/*
	 * There is no limit for all messages together, so that each sender gets its turn. The limit per sender is
	 * small.
	 */
	done = (int)dicom_take(btl_dicom.dicom, receive, NULL, SIZE_MAX);
	report_broken();
	if (to_write || !opal_list_is_empty(&btl_dicom.transfers) || ++calls % CALLS_PER_PUSH == 0)
		to_write = btl_dicom_push();
	done += btl_dicom_send_pending();
	done += btl_dicom_continue_puts();
	is_sending = to_write || !opal_list_is_empty(&btl_dicom.waiting) || !opal_list_is_empty(&btl_dicom.transfers);
	series_has_ended = btl_dicom_count_poll(done > 0, is_sending, &series_nanos);
	if (done > 0 || to_write)
		btl_dicom_was_busy();
	else if (mca_btl_dicom_component.rests && series_has_ended && btl_dicom_may_sleep(series_nanos) && !is_sending)
		btl_dicom_sleep();
	atomic_flag_clear_explicit(&turn, memory_order_release);
	return done;
}

component_t mca_btl_dicom_component = {
	.super = {.btl_version = {MCA_BTL_DEFAULT_VERSION("dicom"),
				  .mca_register_component_params = register_parameters},
		  .btl_data = {MCA_BASE_METADATA_PARAM_CHECKPOINT},
		  .btl_init = initialise,
		  .btl_progress = progress},
};
