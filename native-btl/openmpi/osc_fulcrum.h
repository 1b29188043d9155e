/*
 * Common declarations for the files of the OSC component `fulcrum`. An OSC is a component of Open MPI that implements
 * one-sided communication (windows). This one is safe for MPI_THREAD_MULTIPLE and uses no shared memory
 * (docs/decisions/0019).
 *
 * The origin of an operation sends commands to the target, as ordinary MPI messages. The target executes the commands
 * of each origin in their order. So an answer confirms all earlier commands too.
 *
 * One mutex protects all windows of a process. A thread never waits while it has the mutex. The caller of each function
 * below must have the mutex, unless the function's comment states otherwise.
 */
#ifndef FULCRUM_OSC_FULCRUM_H
#define FULCRUM_OSC_FULCRUM_H

#include "ompi_config.h"

#include <pthread.h>
#include <sys/uio.h>

#include "ompi/communicator/communicator.h"
#include "ompi/datatype/ompi_datatype.h"
#include "ompi/mca/osc/osc.h"
#include "ompi/request/request.h"
#include "ompi/win/win.h"

/* Max length of a batch, a message with commands. The BTLs dicom and tcp send this length without a handshake. */
#define OSC_BATCH_BYTES (63u << 10)

/* Max length of the data of one command, and max number of its blocks. Together they fit into a batch. */
#define OSC_DATA_BYTES (58u << 10)
#define OSC_MAX_BLOCKS 256u

/* Alignment of commands and their data, in bytes. It is sufficient for all predefined datatypes. */
#define OSC_ALIGNMENT 16

enum command_kind {
	COMMAND_ACCESS,		  /* applies an operation to blocks of the window: MPI_REPLACE puts, MPI_NO_OP gets */
	COMMAND_COMPARE_AND_SWAP, /* the data is the new value, followed by the expected value */
	COMMAND_CONFIRM,	  /* only requests an answer */
	COMMAND_ANSWER,		  /* the data is the content of the blocks before the command that is answered */
	COMMAND_LOCK_SHARED,
	COMMAND_LOCK_EXCLUSIVE,
	COMMAND_GRANT,
	COMMAND_UNLOCK,
	COMMAND_POST,
	COMMAND_COMPLETE,
};

/* Header of a command. It is followed by the blocks (struct iovec, with addresses in the target), then by the data. */
struct command {
	uint8_t kind;
	bool wants_answer;
	uint16_t operation; /* index in osc_operations */
	uint32_t element;   /* id of the predefined datatype to which the operation is applied */
	uint32_t blocks;
	uint32_t data_bytes;
};

_Static_assert(sizeof(struct command) % OSC_ALIGNMENT == 0 && sizeof(struct iovec) % OSC_ALIGNMENT == 0,
	       "the data of a command is aligned");
_Static_assert(sizeof(struct command) + OSC_MAX_BLOCKS * sizeof(struct iovec) + OSC_DATA_BYTES <= OSC_BATCH_BYTES,
	       "each command fits into a batch");

static inline struct iovec *osc_blocks(const struct command *command)
{
	return (struct iovec *)(command + 1);
}

static inline unsigned char *osc_data(const struct command *command)
{
	return (unsigned char *)(osc_blocks(command) + command->blocks);
}

/* The memory that a rank exposes in a window. */
struct exposed_memory {
	uint64_t base;
	uint64_t bytes;
	int64_t unit; /* bytes per unit of displacement; 0 if the rank could not allocate the memory */
};

enum lock_state { LOCK_NONE, LOCK_REQUESTED, LOCK_GRANTED, LOCK_UNCHECKED /* MPI_MODE_NOCHECK */ };

/* A rank of a window. This rank is also its own peer. */
struct peer {
	struct window *window;
	int rank;
	struct exposed_memory memory;

	struct batch *open;			/* batch to which commands are added, or NULL */
	struct batch *first_sent, *last_sent;	/* batches that Open MPI is sending */
	bool is_sending;			/* true if this peer is in the list of peers with batches */
	struct peer *next_sending;
	struct answer *first_answer, *last_answer; /* answers that this rank waits for */

	/* Positions. They count the bytes of all commands to this peer, and of the answers to these commands. */
	uint64_t issued;    /* behind the last command */
	uint64_t asked;	    /* behind the last command that wants an answer */
	uint64_t fetched;   /* behind the last command whose answer has data */
	uint64_t confirmed; /* behind the last command that was answered */

	/* This peer as a target. */
	enum lock_state lock;
	unsigned int posts; /* calls of MPI_Win_post by the peer that no MPI_Win_start has matched yet */
	bool is_started;    /* true between MPI_Win_start and MPI_Win_complete */

	/* This peer as an origin. */
	bool wants_exclusive;
	struct peer *next_waiter;
};

struct window {
	ompi_osc_base_module_t super;
	struct window *next;
	ompi_communicator_t *communicator; /* a duplicate that only this window uses */
	int ranks;
	struct peer *peers;
	bool is_dynamic;
	void *allocated; /* memory of MPI_Win_allocate */
	struct batch *incoming;

	/* This rank as an origin. */
	bool is_fenced, is_started, is_all_locked;

	/* This rank as a target. */
	bool is_posted;
	int missing_completes;
	int lock_holders;
	bool is_lock_exclusive;
	struct peer *first_waiter; /* peers that wait for the lock, oldest first */
};

static inline struct window *osc_window(ompi_win_t *win)
{
	return (struct window *)win->w_osc_module;
}

/* Returns NULL if the window has no such rank. Does not need the mutex. */
static inline struct peer *osc_peer(ompi_win_t *win, int rank)
{
	return rank >= 0 && rank < osc_window(win)->ranks ? &osc_window(win)->peers[rank] : NULL;
}

/* --- osc_fulcrum_channel.c: sends and receives commands ----------------------------------------------------------- */

extern pthread_mutex_t osc_mutex;

/* Allocates memory, or ends the job with a message. Does not need the mutex. */
void *osc_allocate(size_t bytes);

/* Starts to receive the commands of a window. */
void osc_open_channel(struct window *window);

/* Waits until all batches of a window are sent, and stops receiving. No command may be on its way to this rank. */
void osc_close_channel(struct window *window);

/* Frees the memory that is stored for later batches. */
void osc_free_spare_batches(void);

/*
 * Adds a command for a peer, and returns its copy in the batch. The caller must write the blocks and the data there,
 * before it calls another function of the channel.
 */
struct command *osc_issue(struct peer *peer, struct command header);

/*
 * Adds a command like osc_issue, and requests an answer of `bytes` bytes. The answer's data is copied to `destination`.
 * If `result` is not NULL, it is then passed to osc_finish_result.
 */
struct result;
struct command *osc_ask(struct peer *peer, struct command header, void *destination, size_t bytes,
			struct result *result);

/* Adds a reply to a command of the peer, like osc_issue. Replies are not confirmed. */
struct command *osc_reply(struct peer *peer, enum command_kind kind, size_t data_bytes);

/* Requests the confirmation of all commands so far, unless it was already requested. */
void osc_request_confirmation(struct peer *peer);

/* Waits until the peer has confirmed the commands up to a position. Releases the mutex meanwhile. */
void osc_await_confirmation(struct peer *peer, uint64_t position);

/* Waits while too many commands are unconfirmed. Releases the mutex meanwhile. */
void osc_limit_backlog(struct peer *peer);

/* Executes the commands that have arrived, and sends batches. Does not wait. Returns the number of received batches. */
int osc_advance(void);

/* Lets Open MPI and other threads work once, without the mutex. All loops that wait call this function. */
void osc_poll(void);

/* Open MPI calls this function whenever a thread waits or polls. The caller does not need the mutex. */
int osc_progress(void);

/* --- osc_fulcrum_target.c: executes commands ---------------------------------------------------------------------- */

/* The operations that MPI allows in windows. The list ends with MPI_OP_NULL. */
extern const MPI_Op osc_operations[];

/* Executes a command of any kind except COMMAND_ANSWER. */
void osc_execute(struct peer *origin, const struct command *command);

/* --- osc_fulcrum_access.c: put, get and atomic operations --------------------------------------------------------- */

/* Stores the data of a get in the caller's layout, completes its request, and frees the result. */
void osc_finish_result(struct result *result);

/* Copy between `count` items of a datatype and at most `bytes` bytes without gaps. They do not need the mutex. */
void osc_pack(void *packed, size_t bytes, const void *items, size_t count, ompi_datatype_t *type);
void osc_unpack(const void *packed, size_t bytes, void *items, size_t count, ompi_datatype_t *type);

/* Sets the functions of this file in a module. Does not need the mutex. */
void osc_set_access_functions(ompi_osc_base_module_t *module);

/* --- osc_fulcrum_sync.c: fences, locks, and post, start, complete and wait ---------------------------------------- */

/* Completes the commands of all ranks. Collective. The caller must not have the mutex. */
int osc_complete_collectively(struct window *window);

/* Sets the functions of this file in a module. Does not need the mutex. */
void osc_set_sync_functions(ompi_osc_base_module_t *module);

#endif
