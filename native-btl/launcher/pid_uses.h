/* Guesses whether a command deals with processes outside its job. */
#ifndef FULCRUM_PID_USES_H
#define FULCRUM_PID_USES_H

/*
 * Searches the words of a command, and the first 64 KiB of up to 16 scripts that these words or scripts name. Returns the
 * first suspicious text, such as "pgrep", or NULL.
 */
const char *pid_uses_find(char *const *words);

#endif
