/*
 * Lets a waiting rank sleep. Open MPI polls for messages without a pause. If a rank has done nothing else for many
 * polls, it sleeps between two polls. The processor is then free for ranks that compute and for the network code of the
 * kernel. An arriving message wakes the rank.
 */
#include "btl_dicom.h"

/* Number of polls without a message before the first sleep. */
#define MIN_IDLE_CALLS 2048

/* Max CPU time per poll in nanoseconds, besides its sched_yield(2). A rank that needs more time is computing. */
#define MAX_NANOS_PER_CALL 1500

/* Quick polls make up for this much excess, such as an interrupt, or a call that a migrated rank's host answers. */
#define MAX_CREDIT_NANOS 200000

/* Max duration of a sleep in milliseconds. Other parts of Open MPI also poll, and must not wait longer. */
#define SLEEP_MILLIS 1

static unsigned int idle_calls;
static int64_t credit_nanos;

void btl_dicom_was_busy(void)
{
	idle_calls = 0;
}

bool btl_dicom_may_sleep(int64_t series_nanos)
{
	idle_calls += BTL_DICOM_POLLS_PER_SERIES;
	credit_nanos += BTL_DICOM_POLLS_PER_SERIES * MAX_NANOS_PER_CALL - series_nanos;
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
