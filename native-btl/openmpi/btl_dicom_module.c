/*
 * The BTL module `dicom`: sends fragments of MPI messages as DiCOM messages (paper, section 3.2). This file contains
 * the send phase, and finds out which ranks can be reached.
 */
#include "btl_dicom.h"

#include <errno.h>
#include <string.h>

#include "opal/class/opal_bitmap.h"
#include "opal/datatype/opal_convertor.h"
#include "opal/mca/btl/base/base.h"
#include "opal/util/output.h"
#include "opal/util/proc.h"

#include "mpi_version.h"

static void make_fragment(struct fragment *f)
{
	f->base.des_segments = f->segments;
	f->base.des_segment_count = 1;
}

OBJ_CLASS_INSTANCE(fragment_t, mca_btl_base_descriptor_t, make_fragment, NULL);

static void make_endpoint(struct mca_btl_base_endpoint_t *e)
{
	e->peer = NULL;
	e->traffic = NULL;
	e->waits = false;
	e->ended = false;
	OBJ_CONSTRUCT(&e->pending, opal_list_t);
}

static void end_endpoint(struct mca_btl_base_endpoint_t *e)
{
	OBJ_DESTRUCT(&e->pending);
}

OBJ_CLASS_INSTANCE(mca_btl_base_endpoint_t, opal_list_item_t, make_endpoint, end_endpoint);

/* --- Reachable ranks ---------------------------------------------------------------------------------------------- */

/*
 * Reads the address that a rank has published. Returns false if the rank has no mailbox, for example because it runs
 * without Fulcrum.
 */
static bool read_address(const opal_process_name_t *name, struct dicom_address *address)
{
	struct btl_dicom_modex *modex = NULL;
	size_t bytes = 0;
	bool is_valid;
	int rc;

	OPAL_MODEX_RECV(rc, &btl_dicom.super.btl_component->btl_version, name, (void **)&modex, &bytes);
	is_valid = rc == OPAL_SUCCESS && bytes == sizeof(*modex) && modex->version == BTL_DICOM_MODEX_VERSION;
	if (is_valid)
		*address = modex->address;
	free(modex);
	return is_valid;
}

static struct mca_btl_base_endpoint_t *endpoint_of(opal_proc_t *proc)
{
	struct mca_btl_base_endpoint_t *e;
	struct dicom_address address;
	struct dicom_peer *peer;

	if (!read_address(&proc->proc_name, &address))
		return NULL;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	peer = dicom_connect(btl_dicom.dicom, &address);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	if (peer == NULL) {
		opal_output(0, "btl:dicom: cannot send messages to %s:%u: %s", address.home, address.pid,
			    strerror(errno));
		return NULL;
	}
	e = OBJ_NEW(mca_btl_base_endpoint_t);
	e->proc = proc;
	e->address = address;
	e->peer = peer;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	e->next = btl_dicom.endpoints;
	btl_dicom.endpoints = e;
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	return e;
}

/* The address of rank 0 identifies the job. It is known only after the ranks have exchanged their addresses. */
static void publish_rank(void)
{
	opal_process_name_t first = {.jobid = OPAL_PROC_MY_NAME.jobid, .vpid = 0};
	struct dicom_address job = *dicom_self(btl_dicom.dicom);
	static bool has_tried;

	if (!has_tried && (OPAL_PROC_MY_NAME.vpid == 0 || read_address(&first, &job)))
		btl_dicom_publish_rank(&job, OPAL_PROC_MY_NAME.vpid, job_size());
	has_tried = true;
}

static int add_procs(mca_btl_base_module_t *btl, size_t count, opal_proc_t **procs,
		     struct mca_btl_base_endpoint_t **endpoints, opal_bitmap_t *reachable)
{
	(void)btl;
	publish_rank();
	for (size_t i = 0; i < count; i++) {
		endpoints[i] = NULL;
		if (opal_compare_proc(procs[i]->proc_name, OPAL_PROC_MY_NAME) == 0)
			continue; /* the BTL `self` sends messages to this rank itself */
		endpoints[i] = endpoint_of(procs[i]);
		if (endpoints[i] != NULL)
			opal_bitmap_set_bit(reachable, (int)i);
	}
	return OPAL_SUCCESS;
}

/*
 * Open MPI calls this function twice per rank, because it has two lists: one for sending and one for direct writes.
 * Therefore endpoints exist until the end of the job.
 */
static int del_procs(mca_btl_base_module_t *btl, size_t count, opal_proc_t **procs,
		     struct mca_btl_base_endpoint_t **endpoints)
{
	(void)btl;
	(void)procs;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	for (size_t i = 0; i < count; i++) {
		if (endpoints[i] == NULL || !endpoints[i]->waits)
			continue;
		opal_list_remove_item(&btl_dicom.waiting, &endpoints[i]->super);
		endpoints[i]->waits = false;
	}
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	return OPAL_SUCCESS;
}

/* --- Message send phase ------------------------------------------------------------------------------------------- */

static mca_btl_base_descriptor_t *allocate(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint,
					   uint8_t order, size_t bytes, uint32_t flags)
{
	struct fragment *f;

	(void)order;
	if (bytes > btl->btl_max_send_size)
		return NULL;
	f = (struct fragment *)opal_free_list_get(&btl_dicom.fragments);
	if (f == NULL)
		return NULL;
	f->segments[0].seg_addr.pval = f + 1;
	f->segments[0].seg_len = bytes;
	f->base.des_segment_count = 1;
	f->base.des_flags = flags;
	f->base.order = MCA_BTL_NO_ORDER;
	f->base.des_cbfunc = NULL;
	f->endpoint = endpoint;
	return &f->base;
}

static int release(mca_btl_base_module_t *btl, mca_btl_base_descriptor_t *descriptor)
{
	(void)btl;
	opal_free_list_return(&btl_dicom.fragments, (opal_free_list_item_t *)descriptor);
	return OPAL_SUCCESS;
}

/*
 * Prepares data for sending. Contiguous data is sent from its original place. Other data is copied behind the header.
 */
static mca_btl_base_descriptor_t *prepare(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint,
					  struct opal_convertor_t *convertor, uint8_t order, size_t reserve,
					  size_t *size, uint32_t flags)
{
	size_t packed = *size + reserve > btl->btl_max_send_size ? btl->btl_max_send_size - reserve : *size;
	struct fragment *f = (struct fragment *)allocate(btl, endpoint, order, reserve, flags);
	bool in_place = !opal_convertor_need_buffers(convertor);
	struct iovec part = {.iov_base = NULL, .iov_len = packed};
	uint32_t parts = 1;

	if (f == NULL)
		return NULL;
	if (!in_place)
		part.iov_base = (unsigned char *)(f + 1) + reserve;
	if (opal_convertor_pack(convertor, &part, &parts, &packed) < 0) {
		release(btl, &f->base);
		return NULL;
	}
	if (in_place) {
		f->segments[1].seg_addr.pval = part.iov_base;
		f->segments[1].seg_len = packed;
		f->base.des_segment_count = 2;
	} else {
		f->segments[0].seg_len = reserve + packed;
	}
	*size = packed;
	return &f->base;
}

static void append_pending(struct fragment *f)
{
	f->base.des_flags |= MCA_BTL_DES_SEND_ALWAYS_CALLBACK;
	opal_list_append(&f->endpoint->pending, (opal_list_item_t *)f);
	if (!f->endpoint->waits) {
		f->endpoint->waits = true;
		opal_list_append(&btl_dicom.waiting, &f->endpoint->super);
	}
}

/*
 * Sends a fragment, or stores it until there is free space. Returns 1 if the fragment was sent. The callback then runs
 * only if the flag MCA_BTL_DES_SEND_ALWAYS_CALLBACK is set.
 */
static int send_fragment(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint,
			 mca_btl_base_descriptor_t *descriptor, mca_btl_base_tag_t tag)
{
	struct fragment *f = (struct fragment *)descriptor;
	bool ours = (descriptor->des_flags & MCA_BTL_DES_FLAGS_BTL_OWNERSHIP) != 0;
	enum btl_dicom_result done = BTL_DICOM_NO_ROOM;
	int error;

	if (endpoint->ended)
		return OPAL_ERR_UNREACH;
	f->tag = tag;
	f->endpoint = endpoint;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	btl_dicom_count_message(endpoint,
				f->segments[0].seg_len + (descriptor->des_segment_count > 1 ? f->segments[1].seg_len : 0));
	if (opal_list_is_empty(&endpoint->pending))
		done = btl_dicom_send_fragment(f);
	error = errno;
	if (done == BTL_DICOM_NO_ROOM)
		append_pending(f);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	if (done == BTL_DICOM_NO_ROOM)
		return OPAL_SUCCESS;
	if (done == BTL_DICOM_LOST) {
		btl_dicom_end_sending(endpoint, error);
		return OPAL_ERR_UNREACH;
	}
	if ((descriptor->des_flags & MCA_BTL_DES_SEND_ALWAYS_CALLBACK) != 0)
		descriptor->des_cbfunc(btl, endpoint, descriptor, OPAL_SUCCESS);
	if (ours)
		release(btl, descriptor);
	return 1;
}

/* Sends a message immediately, without a struct fragment. If this is not possible, sends nothing. */
static int send_immediately(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint,
			    struct opal_convertor_t *convertor, void *header, size_t header_size, size_t payload_size,
			    uint8_t order, uint32_t flags, mca_btl_base_tag_t tag, mca_btl_base_descriptor_t **descriptor)
{
	enum btl_dicom_result done = BTL_DICOM_NO_ROOM;
	int error;

	OPAL_THREAD_LOCK(&btl_dicom.lock);
	if (opal_list_is_empty(&endpoint->pending) && !endpoint->ended)
		done = btl_dicom_send_directly(endpoint->peer, convertor, header, header_size, payload_size, tag);
	error = errno;
	if (done == BTL_DICOM_SENT)
		btl_dicom_count_message(endpoint, header_size + payload_size);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	if (done == BTL_DICOM_SENT)
		return OPAL_SUCCESS;
	if (done == BTL_DICOM_LOST)
		btl_dicom_end_sending(endpoint, error);
	if (descriptor != NULL)
		*descriptor = allocate(btl, endpoint, order, header_size + payload_size, flags);
	return OPAL_ERR_RESOURCE_BUSY;
}

/*
 * Sends the first pending fragment of a rank and removes it from the list. If the rank is lost, the fragment is removed
 * without being sent. Returns NULL if there is no fragment or no free space. Sets result to success or to an error.
 */
static struct fragment *send_first(struct mca_btl_base_endpoint_t *endpoint, int *result)
{
	struct fragment *f = NULL;
	enum btl_dicom_result done = BTL_DICOM_NO_ROOM;
	int error;

	OPAL_THREAD_LOCK(&btl_dicom.lock);
	if (!opal_list_is_empty(&endpoint->pending))
		done = btl_dicom_send_fragment((struct fragment *)opal_list_get_first(&endpoint->pending));
	error = errno;
	if (done != BTL_DICOM_NO_ROOM)
		f = (struct fragment *)opal_list_remove_first(&endpoint->pending);
	if (opal_list_is_empty(&endpoint->pending) && endpoint->waits) {
		endpoint->waits = false;
		opal_list_remove_item(&btl_dicom.waiting, &endpoint->super);
	}
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	if (done == BTL_DICOM_LOST)
		btl_dicom_end_sending(endpoint, error);
	*result = done == BTL_DICOM_LOST ? OPAL_ERR_UNREACH : OPAL_SUCCESS;
	return f;
}

bool btl_dicom_push(void)
{
	bool more;

	OPAL_THREAD_LOCK(&btl_dicom.lock);
	more = dicom_push(btl_dicom.dicom);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	return more;
}

/*
 * Returns the waiting endpoint behind a list item, or NULL. Takes the lock, because another thread may be appending an
 * endpoint whose links are not set yet.
 */
static struct mca_btl_base_endpoint_t *next_waiting(opal_list_item_t *item)
{
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	item = opal_list_get_next(item);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	return item == opal_list_get_end(&btl_dicom.waiting) ? NULL : (struct mca_btl_base_endpoint_t *)item;
}

int btl_dicom_send_pending(void)
{
	struct mca_btl_base_endpoint_t *endpoint, *next;
	int sent = 0;

	if (opal_list_is_empty(&btl_dicom.waiting))
		return 0;
	for (endpoint = next_waiting(&btl_dicom.waiting.opal_list_sentinel); endpoint != NULL; endpoint = next) {
		struct fragment *f;
		int result;

		next = next_waiting(&endpoint->super);
		while ((f = send_first(endpoint, &result)) != NULL) {
			bool ours = (f->base.des_flags & MCA_BTL_DES_FLAGS_BTL_OWNERSHIP) != 0;

			if (f->base.des_cbfunc != NULL)
				f->base.des_cbfunc(&btl_dicom.super, endpoint, &f->base, result);
			if (ours)
				release(&btl_dicom.super, &f->base);
			sent++;
		}
	}
	return sent;
}

/* --- Finalisation phase ------------------------------------------------------------------------------------------- */

static int finalize(mca_btl_base_module_t *btl)
{
	(void)btl;
	if (btl_dicom.dicom != NULL)
		dicom_close(btl_dicom.dicom);
	btl_dicom.dicom = NULL;
	while (btl_dicom.endpoints != NULL) {
		struct mca_btl_base_endpoint_t *e = btl_dicom.endpoints;

		btl_dicom.endpoints = e->next;
		OBJ_RELEASE(e);
	}
	return OPAL_SUCCESS;
}

static int register_error(mca_btl_base_module_t *btl, mca_btl_base_module_error_cb_fn_t on_error)
{
	(void)btl;
	btl_dicom.on_error = on_error;
	return OPAL_SUCCESS;
}

struct btl_dicom btl_dicom = {
	.super = {.btl_add_procs = add_procs,
		  .btl_del_procs = del_procs,
		  .btl_finalize = finalize,
		  .btl_alloc = allocate,
		  .btl_free = release,
		  .btl_prepare_src = prepare,
		  .btl_send = send_fragment,
		  .btl_sendi = send_immediately,
		  .btl_put = btl_dicom_start_put,
		  .btl_register_mem = btl_dicom_lend,
		  .btl_deregister_mem = btl_dicom_take_back,
		  .btl_dump = mca_btl_base_dump,
		  .btl_register_error = register_error,
		  NO_FAULT_TOLERANCE_EVENT},
};
