/* A set of the parts of a job, for example those that can write a file. It names its member only if it has one. */
#ifndef FULCRUM_PART_SET_H
#define FULCRUM_PART_SET_H

#include <stdbool.h>

/* Part.java has the same limit. */
enum { MAX_PARTS = 256 };

struct part_set {
	enum { NO_PART, ONE_PART, SEVERAL_PARTS } count;
	int position; /* for ONE_PART; the guard's own part is 0 */
};

static inline bool part_set_is_only(struct part_set set, int position)
{
	return set.count == ONE_PART && set.position == position;
}

static inline bool part_set_has_further_part(struct part_set set)
{
	return set.count != NO_PART && !part_set_is_only(set, 0);
}

static inline void part_set_add(struct part_set *set, int position)
{
	set->count = set->count == NO_PART || part_set_is_only(*set, position) ? ONE_PART : SEVERAL_PARTS;
	set->position = position;
}

#endif
