/* Lets the guard's threads follow the keeper. Thread-safe. */
#ifndef FULCRUM_KEEPER_WATCH_H
#define FULCRUM_KEEPER_WATCH_H

#include <stdbool.h>
#include <sys/types.h>

/* Precedes all other calls. `end` ends the guard after its keeper. */
void keeper_watch_start(pid_t keeper, void (*end)(void));

/* Returns false if the keeper has ended, or is ending. */
bool keeper_is_alive(void);

/* Ends the guard if the keeper has ended. */
void exit_with_keeper(void);

#endif
