#define _GNU_SOURCE
#include "calls.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/openat2.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include "changes.h"
#include "filter.h"
#include "guard_state.h"
#include "holders.h"
#include "left_directories.h"
#include "processes.h"
#include "running_calls.h"
#include "seeks.h"
#include "tracer.h"
#include "undo_log.h"
#include "writes.h"

enum { PAGE_BYTES = 4096, MAX_VECTORS = 1024, VALUE_BYTES = 128 };

/* The second value is IORING_SETUP_NO_SQARRAY of Linux 6.6. */
enum { LIBUV_RING_ENTRIES = 256, RING_WITHOUT_ARRAY = 1 << 16 };

static const struct seccomp_notif *call;
static struct seccomp_notif_resp *answer;
static struct target first, second;

/* Reads up to the first page that the caller lacks. Returns the number of bytes. Most callers need no capability. */
static size_t read_unchecked(uint64_t address, void *to, size_t bytes, int *error)
{
	size_t near = PAGE_BYTES - address % PAGE_BYTES < bytes ? PAGE_BYTES - address % PAGE_BYTES : bytes;
	struct iovec local = {to, bytes}, parts[] = {{(void *)address, near}, {(void *)(address + near), bytes - near}};
	ssize_t got = process_vm_readv((pid_t)call->pid, &local, 1, parts, 2, 0);

	*error = got < 0 ? errno : 0;
	if (*error == EPERM) {
		process_use_rights(true);
		got = process_vm_readv((pid_t)call->pid, &local, 1, parts, 2, 0);
		*error = got < 0 ? errno : 0;
		process_use_rights(false);
	}
	return got < 0 ? 0 : (size_t)got;
}

/* The pid of a caller that was killed may belong to another process by now. */
static bool caller_still_waits(void)
{
	return ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_ID_VALID, &call->id) == 0;
}

static size_t read_memory(uint64_t address, void *to, size_t bytes)
{
	int error;
	size_t got = read_unchecked(address, to, bytes, &error);

	if (!caller_still_waits())
		return 0;
	if (error != 0 && error != EFAULT && error != ESRCH)
		undo_log_give_up("the calls of process %u cannot be read: %s", call->pid, strerror(error));
	return got;
}

static struct target *of_descriptor(pid_t tid, int fd)
{
	char link[32];

	snprintf(link, sizeof(link), fd == AT_FDCWD ? "cwd" : "fd/%d", fd);
	target_of_link(&first, tid, link);
	return &first;
}

/* `flags` are those of the calls that end with "at". */
static struct target *of_path(struct target *target, uint64_t directory, uint64_t address, uint64_t flags)
{
	char path[PATH_MAX];
	size_t bytes = read_memory(address, path, sizeof(path));

	target->state = TARGET_IGNORED;
	if (memchr(path, '\0', bytes) != NULL && (*path != '\0' || (flags & AT_EMPTY_PATH) != 0))
		target_of_path(target, (pid_t)call->pid, (int)directory, path, (flags & AT_SYMLINK_NOFOLLOW) == 0);
	return target;
}

static struct target *name_at(struct target *target, uint64_t directory, uint64_t address)
{
	return of_path(target, directory, address, AT_SYMLINK_NOFOLLOW);
}

static void before_content(struct target *file, int64_t from, int64_t to, unsigned use)
{
	changes->prepare(&(struct change){.kind = CHANGE_CONTENT, .flags = use, .from = from, .to = to}, file, NULL);
}

static void before_creation(struct target *name, bool is_directory)
{
	changes->prepare(&(struct change){.kind = CHANGE_CREATION, .is_directory = is_directory}, name, NULL);
}

static void before_link(struct target *file, struct target *name)
{
	changes->prepare(&(struct change){.kind = CHANGE_LINK}, file, name);
}

static void before_removal(struct target *name, bool is_directory)
{
	changes->prepare(&(struct change){.kind = CHANGE_REMOVAL, .is_directory = is_directory}, name, NULL);
}

static void before_rename(struct target *from, struct target *to, unsigned flags)
{
	changes->prepare(&(struct change){.kind = CHANGE_RENAME, .flags = flags}, from, to);
}

static void prepare_open(uint64_t directory, uint64_t address, uint64_t flags)
{
	bool is_exclusive = (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);

	if ((flags & O_PATH) != 0 || (flags & O_TMPFILE) == O_TMPFILE || (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0)
		return;
	first.is_pipe = false;
	of_path(&first, directory, address, is_exclusive || (flags & O_NOFOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0);
	tracer_note_open((pid_t)call->pid, first.is_pipe);
	changes->prepare(&(struct change){.kind = CHANGE_OPEN, .flags = (unsigned)flags}, &first, NULL);
}

static bool is_read_only(pid_t tid, int fd)
{
	struct stat link;
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)tid, fd);
	return lstat(path, &link) == 0 && (link.st_mode & S_IWUSR) == 0;
}

/* Finds the file of a descriptor that is open for writing. */
static bool find_written(pid_t tid, int fd)
{
	return fd >= 0 && !is_read_only(tid, fd) && of_descriptor(tid, fd)->state >= TARGET_PRESENT;
}

static void prepare_range(uint64_t fd, uint64_t from, uint64_t bytes)
{
	bool is_covered = changes->covers((pid_t)call->pid, (int)fd, (int64_t)from, USE_WRITE);

	if (is_covered && call->data.nr == SYS_pwrite64)
		writes_note_covered((pid_t)call->pid, (int)fd, call->data.instruction_pointer, caller_still_waits);
	if (!is_covered && find_written((pid_t)call->pid, (int)fd))
		before_content(&first, (int64_t)from, bytes > TO_THE_END - (from & TO_THE_END) ? TO_THE_END : (int64_t)(from + bytes),
			       USE_WRITE);
}

/* mremap(2) can extend a mapping, and mprotect(2) can make it writable. */
static void prepare_mapped(struct target *file, int64_t offset, bool is_writable)
{
	if (file->state >= TARGET_PRESENT)
		writers_note_mapping();
	before_content(file, offset, TO_THE_END, USE_SHAREABLE | (is_writable ? USE_WRITE : USE_UPDATE));
}

/* `ends_append` means that the descriptor may lose O_APPEND. */
static void prepare_offset(pid_t tid, int fd, int64_t offset, int whence, bool ends_append)
{
	if (!find_written(tid, fd))
		return;
	offset += whence == SEEK_CUR ? descriptor_number(tid, fd, "pos:", 10) : whence == SEEK_END ? first.status.st_size : 0;
	before_content(&first, offset, ends_append || (descriptor_number(tid, fd, "flags:", 8) & O_APPEND) == 0 ? TO_THE_END : 0,
		       USE_STREAM);
}

static void prepare_seek(pid_t tid, int fd, int64_t offset, int whence)
{
	if (is_read_only(tid, fd))
		seeks_note_read_only(tid, call->data.instruction_pointer, caller_still_waits);
	else if (!changes->covers(tid, fd, whence == SEEK_SET ? offset : 0, USE_STREAM))
		prepare_offset(tid, fd, offset, whence, false);
}

static void prepare_vectors(const __u64 *a)
{
	static struct iovec vectors[MAX_VECTORS];
	size_t count = a[2] > MAX_VECTORS ? 0 : read_memory(a[1], vectors, a[2] * sizeof(*vectors)) / sizeof(*vectors);
	uint64_t bytes = 0;

	while (count > 0)
		bytes += vectors[--count].iov_len;
	if ((int64_t)a[3] < 0)
		prepare_offset((pid_t)call->pid, (int)a[0], 0, SEEK_CUR, true);
	else
		prepare_range(a[0], a[3], bytes);
}

/* Copies the value of a variable with which a process has started. `prefix` is its name and "=". */
static void read_variable(pid_t pid, const char *prefix, char value[VALUE_BYTES])
{
	FILE *variables = process_open_text(pid, "environ");
	char *variable = NULL;
	size_t size_bytes = 0;

	*value = '\0';
	while (variables != NULL && getdelim(&variable, &size_bytes, '\0', variables) > 0)
		if (strncmp(variable, prefix, strlen(prefix)) == 0)
			snprintf(value, VALUE_BYTES, "%s", variable + strlen(prefix));
	free(variable);
	if (variables != NULL)
		fclose(variables);
}

/* libuv asks for a ring with these parameters, and uses plain calls if it gets none. Other programs get their rings. */
static void prepare_ring(uint32_t entries, uint64_t parameters)
{
	struct {
		uint32_t submissions, completions, flags;
	} wanted = {0};
	char asks[VALUE_BYTES];

	read_memory(parameters, &wanted, sizeof(wanted));
	read_variable((pid_t)call->pid, "FULCRUM_IO_URING=", asks);
	if (entries == LIBUV_RING_ENTRIES && (wanted.flags & ~(uint32_t)RING_WITHOUT_ARRAY) == 0 && strcmp(asks, "1") != 0)
		*answer = (struct seccomp_notif_resp){.id = call->id, .error = -ENOSYS};
	else
		undo_log_give_up("process %u writes without system calls, by io_uring", call->pid);
}

/* slurm-client.sh sets SLURM_CONF to a file in the directory of the inner Slurm. InnerSlurm.java has the same rule. */
static bool uses_inner_slurm(pid_t pid)
{
	char directory[VALUE_BYTES], settings[VALUE_BYTES];
	size_t length;

	read_variable(pid, "FULCRUM_SLURM_DIRECTORY=", directory);
	read_variable(pid, "SLURM_CONF=", settings);
	length = strlen(directory);
	return length > 0 && strncmp(settings, directory, length) == 0 && strcmp(settings + length, "/slurm.conf") == 0;
}

static void prepare_socket(uint64_t address, uint64_t bytes)
{
	struct {
		struct sockaddr_un socket;
		char end;
	} name = {0};

	/* srun listens on a port before it starts its tasks. Those of the site's Slurm have no filter. */
	if (process_number((pid_t)call->pid, "status", "Name:\tsrun\n", 10) == 0 && !uses_inner_slurm((pid_t)call->pid))
		return undo_log_give_up("it has used srun, whose tasks run outside the job; submit it with FULCRUM_NETWORK=on");
	read_memory(address, &name, bytes < sizeof(name.socket) ? bytes : sizeof(name.socket));
	if (name.socket.sun_family == AF_UNIX && *name.socket.sun_path != '\0') {
		target_of_path(&first, (pid_t)call->pid, AT_FDCWD, name.socket.sun_path, false);
		before_creation(&first, false);
	}
}

struct action {
	uint64_t handler, flags;
};

static bool interrupts(const struct action *action)
{
	return action->handler > (uint64_t)SIG_IGN && (action->flags & SA_RESTART) == 0;
}

/* These calls are frequent, and few of them matter. So only these few are read again with all checks. */
static void prepare_action(int signal, uint64_t address)
{
	struct action action = {0};
	int error;

	read_unchecked(address, &action, sizeof(action), &error);
	if ((error != 0 || interrupts(&action)) && read_memory(address, &action, sizeof(action)) > 0 && interrupts(&action))
		tracer_note_handler((pid_t)call->pid, signal);
}

/* Without a path, these calls mean the descriptor. */
static void prepare_status(uint64_t directory, uint64_t address, uint64_t flags)
{
	if (address != 0)
		before_content(of_path(&first, directory, address, flags), 0, 0, USE_WRITE);
	else if (!changes->covers((pid_t)call->pid, (int)directory, TO_THE_END, USE_WRITE))
		before_content(of_descriptor((pid_t)call->pid, (int)directory), 0, 0, USE_WRITE);
}

static void prepare_creation(struct target *name, bool is_directory)
{
	if (is_directory && name->state >= TARGET_ABSENT && left_directory_take(name->path) && name->state == TARGET_PRESENT &&
	    S_ISDIR(name->status.st_mode))
		answer->flags = 0;
	else
		before_creation(name, is_directory);
}

/* A thread has only one tracer. The caller itself can be released only after its call, so it repeats the call. */
static void prepare_trace(uint64_t request, pid_t inner_tid)
{
	if (request != PTRACE_TRACEME)
		tracer_release_inner(inner_tid);
	else if (tracer_release_soon((pid_t)call->pid))
		*answer = (struct seccomp_notif_resp){.id = call->id, .error = -ERESTARTNOINTR};
}

static void prepare_names(int number, const __u64 *a)
{
	const uint64_t here = (uint64_t)AT_FDCWD;

	switch (number) {
	case SYS_mkdir:
	case SYS_mknod:
		return prepare_creation(name_at(&first, here, a[0]), number == SYS_mkdir);
	case SYS_mkdirat:
	case SYS_mknodat:
		return prepare_creation(name_at(&first, a[0], a[1]), number == SYS_mkdirat);
	case SYS_symlink:
		return prepare_creation(name_at(&first, here, a[1]), false);
	case SYS_symlinkat:
		return prepare_creation(name_at(&first, a[1], a[2]), false);
	case SYS_link:
		return before_link(name_at(&first, here, a[0]), name_at(&second, here, a[1]));
	case SYS_linkat:
		of_path(&first, a[0], a[1], (a[4] & AT_EMPTY_PATH) | ((a[4] & AT_SYMLINK_FOLLOW) != 0 ? 0 : AT_SYMLINK_NOFOLLOW));
		return before_link(&first, name_at(&second, a[2], a[3]));
	case SYS_bind:
		return prepare_socket(a[1], a[2]);
	case SYS_unlink:
	case SYS_rmdir:
		return before_removal(name_at(&first, here, a[0]), number == SYS_rmdir);
	case SYS_unlinkat:
		return before_removal(name_at(&first, a[0], a[1]), (a[2] & AT_REMOVEDIR) != 0);
	case SYS_rename:
		return before_rename(name_at(&first, here, a[0]), name_at(&second, here, a[1]), 0);
	case SYS_renameat:
	case SYS_renameat2:
		return before_rename(name_at(&first, a[0], a[1]), name_at(&second, a[2], a[3]), number == SYS_renameat ? 0 : (unsigned)a[4]);
	default:
		return undo_log_give_up("process %u writes without system calls, by native AIO", call->pid);
	}
}

void calls_prepare(const struct seccomp_notif *waiting, struct seccomp_notif_resp *response)
{
	const uint64_t here = (uint64_t)AT_FDCWD;
	const __u64 *a = waiting->data.args;
	pid_t tid = (pid_t)waiting->pid;
	struct open_how how = {0};
	uint64_t offset = 0;

	call = waiting;
	answer = response;
	running_calls_begin(tid, call->data.nr);
	if (call->data.arch != AUDIT_ARCH_X86_64 || !filter_may_hold(call->data.nr))
		return undo_log_give_up("process %u is a 32-bit program", call->pid);
	switch (call->data.nr) {
	case SYS_rt_sigaction:
		return prepare_action((int)a[0], a[1]);
	case SYS_ptrace:
		return prepare_trace(a[0], (pid_t)a[1]);
	case SYS_io_uring_setup:
		return prepare_ring((uint32_t)a[0], a[1]);
	case SYS_open:
		return prepare_open(here, a[0], a[1]);
	case SYS_creat:
		return prepare_open(here, a[0], O_WRONLY | O_CREAT | O_TRUNC);
	case SYS_openat:
		return prepare_open(a[0], a[1], a[2]);
	case SYS_openat2:
		read_memory(a[2], &how, sizeof(how));
		if ((how.resolve & RESOLVE_IN_ROOT) != 0 && (how.flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0)
			undo_log_give_up("process %u opens a file with RESOLVE_IN_ROOT", call->pid);
		return prepare_open(a[0], a[1], how.flags);
	case SYS_lseek:
		return prepare_seek(tid, (int)a[0], (int64_t)a[1], (int)a[2]);
	case SYS_fcntl:
		return (a[2] & O_APPEND) != 0 ? (void)0 : prepare_offset(tid, (int)a[0], 0, SEEK_CUR, true);
	case SYS_mmap:
		return find_written(tid, (int)a[4]) ? prepare_mapped(&first, (int64_t)a[5], (a[2] & PROT_WRITE) != 0) : (void)0;
	case SYS_pwrite64:
		return prepare_range(a[0], a[3], a[2]);
	case SYS_pwritev:
	case SYS_pwritev2:
		return prepare_vectors(a);
	case SYS_splice:
	case SYS_copy_file_range:
		read_memory(a[3], &offset, sizeof(offset));
		return prepare_range(a[2], offset, a[4]);
	case SYS_ioctl:
		return prepare_range(a[0], 0, TO_THE_END);
	case SYS_fallocate:
		return prepare_range(a[0], a[2], (a[1] & ~(uint64_t)FALLOC_FL_KEEP_SIZE) == 0 ? 0 : TO_THE_END);
	case SYS_ftruncate:
		return prepare_range(a[0], a[1], TO_THE_END);
	case SYS_truncate:
		return before_content(of_path(&first, here, a[0], 0), (int64_t)a[1], TO_THE_END, USE_WRITE);
	case SYS_chmod:
	case SYS_utime:
	case SYS_utimes:
		return prepare_status(here, a[0], 0);
	case SYS_fchmod:
		return prepare_status(a[0], 0, 0);
	case SYS_fchmodat:
	case SYS_futimesat:
		return prepare_status(a[0], a[1], 0);
	case NR_FCHMODAT2:
	case SYS_utimensat:
		return prepare_status(a[0], a[1], a[3]);
	default:
		return prepare_names(call->data.nr, a);
	}
}

static void prepare_descriptor(pid_t pid, int fd)
{
	if (find_written(pid, fd)) {
		long long flags = descriptor_number(pid, fd, "flags:", 8), offset = descriptor_number(pid, fd, "pos:", 10);

		before_content(&first, offset, (flags & O_APPEND) == 0 ? TO_THE_END : 0, use_of_open((unsigned)flags) | (offset != 0 ? USE_STREAM : 0));
	}
}

static void prepare_mapping(const struct mapping *mapping)
{
	target_of_path(&first, mapping->pid, AT_FDCWD, mapping->path, false);
	prepare_mapped(&first, mapping->offset, mapping->is_writable);
}

void calls_prepare_open_files(pid_t pid)
{
	if (process_is_helper(pid))
		return;
	if (!process_for_each(pid, "fd", prepare_descriptor))
		undo_log_give_up("process %d has other rights than its user, or hides its files", (int)pid);
	holders_scan_mappings(pid, prepare_mapping);
}
