/*
 * Common declarations for the files of the BTL component `dicom`. A BTL is a component of Open MPI that transfers
 * messages between ranks (the processes of a job).
 */
#ifndef FULCRUM_BTL_DICOM_H
#define FULCRUM_BTL_DICOM_H

#include "opal_config.h"

#include "opal/class/opal_free_list.h"
#include "opal/class/opal_list.h"
#include "opal/mca/btl/btl.h"
#include "opal/util/proc.h"

#include "../dicom/dicom.h"
#include "../dicom/profile.h"

/* A rank to which this rank can send messages. */
struct mca_btl_base_endpoint_t {
	opal_list_item_t super; /* link in the list of waiting endpoints */
	struct mca_btl_base_endpoint_t *next; /* link in the list of all endpoints */
	opal_proc_t *proc;
	struct dicom_address address;
	struct dicom_peer *peer;
	struct dicom_traffic *traffic; /* NULL before the first message */
	opal_list_t pending; /* fragments that wait for free space, in their order */
	bool waits;	     /* true if this endpoint is in the list of waiting endpoints */
	bool ended;	     /* true if nothing can be sent to this rank any more */
};

typedef struct mca_btl_base_endpoint_t mca_btl_base_endpoint_t;
OBJ_CLASS_DECLARATION(mca_btl_base_endpoint_t);

/*
 * Data that Open MPI wants to send. The structure begins with Open MPI's own descriptor, and has space for copied data
 * behind it. If data is sent from its original place, the second segment points to this place.
 */
struct fragment {
	mca_btl_base_descriptor_t base;
	mca_btl_base_segment_t segments[2];
	struct mca_btl_base_endpoint_t *endpoint;
	mca_btl_base_tag_t tag;
};

OBJ_CLASS_DECLARATION(fragment_t);
typedef struct fragment fragment_t;

/* The state of this BTL in a process. Open MPI calls this structure a module. */
struct btl_dicom {
	mca_btl_base_module_t super;
	struct dicom *dicom;
	struct dicom_profile *profile;
	opal_mutex_t lock;	/* protects the library and all fields below */
	opal_free_list_t fragments;
	struct mca_btl_base_endpoint_t *endpoints;
	opal_list_t waiting;	/* endpoints with pending fragments */
	opal_list_t transfers;	/* large data that is being transferred */
	bool has_bad_write;	/* true if a rank has written to memory that was not lent */
	mca_btl_base_module_error_cb_fn_t on_error;
	size_t broken_reported;
};

extern struct btl_dicom btl_dicom;

/* Data that each rank publishes for the other ranks when the job starts. */
struct btl_dicom_modex {
	uint32_t version;
	uint32_t unused;
	struct dicom_address address;
};

#define BTL_DICOM_MODEX_VERSION 1u

enum btl_dicom_result {
	BTL_DICOM_SENT,
	BTL_DICOM_NO_ROOM, /* there is no free space now */
	BTL_DICOM_LOST,	   /* nothing can be sent to this rank any more; errno contains the reason */
};

/* Sends a fragment. The caller must have the lock. */
enum btl_dicom_result btl_dicom_send_fragment(struct fragment *fragment);

/*
 * Sends a message without a struct fragment. The caller must have the lock. The convertor of Open MPI reads the data to
 * send. If the message was not sent, the convertor is at the same position as before.
 */
enum btl_dicom_result btl_dicom_send_directly(struct dicom_peer *peer, struct opal_convertor_t *convertor,
					      const void *header, size_t header_size, size_t payload_size,
					      mca_btl_base_tag_t tag);

/*
 * Reports that a rank is lost, to the user and to the layer above. Reports each rank only once. The caller must not
 * have the lock, because the layer above may end the process.
 */
void btl_dicom_end_sending(struct mca_btl_base_endpoint_t *endpoint, int error);

/* Tag of a message with a part of large data. The layer above only uses tags of 8 bits, so the tags never conflict. */
#define BTL_DICOM_PART 0x100u

/* Lends memory, so that other ranks can write to it directly, and takes it back. btl.h describes these functions. */
size_t btl_dicom_handle_bytes(void);
mca_btl_base_registration_handle_t *btl_dicom_lend(mca_btl_base_module_t *btl, mca_btl_base_endpoint_t *endpoint,
						   void *base, size_t bytes, uint32_t flags);
int btl_dicom_take_back(mca_btl_base_module_t *btl, mca_btl_base_registration_handle_t *handle);

/*
 * Starts to write data to lent memory of another rank. btl.h describes the parameters. Calls done when the data has
 * arrived, or when all of it was sent as messages.
 */
int btl_dicom_start_put(mca_btl_base_module_t *btl, struct mca_btl_base_endpoint_t *endpoint, void *local_address,
			uint64_t remote_address, mca_btl_base_registration_handle_t *local_handle,
			mca_btl_base_registration_handle_t *remote_handle, size_t size, int flags, int order,
			mca_btl_base_rdma_completion_fn_t done, void *context, void *data_above);

/* Continues all transfers of large data. Returns how many have ended. The caller must not have the lock. */
int btl_dicom_continue_puts(void);

/* Copies a part of large data to its destination. Returns false if this memory was not lent. */
bool btl_dicom_place(const void *message, size_t bytes);

/* Tells the runtime which rank of which job this process is. */
void btl_dicom_publish_rank(const struct dicom_address *job, uint32_t rank, uint32_t size);

/* Counts a message to another rank. The caller must have the lock. */
void btl_dicom_count_message(struct mca_btl_base_endpoint_t *endpoint, size_t bytes);

/* Number of polls without work after which the CPU time shows whether the rank has computed between them. */
#define BTL_DICOM_POLLS_PER_SERIES 64

/*
 * Counts a call of the progress function. Returns true at the end of a series of polls without work, and sets
 * series_nanos to their CPU time. Only one thread at a time may call this function and the next two.
 */
bool btl_dicom_count_poll(bool found_work, bool is_sending, int64_t *series_nanos);

/* Reports that the progress function has found work. */
void btl_dicom_was_busy(void);

/* Reports a series of polls without work. Returns true if this rank only waits for messages. */
bool btl_dicom_may_sleep(int64_t series_nanos);

/* Sleeps until a message arrives, at most 1 ms. */
void btl_dicom_sleep(void);

/* Continues to send data that could not leave this process yet. Returns true if there is still unsent data. */
bool btl_dicom_push(void);

/* Sends pending fragments while there is free space. Returns how many have left the list. */
int btl_dicom_send_pending(void);

#endif
