#define _GNU_SOURCE
#include "owner.h"

#include <err.h>
#include <grp.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sysexits.h>
#include <unistd.h>

#define LIMITS 16

enum { UID, GID, NICE, FIRST_LIMIT, FIRST_GROUP = FIRST_LIMIT + 2 * LIMITS };

static struct rlimit limits[LIMITS];

/* Reads the limits, and raises the hard limits while this process still may. */
static void prepare_limits(char **words)
{
	for (int resource = 0; resource < LIMITS; resource++) {
		struct rlimit *wanted = &limits[resource];
		struct rlimit own;

		wanted->rlim_cur = (rlim_t)atoll(*words++);
		wanted->rlim_max = (rlim_t)atoll(*words++);
		getrlimit(resource, &own);
		if (wanted->rlim_max > own.rlim_max &&
		    setrlimit(resource, &(struct rlimit){own.rlim_cur, wanted->rlim_max}))
			wanted->rlim_max = own.rlim_max;
		wanted->rlim_cur = MIN(wanted->rlim_cur, wanted->rlim_max);
	}
}

void owner_become(int count, char **words)
{
	static gid_t groups[NGROUPS_MAX];
	uid_t uid;
	gid_t gid;

	if (count < FIRST_GROUP || count > FIRST_GROUP + NGROUPS_MAX)
		errx(EX_USAGE, "the description of the job's owner has %d words", count);
	uid = (uid_t)atoll(words[UID]);
	gid = (gid_t)atoll(words[GID]);
	for (int i = FIRST_GROUP; i < count; i++)
		groups[i - FIRST_GROUP] = (gid_t)atoll(words[i]);
	prepare_limits(words + FIRST_LIMIT);
	setpriority(PRIO_PROCESS, 0, atoi(words[NICE]));
	/* A node without root starts only the jobs of its own user, and cannot change its groups. */
	if (uid != 0 && uid == geteuid())
		return;
	/* Unlike setresuid(2), these calls refuse the id -1. For root, they set the real, effective and saved id. */
	if (setgroups((size_t)(count - FIRST_GROUP), groups) != 0 || setgid(gid) != 0 || setuid(uid) != 0)
		err(EX_NOPERM, "cannot become user %u", uid);
	/* The owner must not trace this process, which still has the runtime's log and limits. */
	prctl(PR_SET_DUMPABLE, 0);
}

void owner_apply_limits(void)
{
	for (int resource = 0; resource < LIMITS; resource++)
		if (setrlimit(resource, &limits[resource]) != 0)
			err(EX_OSERR, "cannot set limit %d of the job", resource);
}
