/*
 * The directories that the job has created before its crash, and that the rollback has left because others have files
 * there. The job repeats its mkdir(2), which must succeed again. Used by one thread.
 */
#ifndef FULCRUM_LEFT_DIRECTORIES_H
#define FULCRUM_LEFT_DIRECTORIES_H

#include <stdbool.h>

/* Adds the directories from the notes that belong to a log, if there are any. RollbackNotes.java has the format. */
void left_directories_read(const char *directory, const char *number);

/* Returns true, once, for such a directory. */
bool left_directory_take(const char *path);

#endif
