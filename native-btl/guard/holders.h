/* Finds the descriptors and mappings through which the job can write without a call that waits. Used by one thread. */
#ifndef FULCRUM_HOLDERS_H
#define FULCRUM_HOLDERS_H

#include <stdbool.h>
#include <sys/types.h>

/* A descriptor that is open for writing. */
struct holder {
	pid_t pid;
	int fd, flags;
	off_t offset;
};

/* The open file descriptions of one file. Each write(2) moves the offset of one of them. */
struct holders {
	int descriptions, processes;
	bool is_incomplete, has_overwriter; /* an overwriter lacks O_APPEND */
	unsigned long long offset_sum;
	off_t max_offset;
	struct holder *firsts; /* one descriptor per description, in the order of kcmp(2) */
	pid_t *pids;
};

/* A shared mapping of a file that was open for writing. */
struct mapping {
	pid_t pid;
	ino_t inode;
	off_t offset;
	bool is_writable;
	const char *path;
};

struct file;

/* Must precede all other calls. */
void holders_start(pid_t keeper);

/* Visits the job's descriptors of the known files. Returns false if a process is hidden, or the job is being killed. */
bool holders_scan(void (*visit)(struct file *file, const struct holder *holder));

void holders_add(struct holders *holders, const struct holder *holder);

/* Accepts NULL. */
void holders_free(struct holders *holders);

void holders_scan_mappings(pid_t pid, void (*visit)(const struct mapping *mapping));

/* Like holders_scan_mappings, for all processes of the job. */
void holders_scan_all_mappings(void (*visit)(const struct mapping *mapping));

/* Returns whether the job may have a descriptor or a mapping of a file. */
bool holders_exist(const struct file *file);

#endif
