/*
 * Lets a waiting rank sleep. Open MPI polls for messages without a pause. If a rank has done nothing else for many
 * polls, it sleeps between two polls. The processor is then free for ranks that compute and for the network code of the
 * kernel. An arriving message wakes the rank.
 */
#include "btl_dicom.h"

#include <sched.h>
#include <time.h>

#include "opal/runtime/opal_progress.h"

/* Number of polls without a message before the first sleep. */
#define MIN_IDLE_CALLS 2048

/*
 * Number of polls between two sleeps. After these polls, the CPU time shows whether the rank did other work between
 * them.
 */
#define CALLS_PER_SLEEP 64

/* Max CPU time per poll in nanoseconds, besides its sched_yield(2). A rank that needs more time is computing. */
#define MAX_NANOS_PER_CALL 1500

/* Quick polls make up for this much excess, such as an interrupt, or a call that a migrated rank's host answers. */
#define MAX_CREDIT_NANOS 200000

#define YIELDS_PER_SAMPLE 8
#define YIELD_SAMPLES 3

/* Max duration of a sleep in milliseconds. Other parts of Open MPI also poll, and must not wait longer. */
#define SLEEP_MILLIS 1

static unsigned int idle_calls;
static int64_t nanos_before, credit_nanos, yield_nanos = -1;

/* Returns the CPU time of this thread. Elapsed time would include the time when other processes use the processor. */
static int64_t own_nanos(void)
{
	struct timespec t;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return t.tv_sec * 1000000000 + t.tv_nsec;
}

/* Open MPI may yield after each idle poll. With the kernel's mitigations for older CPUs, that costs more than the poll. */
static int64_t measure_yield(void)
{
	int64_t min = INT64_MAX;

	for (int sample = 0; sample < YIELD_SAMPLES; sample++) {
		int64_t nanos = own_nanos();

		for (int i = 0; i < YIELDS_PER_SAMPLE; i++)
			sched_yield();
		nanos = (own_nanos() - nanos) / YIELDS_PER_SAMPLE;
		min = nanos < min ? nanos : min;
	}
	return min;
}

void btl_dicom_was_busy(void)
{
	idle_calls = 0;
}

bool btl_dicom_may_sleep(void)
{
	int64_t now;

	if (++idle_calls % CALLS_PER_SLEEP != 0)
		return false;
	if (yield_nanos < 0)
		yield_nanos = opal_progress_yield_when_idle ? measure_yield() : 0;
	now = own_nanos();
	credit_nanos += CALLS_PER_SLEEP * (MAX_NANOS_PER_CALL + yield_nanos) - (now - nanos_before);
	nanos_before = now;
	if (credit_nanos > MAX_CREDIT_NANOS)
		credit_nanos = MAX_CREDIT_NANOS;
	if (credit_nanos < 0)
		credit_nanos = idle_calls = 0;
	return idle_calls >= MIN_IDLE_CALLS;
}

void btl_dicom_sleep(void)
{
	dicom_doze(btl_dicom.dicom, SLEEP_MILLIS);
}
