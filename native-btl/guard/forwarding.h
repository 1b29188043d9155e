/* The changes of a further part. They go to the first guard. This guard only watches the files that its part can write. */
#ifndef FULCRUM_FORWARDING_H
#define FULCRUM_FORWARDING_H

#include "changes.h"

extern const struct change_handler forwarding;

/* Reports the results of all calls of the frozen part, before the first guard ends its log. */
void forwarding_settle(void);

#endif
