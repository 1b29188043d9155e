/* The first guard's work for the calls of the further parts. */
#ifndef FULCRUM_FURTHER_CALLS_H
#define FULCRUM_FURTHER_CALLS_H

#include "part_set.h"
#include "parts.h"

/* Answers the requests of one guard until its connection ends. Takes `changes_lock` for each request. */
void further_calls_serve(int connection, const struct hello *hello);

/* Returns the further parts that have last reported that they can write a file. The caller must hold `changes_lock`. */
struct part_set further_parts_holding(ino_t inode);

#endif
