/* The first guard's work for the calls of the further parts. */
#ifndef FULCRUM_FURTHER_CALLS_H
#define FULCRUM_FURTHER_CALLS_H

#include "parts.h"

/* Answers the requests of one guard until its connection ends. Takes `changes_lock` for each request. */
void further_calls_serve(int connection, const struct hello *hello);

/* Returns whether a further part has last reported that it can write a file. The caller must hold `changes_lock`. */
bool further_parts_hold(ino_t inode);

#endif
