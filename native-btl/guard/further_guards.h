/* The first guard's connections to the guards of the further parts. Without such parts, all calls succeed at once. */
#ifndef FULCRUM_FURTHER_GUARDS_H
#define FULCRUM_FURTHER_GUARDS_H

#include <stdbool.h>

#include "parts.h"

/* Accepts the guards that name this move, on GUARD_PARTS. */
void further_guards_start(int part_count, const char *move);

/* Returns the number of further parts whose guards are not connected. */
int further_guards_missing(void);

/* Returns whether the guard of any further part is connected. */
bool further_guards_exist(void);

/*
 * Sends ROLL_CALL or ROLL_SYNC to all guards, and waits for their answers. With `is_required`, waits until the keeper's
 * deadline ends this guard; otherwise, returns false after PARTS_TIMEOUT_MILLIS. Only one thread may call this at a time.
 */
bool further_guards_call(enum roll call, bool is_required);

/* Follows a roll call and a renewal. */
void further_guards_renew(void);

/* Takes the deadlines of all parts away, and ends the connections. The lease must be withdrawn. */
void further_guards_release(void);

#endif
