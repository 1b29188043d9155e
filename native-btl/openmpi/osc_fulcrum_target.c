/*
 * Executes the commands of the OSC `fulcrum` in their target. Only the thread with the mutex executes commands, so each
 * command is atomic. No command waits.
 */
#include "osc_fulcrum.h"

#include <stdlib.h>
#include <string.h>

#include "ompi/datatype/ompi_datatype_internal.h"
#include "ompi/mca/coll/base/coll_base_functions.h"

const MPI_Op osc_operations[] = {MPI_REPLACE, MPI_NO_OP, MPI_SUM, MPI_PROD, MPI_MAX, MPI_MIN, MPI_MAXLOC, MPI_MINLOC,
				 MPI_LAND, MPI_LOR, MPI_LXOR, MPI_BAND, MPI_BOR, MPI_BXOR, MPI_OP_NULL};

/* --- Access to the memory of the window --------------------------------------------------------------------------- */

static size_t block_bytes(const struct command *command)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < command->blocks; i++)
		bytes += osc_blocks(command)[i].iov_len;
	return bytes;
}

static void read_blocks(const struct command *command, unsigned char *to)
{
	const struct iovec *blocks = osc_blocks(command);

	for (uint32_t i = 0; i < command->blocks; to += blocks[i++].iov_len)
		memcpy(to, blocks[i].iov_base, blocks[i].iov_len);
}

static void write_blocks(const struct command *command, const unsigned char *from)
{
	const struct iovec *blocks = osc_blocks(command);

	for (uint32_t i = 0; i < command->blocks; from += blocks[i++].iov_len)
		memcpy(blocks[i].iov_base, from, blocks[i].iov_len);
}

/*
 * Combines packed operands with packed values. Elements such as MPI_DOUBLE_INT have gaps, and are unpacked first. Does
 * not use MPI_Reduce_local, because commands can still arrive during MPI_Finalize.
 */
static void reduce(MPI_Op operation, void *operands, void *values, size_t bytes, ompi_datatype_t *element)
{
	size_t count = bytes / element->super.size, extent = (size_t)(element->super.ub - element->super.lb);
	unsigned char *unpacked;

	if (extent == element->super.size) {
		mca_coll_base_reduce_local(operands, values, (int)count, element, operation, NULL);
		return;
	}
	unpacked = osc_allocate(2 * count * extent);
	osc_unpack(operands, bytes, unpacked, count, element);
	osc_unpack(values, bytes, unpacked + count * extent, count, element);
	mca_coll_base_reduce_local(unpacked, unpacked + count * extent, (int)count, element, operation, NULL);
	osc_pack(values, bytes, unpacked + count * extent, count, element);
	free(unpacked);
}

static void apply_operation(const struct command *command)
{
	static _Alignas(OSC_ALIGNMENT) unsigned char values[OSC_DATA_BYTES];
	MPI_Op operation = osc_operations[command->operation];

	if (operation == MPI_REPLACE) {
		write_blocks(command, osc_data(command));
	} else if (operation != MPI_NO_OP) {
		read_blocks(command, values);
		reduce(operation, osc_data(command), values, command->data_bytes,
		       (ompi_datatype_t *)ompi_datatype_basicDatatypes[command->element]);
		write_blocks(command, values);
	}
}

static void compare_and_swap(const struct command *command)
{
	const struct iovec *value = osc_blocks(command);

	if (memcmp(value->iov_base, osc_data(command) + value->iov_len, value->iov_len) == 0)
		write_blocks(command, osc_data(command));
}

/* --- The lock of the window --------------------------------------------------------------------------------------- */

/*
 * Grants the lock to each waiting peer that can have it now. A shared request overtakes a waiting exclusive request,
 * because a holder of the shared lock may be waiting for that peer.
 */
static void grant_lock(struct window *window)
{
	for (struct peer **link = &window->first_waiter; *link != NULL;) {
		struct peer *peer = *link;

		if (window->lock_holders > 0 && (window->is_lock_exclusive || peer->wants_exclusive)) {
			link = &peer->next_waiter;
			continue;
		}
		*link = peer->next_waiter;
		window->lock_holders++;
		window->is_lock_exclusive = peer->wants_exclusive;
		osc_reply(peer, COMMAND_GRANT, 0);
	}
}

static void add_waiter(struct peer *peer, bool wants_exclusive)
{
	struct peer **link = &peer->window->first_waiter;

	while (*link != NULL)
		link = &(*link)->next_waiter;
	*link = peer;
	peer->next_waiter = NULL;
	peer->wants_exclusive = wants_exclusive;
}

void osc_execute(struct peer *origin, const struct command *command)
{
	struct window *window = origin->window;

	if (command->wants_answer)
		read_blocks(command, osc_data(osc_reply(origin, COMMAND_ANSWER, block_bytes(command))));
	switch ((enum command_kind)command->kind) {
	case COMMAND_ACCESS:
		apply_operation(command);
		break;
	case COMMAND_COMPARE_AND_SWAP:
		compare_and_swap(command);
		break;
	case COMMAND_LOCK_SHARED:
	case COMMAND_LOCK_EXCLUSIVE:
		add_waiter(origin, command->kind == COMMAND_LOCK_EXCLUSIVE);
		grant_lock(window);
		break;
	case COMMAND_UNLOCK:
		window->lock_holders--;
		grant_lock(window);
		break;
	case COMMAND_GRANT:
		origin->lock = LOCK_GRANTED;
		break;
	case COMMAND_POST:
		origin->posts++;
		break;
	case COMMAND_COMPLETE:
		window->missing_completes--;
		break;
	case COMMAND_CONFIRM:
	case COMMAND_ANSWER:
		break;
	}
}
