/*
 * inner-slurm.so: lets Slurm's programs work as an ordinary user, inside an allocation (docs/engineers/parts.md).
 * Only the daemons and the clients of an inner Slurm preload this library. The job's tasks do not.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <sched.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* The next definition of a function, which is usually that of the C library. */
#define NEXT(name) (__extension__(__typeof__(&name)) dlsym(RTLD_NEXT, #name))

enum { MAX_CPUS = 8192 };

/* The directory with the inner slurm.conf. */
static char directory[sizeof(((struct sockaddr_un *)NULL)->sun_path)];

static bool is_daemon(void)
{
	return fnmatch("slurm*", program_invocation_short_name, 0) == 0;
}

static __attribute__((constructor)) void start(void)
{
	const char *settings = getenv("SLURM_CONF") ?: "", *others = strchr(getenv("LD_PRELOAD") ?: "", ':');

	snprintf(directory, sizeof(directory), "%.*s", (int)((strrchr(settings, '/') ?: settings) - settings), settings);
	/* srun passes its variables on to the tasks. This library is the first one in the list. */
	if (!is_daemon())
		others == NULL ? unsetenv("LD_PRELOAD") : setenv("LD_PRELOAD", others + 1, true);
	/* The PMIx server in slurmstepd must report the real hardware to the tasks. */
	if (fnmatch("slurmstepd*", program_invocation_short_name, 0) == 0)
		unsetenv("HWLOC_SYNTHETIC");
}

/* slurmd sets the user's groups before it opens a file of sbcast. The inner slurmd has these groups already. */
int setgroups(size_t count, const gid_t *groups)
{
	return NEXT(setgroups)(count, groups) == 0 || errno == EPERM ? 0 : -1;
}

/*
 * The inner Slurm numbers the CPUs of the allocation from 0. Its CPU n is the n-th CPU that the caller may use now, so
 * the numbers stay valid after a migration. hwloc uses the real numbers.
 */
int sched_setaffinity(pid_t task, size_t size_bytes, const cpu_set_t *wanted)
{
	cpu_set_t allowed[MAX_CPUS / CPU_SETSIZE], real[MAX_CPUS / CPU_SETSIZE] = {0};
	size_t cpus[MAX_CPUS], count = 0;
	Dl_info caller;

	if ((dladdr(__builtin_return_address(0), &caller) != 0 && strstr(caller.dli_fname, "hwloc") != NULL) ||
	    sched_getaffinity(getpid(), sizeof(allowed), allowed) != 0)
		return NEXT(sched_setaffinity)(task, size_bytes, wanted);
	for (size_t cpu = 0; cpu < MAX_CPUS; cpu++)
		if (CPU_ISSET_S(cpu, sizeof(allowed), allowed))
			cpus[count++] = cpu;
	for (size_t cpu = 0; cpu < 8 * size_bytes && count > 0; cpu++)
		if (CPU_ISSET_S(cpu, size_bytes, wanted))
			CPU_SET_S(cpus[cpu % count], sizeof(real), real);
	return NEXT(sched_setaffinity)(task, sizeof(real), real);
}

/* auth/slurm has its sockets at fixed paths below /run, where those of the site are. The next functions move them. */
int open(const char *path, int flags, ...)
{
	bool has_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
	va_list rest;
	mode_t mode;

	va_start(rest, flags);
	mode = has_mode ? va_arg(rest, mode_t) : 0;
	va_end(rest);
	return NEXT(open)(strcmp(path, "/run") == 0 && is_daemon() ? directory : path, flags, mode);
}

static bool is_moved(const struct sockaddr *address, struct sockaddr_un *moved)
{
	const char *path = ((const struct sockaddr_un *)address)->sun_path;

	*moved = (struct sockaddr_un){.sun_family = AF_UNIX};
	return address->sa_family == AF_UNIX && fnmatch("/run/slurm*/sack.socket", path, FNM_PATHNAME) == 0 &&
	       snprintf(moved->sun_path, sizeof(moved->sun_path), "%s%s", directory, path + strlen("/run")) > 0;
}

int bind(int socket, __CONST_SOCKADDR_ARG address, socklen_t size_bytes)
{
	struct sockaddr_un moved;

	return is_moved(address.__sockaddr__, &moved) ? NEXT(bind)(socket, (struct sockaddr *)&moved, sizeof(moved))
						      : NEXT(bind)(socket, address, size_bytes);
}

int connect(int socket, __CONST_SOCKADDR_ARG address, socklen_t size_bytes)
{
	struct sockaddr_un moved;

	return is_moved(address.__sockaddr__, &moved) ? NEXT(connect)(socket, (struct sockaddr *)&moved, sizeof(moved))
						      : NEXT(connect)(socket, address, size_bytes);
}
