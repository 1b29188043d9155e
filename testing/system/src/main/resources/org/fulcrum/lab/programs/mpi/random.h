/*
 * Numbers that look random but are computed from a key. All ranks that know the key can compute the same numbers, in
 * any order.
 */
#ifndef RANDOM_H
#define RANDOM_H

#include <stdint.h>

/* 2^64 divided by the golden ratio. Its multiples are spread over all words (Knuth, TAOCP 6.4). */
#define GOLDEN 0x9e3779b97f4a7c15ULL

/* Returns a word whose bits each depend on all bits of the argument. This is the last step of splitmix64 by Vigna. */
static inline uint64_t mixed(uint64_t word)
{
	word = (word ^ (word >> 30)) * 0xbf58476d1ce4e5b9ULL;
	word = (word ^ (word >> 27)) * 0x94d049bb133111ebULL;
	return word ^ (word >> 31);
}

/* Derives a new key from a key and a number. */
static inline uint64_t key_of(uint64_t key, uint64_t number)
{
	return mixed(key + (number + 1) * GOLDEN);
}

/* Returns the next number of a sequence. */
static inline uint64_t next_random(uint64_t *state)
{
	return mixed(*state += GOLDEN);
}

#endif
