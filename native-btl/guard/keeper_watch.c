#define _GNU_SOURCE
#include "keeper_watch.h"

#include <poll.h>

#include "guard_state.h"
#include "processes.h"

static pid_t keeper;
static void (*end_guard)(void);

void keeper_watch_start(pid_t keeper_pid, void (*end)(void))
{
	keeper = keeper_pid;
	end_guard = end;
}

bool keeper_is_alive(void)
{
	return process_has_memory(keeper);
}

void exit_with_keeper(void)
{
	if (poll(&(struct pollfd){GUARD_KEEPER, POLLIN, 0}, 1, 0) > 0)
		end_guard();
}
