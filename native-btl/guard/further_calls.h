/* The first guard's work for the calls of the further parts. */
#ifndef FULCRUM_FURTHER_CALLS_H
#define FULCRUM_FURTHER_CALLS_H

#include "parts.h"

/* Answers the requests of one guard until its connection ends. Takes `changes_lock` for each request. */
void further_calls_serve(int connection, const struct hello *hello);

#endif
