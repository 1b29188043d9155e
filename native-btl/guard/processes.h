/* Reads the processes of a job in /proc. All functions are thread-safe. */
#ifndef FULCRUM_PROCESSES_H
#define FULCRUM_PROCESSES_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

/* Makes CAP_SYS_PTRACE effective for the calling thread, or ends that. */
void process_use_rights(bool uses);

/* Opens a file of a process for reading. Returns NULL on failure. */
FILE *process_open_text(pid_t pid, const char *file);

/* Visits each number in a directory of a process, such as "task" or "fd". Returns false if it may not be read. */
bool process_for_each(pid_t pid, const char *directory, void (*visit)(pid_t pid, int number));

/* Visits all descendants of a process, parents first. */
void process_for_descendants(pid_t pid, void (*visit)(pid_t pid));

/* Returns the number behind a key in a file of a process, or -1. */
long long process_number(pid_t pid, const char *file, const char *key, int base);

/* Returns the number behind a key in the fdinfo of a descriptor, or -1. */
long long descriptor_number(pid_t pid, int fd, const char *key, int base);

/* Reads the start of a file of a process, and adds a zero byte. */
bool process_read(pid_t pid, const char *file, char *text, size_t size_bytes);

/* Returns a field of a thread's file "stat", numbered as in proc(5) and at least 4; or -1. */
long long thread_stat_field(pid_t tid, int field);

/* Returns the id of a thread in its own PID namespace, or -1. */
pid_t thread_inner_id(pid_t tid);

/* Returns whether a process is a keeper, or the setuid starter of Apptainer. Both hide their files, and change none of the job. */
bool process_is_helper(pid_t pid);

/* Returns whether a thread belongs to the FUSE server of a container. It must never wait for the guard. */
bool process_serves_image(pid_t tid);

/* Returns whether a process is missing in /proc for its user. With hidepid, that does not mean that it has ended. */
bool process_is_invisible(pid_t pid);

/* Returns false for a process that has ended, or is ending. */
bool process_has_memory(pid_t pid);

#endif
