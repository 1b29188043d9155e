/*
 * Measures a rank for load balancing: how long it waits, and what it sends to each other rank. Open MPI polls while it
 * waits, so the CPU time of a rank does not show how much it computes.
 */
#include "btl_dicom.h"

#include <sched.h>
#include <time.h>

#include "opal/runtime/opal_progress.h"

#include "../dicom/inside.h"

/* Max CPU time in nanoseconds of a poll that counts as waiting. It includes a switch to another process. */
#define MAX_NANOS_PER_POLL 5000

/* The same limit for a poll that tries to write to a full connection. */
#define MAX_NANOS_PER_SENDING_POLL 20000

/* A longer time between two polls is a freeze, or the clock of another node. */
#define MAX_GAP_NANOS 500000000

#define YIELDS_PER_SAMPLE 8
#define YIELD_SAMPLES 3

static uint64_t idle_polls;
static int64_t cpu_before, time_before, yield_nanos = -1;
static int64_t idle_nanos; /* elapsed time between idle polls that is not counted as waiting yet */
static bool was_sending;

static int64_t nanos_of(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec * 1000000000 + t.tv_nsec;
}

void btl_dicom_publish_rank(const struct dicom_address *job, uint32_t rank, uint32_t size)
{
	btl_dicom.profile->job = *job;
	btl_dicom.profile->rank = rank;
	atomic_store_explicit(&btl_dicom.profile->size, size, memory_order_release);
}

/* Returns NULL for a rank of another job, as after MPI_Comm_spawn, and if all entries are in use. */
static struct dicom_traffic *new_traffic(const opal_proc_t *proc)
{
	uint32_t index = atomic_load_explicit(&btl_dicom.profile->peers, memory_order_relaxed);
	struct dicom_traffic *traffic;

	if (index >= DICOM_SLOTS || proc->proc_name.jobid != OPAL_PROC_MY_NAME.jobid)
		return NULL;
	traffic = &dicom_outgoing_slots(&dicom_own(btl_dicom.dicom)->mailbox)[index].traffic;
	traffic->rank = proc->proc_name.vpid;
	atomic_store_explicit(&btl_dicom.profile->peers, index + 1, memory_order_release);
	return traffic;
}

void btl_dicom_count_message(struct mca_btl_base_endpoint_t *endpoint, size_t bytes)
{
	if (endpoint->traffic == NULL)
		endpoint->traffic = new_traffic(endpoint->proc);
	if (endpoint->traffic == NULL)
		return;
	dicom_count(&endpoint->traffic->messages, 1);
	dicom_count(&endpoint->traffic->bytes, bytes);
}

/* Open MPI may yield after each idle poll. With the kernel's mitigations for older CPUs, that costs more than the poll. */
static int64_t measure_yield(void)
{
	int64_t min = INT64_MAX;

	for (int sample = 0; sample < YIELD_SAMPLES; sample++) {
		int64_t nanos = nanos_of(CLOCK_THREAD_CPUTIME_ID);

		for (int i = 0; i < YIELDS_PER_SAMPLE; i++)
			sched_yield();
		nanos = (nanos_of(CLOCK_THREAD_CPUTIME_ID) - nanos) / YIELDS_PER_SAMPLE;
		min = nanos < min ? nanos : min;
	}
	return min;
}

/* The coarse clock costs a few nanoseconds. Its ticks are random samples of the rank's state, so the sums are right. */
static void count_elapsed_time(struct dicom_profile *profile)
{
	int64_t now = nanos_of(CLOCK_MONOTONIC_COARSE), gap = now - time_before;

	time_before = now;
	if (gap <= 0 || gap > MAX_GAP_NANOS || idle_polls == 0)
		return;
	idle_nanos += gap;
	if (was_sending)
		dicom_count(&profile->sending_nanos, (uint64_t)gap);
}

static void count_waiting(struct dicom_profile *profile)
{
	if (idle_nanos > 0)
		dicom_count(&profile->waiting_nanos, (uint64_t)idle_nanos);
	idle_nanos = 0;
}

/* Returns the CPU time of a series of polls, without its yields. */
static int64_t end_series(struct dicom_profile *profile)
{
	int64_t limit = was_sending ? MAX_NANOS_PER_SENDING_POLL : MAX_NANOS_PER_POLL;
	int64_t now, used, without_yields;

	if (yield_nanos < 0)
		yield_nanos = opal_progress_yield_when_idle ? measure_yield() : 0;
	now = nanos_of(CLOCK_THREAD_CPUTIME_ID);
	used = now - cpu_before;
	cpu_before = now;
	without_yields = used - BTL_DICOM_POLLS_PER_SERIES * yield_nanos;
	if (idle_polls == BTL_DICOM_POLLS_PER_SERIES)
		return without_yields; /* this time includes the work before the first poll */
	if (used >= 0 && without_yields <= BTL_DICOM_POLLS_PER_SERIES * limit) {
		dicom_count(&profile->polling_nanos, (uint64_t)used);
		count_waiting(profile);
	}
	idle_nanos = 0;
	return without_yields;
}

bool btl_dicom_count_poll(bool found_work, bool is_sending, int64_t *series_nanos)
{
	struct dicom_profile *profile = btl_dicom.profile;

	count_elapsed_time(profile);
	was_sending = is_sending;
	if (found_work) {
		count_waiting(profile);
		idle_polls = 0;
		return false;
	}
	if (++idle_polls % BTL_DICOM_POLLS_PER_SERIES != 0)
		return false;
	*series_nanos = end_series(profile);
	return true;
}
