/* The calls that wait for the guard. */
#ifndef FULCRUM_FILTER_H
#define FULCRUM_FILTER_H

#include <stdbool.h>

/* Older headers lack this number. */
enum { NR_FCHMODAT2 = 452 };

/* Returns whether a call waits for the guard, at least with some arguments. */
bool filter_may_hold(long number);

#endif
