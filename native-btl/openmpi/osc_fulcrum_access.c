/*
 * Put, get and the atomic operations of the OSC `fulcrum`, in their origin. Each is a case of MPI_Rget_accumulate.
 *
 * The origin converts the target's datatype into blocks of memory, so the target needs no derived datatypes. A large
 * operation becomes several commands. MPI requires atomicity only per element, and no command ends inside an element.
 */
#include "osc_fulcrum.h"

#include <stdlib.h>
#include <string.h>

#include "opal/datatype/opal_convertor.h"

/* Number of blocks that one call of Open MPI's convertor returns. */
#define BLOCKS_PER_STEP 32

/* Max number of blocks of one element. MPI_SHORT_INT has a gap between its two parts. */
#define MAX_BLOCKS_PER_ELEMENT 2

/* A buffer as MPI describes it. The type is NULL if an operation has no such buffer. */
struct buffer {
	void *address;
	int count;
	ompi_datatype_t *type;
};

/* The arguments of an operation. */
struct access {
	struct buffer source, result;
	int rank;
	ptrdiff_t displacement;
	int count;
	ompi_datatype_t *type;
	MPI_Op operation;
	bool is_atomic;
};

/* Work that remains when all data of a get has arrived. */
struct result {
	struct buffer buffer;
	unsigned char *packed; /* NULL if the data arrives directly in the buffer */
	size_t bytes;
	ompi_request_t *request; /* NULL if the caller wants no request */
};

/* Iterates over the blocks of memory that an operation accesses in its target. */
struct block_cursor {
	opal_convertor_t convertor;
	struct iovec blocks[BLOCKS_PER_STEP];
	uint32_t next, count;
};

/* --- Datatypes ---------------------------------------------------------------------------------------------------- */

static size_t bytes_of(int count, const ompi_datatype_t *type)
{
	return (size_t)count * type->super.size;
}

/* Returns the first byte of a buffer, or NULL if the buffer has gaps. */
static unsigned char *contiguous_data(const struct buffer *buffer)
{
	if (!ompi_datatype_is_contiguous_memory_layout(buffer->type, buffer->count))
		return NULL;
	return (unsigned char *)((uintptr_t)buffer->address + (uintptr_t)buffer->type->super.true_lb);
}

void osc_pack(void *packed, size_t bytes, const void *items, size_t count, ompi_datatype_t *type)
{
	struct iovec all = {packed, bytes};
	uint32_t parts = 1;
	opal_convertor_t convertor;

	OBJ_CONSTRUCT(&convertor, opal_convertor_t);
	opal_convertor_copy_and_prepare_for_send(ompi_mpi_local_convertor, &type->super, count, items, 0, &convertor);
	opal_convertor_pack(&convertor, &all, &parts, &bytes);
	OBJ_DESTRUCT(&convertor);
}

void osc_unpack(const void *packed, size_t bytes, void *items, size_t count, ompi_datatype_t *type)
{
	struct iovec all = {(void *)packed, bytes};
	uint32_t parts = 1;
	opal_convertor_t convertor;

	OBJ_CONSTRUCT(&convertor, opal_convertor_t);
	opal_convertor_copy_and_prepare_for_recv(ompi_mpi_local_convertor, &type->super, count, items, 0, &convertor);
	opal_convertor_unpack(&convertor, &all, &parts, &bytes);
	OBJ_DESTRUCT(&convertor);
}

static void open_cursor(struct block_cursor *cursor, const struct buffer *target)
{
	unsigned char *data = contiguous_data(target);

	OBJ_CONSTRUCT(&cursor->convertor, opal_convertor_t);
	cursor->next = 0;
	cursor->count = data != NULL;
	if (data != NULL)
		cursor->blocks[0] = (struct iovec){data, bytes_of(target->count, target->type)};
	else
		opal_convertor_copy_and_prepare_for_send(ompi_mpi_local_convertor, &target->type->super,
							 (size_t)target->count, target->address, 0, &cursor->convertor);
}

/* Returns the next block, or its first `max_bytes` bytes. The target buffer must have more data. */
static struct iovec next_block(struct block_cursor *cursor, size_t max_bytes)
{
	struct iovec *rest, block;
	size_t unused;

	if (cursor->next == cursor->count) {
		cursor->next = 0;
		cursor->count = BLOCKS_PER_STEP;
		opal_convertor_raw(&cursor->convertor, cursor->blocks, &cursor->count, &unused);
	}
	rest = &cursor->blocks[cursor->next];
	block = (struct iovec){rest->iov_base, rest->iov_len < max_bytes ? rest->iov_len : max_bytes};
	rest->iov_base = (unsigned char *)rest->iov_base + block.iov_len;
	rest->iov_len -= block.iov_len;
	cursor->next += rest->iov_len == 0;
	return block;
}

/* Takes the blocks of one command: whole elements, at most `remaining` bytes. Returns the number of bytes. */
static size_t take_blocks(struct block_cursor *cursor, size_t remaining, size_t element_bytes,
			  struct iovec blocks[OSC_MAX_BLOCKS], uint32_t *count)
{
	size_t limit = remaining <= OSC_DATA_BYTES ? remaining : OSC_DATA_BYTES - OSC_DATA_BYTES % element_bytes;
	size_t bytes = 0;

	for (*count = 0; bytes < limit;) {
		struct iovec block = next_block(cursor, limit - bytes);

		if (block.iov_len == 0)
			continue;
		blocks[(*count)++] = block;
		bytes += block.iov_len;
		if (*count == OSC_MAX_BLOCKS - MAX_BLOCKS_PER_ELEMENT)
			limit = (bytes + element_bytes - 1) / element_bytes * element_bytes;
	}
	return bytes;
}

/* --- Results and requests ----------------------------------------------------------------------------------------- */

static int free_request(ompi_request_t **request)
{
	OMPI_REQUEST_FINI(*request);
	OBJ_RELEASE(*request);
	*request = MPI_REQUEST_NULL;
	return OMPI_SUCCESS;
}

/* Returns a request with two references: one of the caller, and one of the result. */
static ompi_request_t *new_request(ompi_win_t *win)
{
	ompi_request_t *request = OBJ_NEW(ompi_request_t);

	if (request == NULL)
		return NULL;
	OMPI_REQUEST_INIT(request, false);
	request->req_type = OMPI_REQUEST_WIN;
	request->req_state = OMPI_REQUEST_ACTIVE;
	request->req_status = ompi_status_empty;
	request->req_free = free_request;
	request->req_mpi_object.win = win;
	OBJ_RETAIN(request);
	return request;
}

/* Returns NULL if no work remains when the data has arrived. */
static struct result *new_result(const struct buffer *buffer, size_t bytes, ompi_request_t *request)
{
	bool has_gaps = contiguous_data(buffer) == NULL;
	struct result *result;

	if (!has_gaps && request == NULL)
		return NULL;
	result = osc_allocate(sizeof(*result));
	*result = (struct result){*buffer, has_gaps ? osc_allocate(bytes) : NULL, bytes, request};
	OBJ_RETAIN(buffer->type); /* the program may free the datatype before the data arrives */
	return result;
}

void osc_finish_result(struct result *result)
{
	struct buffer *buffer = &result->buffer;

	if (result->packed != NULL)
		osc_unpack(result->packed, result->bytes, buffer->address, (size_t)buffer->count, buffer->type);
	if (result->request != NULL) {
		ompi_request_complete(result->request, true);
		OBJ_RELEASE(result->request);
	}
	OBJ_RELEASE(buffer->type);
	free(result->packed);
	free(result);
}

/* --- Checks ------------------------------------------------------------------------------------------------------- */

static bool is_in_epoch(const struct peer *peer)
{
	bool is_open;

	pthread_mutex_lock(&osc_mutex);
	is_open = peer->window->is_fenced || peer->is_started || peer->lock == LOCK_GRANTED ||
		  peer->lock == LOCK_UNCHECKED;
	pthread_mutex_unlock(&osc_mutex);
	return is_open;
}

/* Computes the buffer of an operation in its target. Returns an error of MPI if the buffer must not be accessed. */
static int find_target(const struct peer *peer, const struct access *access, struct buffer *target)
{
	const opal_datatype_t *type = &access->type->super;
	__int128 offset, stride, lowest, highest;

	if (peer == NULL)
		return MPI_ERR_RANK;
	if (!is_in_epoch(peer))
		return MPI_ERR_RMA_SYNC;
	offset = (__int128)access->displacement * peer->memory.unit;
	stride = (__int128)(access->count - 1) * (type->ub - type->lb);
	lowest = offset + type->true_lb + (stride < 0 ? stride : 0);
	highest = offset + type->true_ub + (stride > 0 ? stride : 0);
	if (!peer->window->is_dynamic && bytes_of(access->count, access->type) > 0 &&
	    (lowest < 0 || highest > peer->memory.bytes))
		return MPI_ERR_RMA_RANGE;
	*target = (struct buffer){(void *)(uintptr_t)(peer->memory.base + offset), access->count, access->type};
	return MPI_SUCCESS;
}

/* Returns the index of an operation in osc_operations, or that of MPI_OP_NULL if the program has defined it. */
static uint16_t operation_index(MPI_Op operation)
{
	uint16_t index = 0;

	while (osc_operations[index] != operation && osc_operations[index] != MPI_OP_NULL)
		index++;
	return index;
}

/* Returns the predefined datatype to which an operation is applied, or NULL if the operation is not defined for it. */
static ompi_datatype_t *find_element(const struct access *access)
{
	ompi_datatype_t *element;

	if (!access->is_atomic)
		return MPI_BYTE;
	element = ompi_datatype_get_single_predefined_type_from_args(access->type);
	if (access->operation == MPI_REPLACE || access->operation == MPI_NO_OP)
		return element == NULL ? MPI_BYTE : element;
	if (element == NULL || osc_operations[operation_index(access->operation)] == MPI_OP_NULL)
		return NULL;
	/* Reduces nothing, but checks the pair. MPI_Fetch_and_op does not check it, and the target would fail. */
	return PMPI_Reduce_local(NULL, NULL, 0, element, access->operation) == MPI_SUCCESS ? element : NULL;
}

/* --- Operations --------------------------------------------------------------------------------------------------- */

/* The data of an operation, without gaps. */
struct transfer {
	size_t bytes;
	const unsigned char *source; /* NULL if the operation only reads */
	unsigned char *destination;  /* NULL if the operation only writes */
	struct result *result;
};

/* Open MPI's components read a rank's own window at once, and programs such as mpi4py's tests rely on that. */
static void finish_own_reads(struct peer *peer)
{
	if (peer != &peer->window->peers[ompi_comm_rank(peer->window->communicator)])
		return;
	pthread_mutex_lock(&osc_mutex);
	osc_await_confirmation(peer, peer->fetched);
	pthread_mutex_unlock(&osc_mutex);
}

static void issue_commands(struct peer *peer, const struct buffer *target, MPI_Op operation,
			   const ompi_datatype_t *element, const struct transfer *transfer)
{
	struct command header = {.kind = COMMAND_ACCESS,
				 .operation = operation_index(operation),
				 .element = (uint32_t)element->id};
	struct iovec blocks[OSC_MAX_BLOCKS];
	struct block_cursor cursor;

	open_cursor(&cursor, target);
	for (size_t done = 0, bytes; done < transfer->bytes; done += bytes) {
		struct command *command;

		bytes = take_blocks(&cursor, transfer->bytes - done, element->super.size, blocks, &header.blocks);
		header.data_bytes = transfer->source == NULL ? 0 : (uint32_t)bytes;
		pthread_mutex_lock(&osc_mutex);
		osc_limit_backlog(peer);
		if (transfer->destination == NULL)
			command = osc_issue(peer, header);
		else
			command = osc_ask(peer, header, transfer->destination + done, bytes,
					  done + bytes == transfer->bytes ? transfer->result : NULL);
		memcpy(osc_blocks(command), blocks, header.blocks * sizeof(*blocks));
		if (transfer->source != NULL)
			memcpy(osc_data(command), transfer->source + done, bytes);
		pthread_mutex_unlock(&osc_mutex);
	}
	OBJ_DESTRUCT(&cursor.convertor);
}

/*
 * Starts an operation. The source is copied before this function returns. So only an operation with a result needs a
 * request that completes later. `request` is NULL if the caller wants none.
 */
static int start_access(ompi_win_t *win, const struct access *access, ompi_request_t **request)
{
	const struct buffer *source = &access->source, *result = &access->result;
	struct peer *peer = osc_peer(win, access->rank);
	bool writes = access->operation != MPI_NO_OP, reads = result->type != NULL;
	size_t target_bytes = bytes_of(access->count, access->type);
	struct transfer transfer = {.bytes = writes ? bytes_of(source->count, source->type) : target_bytes};
	unsigned char *packed = NULL;
	ompi_datatype_t *element;
	struct buffer target;
	int error = find_target(peer, access, &target);

	if (error != MPI_SUCCESS)
		return error;
	if (transfer.bytes > target_bytes || (reads && transfer.bytes > bytes_of(result->count, result->type)))
		return MPI_ERR_TRUNCATE;
	if (request != NULL)
		*request = &ompi_request_empty;
	if (transfer.bytes == 0)
		return MPI_SUCCESS;
	element = find_element(access);
	if (element == NULL)
		return MPI_ERR_OP;
	if (transfer.bytes % element->super.size != 0)
		return MPI_ERR_TYPE;
	if (reads) {
		if (request != NULL && (*request = new_request(win)) == NULL)
			return MPI_ERR_NO_MEM;
		transfer.result = new_result(result, transfer.bytes, request == NULL ? NULL : *request);
		transfer.destination = contiguous_data(result);
		if (transfer.destination == NULL)
			transfer.destination = transfer.result->packed;
	}
	if (writes && (transfer.source = contiguous_data(source)) == NULL) {
		transfer.source = packed = osc_allocate(transfer.bytes);
		osc_pack(packed, transfer.bytes, source->address, (size_t)source->count, source->type);
	}
	issue_commands(peer, &target, access->operation, element, &transfer);
	free(packed);
	if (reads)
		finish_own_reads(peer);
	if (request != NULL)
		osc_progress(); /* sends the commands now, so that the program can compute meanwhile */
	return MPI_SUCCESS;
}

static int rput(const void *source, int source_count, ompi_datatype_t *source_type, int rank, ptrdiff_t displacement,
		int count, ompi_datatype_t *type, ompi_win_t *win, ompi_request_t **request)
{
	const struct access access = {
		{(void *)source, source_count, source_type}, {0}, rank, displacement, count, type, MPI_REPLACE, false};

	return start_access(win, &access, request);
}

static int rget(void *result, int result_count, ompi_datatype_t *result_type, int rank, ptrdiff_t displacement,
		int count, ompi_datatype_t *type, ompi_win_t *win, ompi_request_t **request)
{
	const struct access access = {
		{0}, {result, result_count, result_type}, rank, displacement, count, type, MPI_NO_OP, false};

	return start_access(win, &access, request);
}

static int rget_accumulate(const void *source, int source_count, ompi_datatype_t *source_type, void *result,
			   int result_count, ompi_datatype_t *result_type, int rank, ptrdiff_t displacement, int count,
			   ompi_datatype_t *type, MPI_Op operation, ompi_win_t *win, ompi_request_t **request)
{
	const struct access access = {{(void *)source, source_count, source_type},
				      {result, result_count, result_type},
				      rank, displacement, count, type, operation, true};

	return start_access(win, &access, request);
}

static int raccumulate(const void *source, int source_count, ompi_datatype_t *source_type, int rank,
		       ptrdiff_t displacement, int count, ompi_datatype_t *type, MPI_Op operation, ompi_win_t *win,
		       ompi_request_t **request)
{
	return rget_accumulate(source, source_count, source_type, NULL, 0, NULL, rank, displacement, count, type,
			       operation, win, request);
}

static int put(const void *source, int source_count, ompi_datatype_t *source_type, int rank, ptrdiff_t displacement,
	       int count, ompi_datatype_t *type, ompi_win_t *win)
{
	return rput(source, source_count, source_type, rank, displacement, count, type, win, NULL);
}

static int get(void *result, int result_count, ompi_datatype_t *result_type, int rank, ptrdiff_t displacement,
	       int count, ompi_datatype_t *type, ompi_win_t *win)
{
	return rget(result, result_count, result_type, rank, displacement, count, type, win, NULL);
}

static int accumulate(const void *source, int source_count, ompi_datatype_t *source_type, int rank,
		      ptrdiff_t displacement, int count, ompi_datatype_t *type, MPI_Op operation, ompi_win_t *win)
{
	return raccumulate(source, source_count, source_type, rank, displacement, count, type, operation, win, NULL);
}

static int get_accumulate(const void *source, int source_count, ompi_datatype_t *source_type, void *result,
			  int result_count, ompi_datatype_t *result_type, int rank, ptrdiff_t displacement, int count,
			  ompi_datatype_t *type, MPI_Op operation, ompi_win_t *win)
{
	return rget_accumulate(source, source_count, source_type, result, result_count, result_type, rank, displacement,
			       count, type, operation, win, NULL);
}

static int fetch_and_op(const void *source, void *result, ompi_datatype_t *type, int rank, ptrdiff_t displacement,
			MPI_Op operation, ompi_win_t *win)
{
	return get_accumulate(source, 1, type, result, 1, type, rank, displacement, 1, type, operation, win);
}

static int compare_and_swap(const void *source, const void *expected, void *result, ompi_datatype_t *type, int rank,
			    ptrdiff_t displacement, ompi_win_t *win)
{
	const struct access access = {.rank = rank, .displacement = displacement, .count = 1, .type = type};
	size_t bytes = type->super.size;
	struct command header = {.kind = COMMAND_COMPARE_AND_SWAP, .blocks = 1, .data_bytes = 2 * (uint32_t)bytes};
	struct peer *peer = osc_peer(win, rank);
	struct command *command;
	struct buffer target;
	int error = find_target(peer, &access, &target);

	if (error != MPI_SUCCESS)
		return error;
	if (!ompi_datatype_is_predefined(type) || !ompi_datatype_is_contiguous_memory_layout(type, 1))
		return MPI_ERR_TYPE;
	pthread_mutex_lock(&osc_mutex);
	osc_limit_backlog(peer);
	command = osc_ask(peer, header, result, bytes, NULL);
	*osc_blocks(command) = (struct iovec){target.address, bytes};
	memcpy(osc_data(command), source, bytes);
	memcpy(osc_data(command) + bytes, expected, bytes);
	pthread_mutex_unlock(&osc_mutex);
	finish_own_reads(peer);
	return MPI_SUCCESS;
}

void osc_set_access_functions(ompi_osc_base_module_t *module)
{
	module->osc_put = put;
	module->osc_get = get;
	module->osc_accumulate = accumulate;
	module->osc_get_accumulate = get_accumulate;
	module->osc_fetch_and_op = fetch_and_op;
	module->osc_compare_and_swap = compare_and_swap;
	module->osc_rput = rput;
	module->osc_rget = rget;
	module->osc_raccumulate = raccumulate;
	module->osc_rget_accumulate = rget_accumulate;
}
