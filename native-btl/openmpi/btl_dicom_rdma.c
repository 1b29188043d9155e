/*
 * Large messages of the BTL `dicom`. The receiver lends the memory for the data (Open MPI calls this a registration),
 * and the sender writes the data there.
 *
 * Between two nodes, the data goes through the direct connection of the two ranks, without another copy. If there is no
 * connection, or if a move interrupts the transfer, the data is sent as messages of this BTL.
 */
#include "btl_dicom.h"

#include <errno.h>
#include <string.h>

#include "../dicom/put.h"

/* Describes lent memory. The layer above passes this structure from the receiver to the sender. */
struct mca_btl_base_registration_handle_t {
	uint64_t key;
	uint64_t at;
};

/* For memory that is only read. The sender needs no information about it. */
static struct mca_btl_base_registration_handle_t read_only;

/* Header of a message with a part of large data. */
struct part {
	uint64_t key;
	uint64_t offset;
};

struct transfer {
	opal_list_item_t super;
	struct dicom_put put; /* transfer of the data that is not copied into messages */
	bool is_putting;
	struct mca_btl_base_endpoint_t *endpoint;
	struct part to;
	unsigned char *data;
	size_t bytes;
	size_t copied; /* number of bytes that were copied into messages */
	mca_btl_base_rdma_completion_fn_t done;
	void *context, *data_above;
	mca_btl_base_registration_handle_t *handle;
	int result;
	int error;
};

typedef struct transfer transfer_t;
OBJ_CLASS_INSTANCE(transfer_t, opal_list_item_t, NULL, NULL);

size_t btl_dicom_handle_bytes(void)
{
	return sizeof(read_only);
}

mca_btl_base_registration_handle_t *btl_dicom_lend(mca_btl_base_module_t *btl, mca_btl_base_endpoint_t *endpoint,
						   void *base, size_t bytes, uint32_t flags)
{
	struct mca_btl_base_registration_handle_t *handle;

	(void)btl;
	(void)endpoint;
	if ((flags & MCA_BTL_REG_FLAG_REMOTE_WRITE) == 0)
		return &read_only;
	handle = malloc(sizeof(*handle));
	if (handle == NULL)
		return NULL;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	handle->key = dicom_lend(dicom_regions(btl_dicom.dicom), base, bytes);
	handle->at = (uintptr_t)base;
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	if (handle->key != 0)
		return handle;
	free(handle); /* too many regions are lent; Open MPI tries again later */
	return NULL;
}

int btl_dicom_take_back(mca_btl_base_module_t *btl, mca_btl_base_registration_handle_t *handle)
{
	(void)btl;
	if (handle == &read_only)
		return OPAL_SUCCESS;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	dicom_take_back(dicom_regions(btl_dicom.dicom), handle->key);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	free(handle);
	return OPAL_SUCCESS;
}

/* --- Sending ------------------------------------------------------------------------------------------------------ */

/* Copies data into messages while there is free space. */
static enum btl_dicom_result copy(struct transfer *t)
{
	while (t->copied < t->bytes) {
		size_t left = t->bytes - t->copied, max_bytes = btl_dicom.super.btl_max_send_size - sizeof(struct part);
		size_t length = left < max_bytes ? left : max_bytes;
		struct part to = {t->to.key, t->to.offset + t->copied};
		unsigned char *room = dicom_reserve(t->endpoint->peer, BTL_DICOM_PART, sizeof(to) + length);

		if (room != NULL) {
			memcpy(room, &to, sizeof(to));
			dicom_copy(t->endpoint->peer, room + sizeof(to), t->data + t->copied, length);
			if (dicom_commit(t->endpoint->peer) == 0) {
				t->copied += length;
				continue;
			}
		}
		if (errno != ESTALE)
			return errno == EAGAIN ? BTL_DICOM_NO_ROOM : BTL_DICOM_LOST;
	}
	return BTL_DICOM_SENT;
}

/* Continues a transfer. Returns true if the transfer has ended. The caller must have the lock. */
static bool continue_transfer(struct transfer *t)
{
	enum btl_dicom_result result;

	if (t->is_putting) {
		if (t->put.state == DICOM_PUT_UNDERWAY)
			return false;
		if (t->put.state == DICOM_PUT_ARRIVED)
			return true;
	}
	t->put = (struct dicom_put){.key = t->to.key,
				    .offset = t->to.offset + t->copied,
				    .data = t->data + t->copied,
				    .bytes = t->bytes - t->copied};
	t->is_putting = dicom_put(t->endpoint->peer, &t->put);
	if (t->is_putting)
		return false;
	result = copy(t);
	if (result == BTL_DICOM_LOST) {
		t->error = errno;
		t->result = OPAL_ERR_UNREACH;
	}
	return result != BTL_DICOM_NO_ROOM;
}

static void finish(struct transfer *t)
{
	if (t->result != OPAL_SUCCESS)
		btl_dicom_end_sending(t->endpoint, t->error);
	t->done(&btl_dicom.super, t->endpoint, t->data, t->handle, t->context, t->data_above, t->result);
	OBJ_RELEASE(t);
}

int btl_dicom_start_put(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint, void *local_address,
			uint64_t remote_address, mca_btl_base_registration_handle_t *local_handle,
			mca_btl_base_registration_handle_t *remote_handle, size_t size, int flags, int order,
			mca_btl_base_rdma_completion_fn_t done, void *context, void *data_above)
{
	struct transfer *t;

	(void)btl;
	(void)flags;
	(void)order;
	if (endpoint->ended)
		return OPAL_ERR_UNREACH;
	t = OBJ_NEW(transfer_t);
	if (t == NULL)
		return OPAL_ERR_OUT_OF_RESOURCE;
	t->is_putting = false;
	t->endpoint = endpoint;
	t->to = (struct part){remote_handle->key, remote_address - remote_handle->at};
	t->data = local_address;
	t->bytes = size;
	t->copied = 0;
	t->done = done;
	t->context = context;
	t->data_above = data_above;
	t->handle = local_handle;
	t->result = OPAL_SUCCESS;
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	btl_dicom_count_message(endpoint, size);
	opal_list_append(&btl_dicom.transfers, &t->super);
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	btl_dicom_continue_puts();
	return OPAL_SUCCESS;
}

int btl_dicom_continue_puts(void)
{
	opal_list_t ended;
	struct transfer *t, *next;
	int count;

	if (opal_list_is_empty(&btl_dicom.transfers))
		return 0;
	OBJ_CONSTRUCT(&ended, opal_list_t);
	OPAL_THREAD_LOCK(&btl_dicom.lock);
	OPAL_LIST_FOREACH_SAFE (t, next, &btl_dicom.transfers, struct transfer) {
		if (continue_transfer(t)) {
			opal_list_remove_item(&btl_dicom.transfers, &t->super);
			opal_list_append(&ended, &t->super);
		}
	}
	OPAL_THREAD_UNLOCK(&btl_dicom.lock);
	count = (int)opal_list_get_size(&ended);
	while ((t = (struct transfer *)opal_list_remove_first(&ended)) != NULL)
		finish(t);
	OBJ_DESTRUCT(&ended);
	return count;
}

/* --- Receiving ---------------------------------------------------------------------------------------------------- */

bool btl_dicom_place(const void *message, size_t bytes)
{
	struct part to;
	void *place;

	if (bytes < sizeof(to))
		return false;
	memcpy(&to, message, sizeof(to));
	place = dicom_lent_memory(dicom_regions(btl_dicom.dicom), to.key, to.offset, bytes - sizeof(to));
	if (place == NULL)
		return false;
	memcpy(place, (const unsigned char *)message + sizeof(to), bytes - sizeof(to));
	return true;
}
