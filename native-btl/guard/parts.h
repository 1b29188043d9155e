/*
 * The messages between the guards of a multi-node job (docs/engineers/protected-parts.md). Each further guard has two TCP
 * connections to the first guard, and begins both with a hello.
 */
#ifndef FULCRUM_PARTS_H
#define FULCRUM_PARTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "changes.h"
#include "guard_state.h"
#include "part_set.h"

/* PartNetworks.java has the same port. */
enum { GUARD_PORT = 490, PARTS_VERSION = 1, BOOT_ID_BYTES = 40 };

/* A waiting guard checks its keeper at this interval. */
enum { PARTS_POLL_MILLIS = 100 };

/* Timeout for a guard that need not answer, because no other node can restart the job. */
enum { PARTS_TIMEOUT_MILLIS = 10000 };

/* The answer is ROLL_PRESENT. */
struct hello {
	int32_t version, position;
	enum { CHANNEL_LEASE, CHANNEL_CHANGES } channel;
	bool has_lost_changes; /* a guard or a connection has failed */
	char first_move[GUARD_MOVE_BYTES], boot_id[BOOT_ID_BYTES];
};

/* The messages on CHANNEL_LEASE have one byte. The first guard sends all but ROLL_PRESENT. */
enum roll {
	ROLL_CALL = 'c',
	ROLL_SYNC = 's',    /* like ROLL_CALL, but the guard first syncs the files of its part */
	ROLL_PRESENT = 'p', /* the part has a deadline */
	ROLL_RENEWED = 'r', /* a renewal has begun after the last ROLL_PRESENT, and has succeeded */
	ROLL_WITHDRAWN = 'w' /* the further guard closes both connections */
};

/* A message of a further guard on CHANNEL_CHANGES. Its data follows. The first guard sends one answer. */
struct request {
	enum {
		REQUEST_CHANGE,	      /* the data is one target, or two */
		REQUEST_NAME_TAKEN,   /* somebody else has created the target of the last request meanwhile */
		REQUEST_OTHER_WRITER, /* the part's own calls do not explain a change of the target */
		REQUEST_REPORT,	      /* the data is the sorted inode numbers of the files that the part can still write */
		REQUEST_WITHDRAWAL    /* the data is the cause */
	} kind;
	struct change change;	  /* for another writer, its flags have USE_WRITE if the part has written the target, too */
	bool is_paused, is_local; /* the job is frozen; the targets are on a disk of the sender's node */
	uint64_t number;	  /* counts the changes; in a report, the calls of all earlier changes have returned */
	uint64_t data_bytes;
};

struct answer {
	bool sees_other_file; /* the first guard has recorded nothing */
	int64_t covered_from; /* see changes_covered_from */
};

/* Makes a connection send at once, and sets the timeout of its sends and receives. 0 means no timeout. */
void parts_configure(int connection, int timeout_millis);

bool parts_send(int connection, const void *data, size_t bytes);
bool parts_receive(int connection, void *data, size_t bytes);

/* Returns the id of this boot of the machine. */
void parts_read_boot_id(char id[BOOT_ID_BYTES]);

#endif
