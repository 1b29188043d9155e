/*
 * The counters of an MPI rank (postal/README.md, "Counters of a rank"). They are in the rank's own mailbox, so they
 * migrate with the rank. Only the rank writes them. Its node's runtime reads them once per second.
 */
#ifndef FULCRUM_DICOM_PROFILE_H
#define FULCRUM_DICOM_PROFILE_H

#include <stdatomic.h>
#include <stdint.h>

#include "dicom.h"

struct dicom_profile {
	struct dicom_address job; /* address of rank 0 */
	uint32_t rank;
	_Atomic uint32_t size;		/* number of ranks; 0 until job and rank are set */
	_Atomic uint64_t polling_nanos; /* CPU time of polls that have found nothing */
	_Atomic uint64_t waiting_nanos; /* elapsed time of such polls */
	_Atomic uint64_t sending_nanos; /* elapsed time in which data of this rank waited to leave */
	_Atomic uint32_t peers;		/* number of entries of struct dicom_traffic that are in use */
	uint32_t unused;
};

_Static_assert(sizeof(struct dicom_profile) == 120, "as documented");

/* What a rank has sent to one other rank. */
struct dicom_traffic {
	uint32_t rank;
	uint32_t unused;
	_Atomic uint64_t messages;
	_Atomic uint64_t bytes;
};

/* Adds to a counter that only one thread at a time writes. This needs no locked instruction. */
static inline void dicom_count(_Atomic uint64_t *counter, uint64_t amount)
{
	atomic_store_explicit(counter, atomic_load_explicit(counter, memory_order_relaxed) + amount,
			      memory_order_relaxed);
}

#endif
