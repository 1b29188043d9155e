#define _GNU_SOURCE
#include "call_frames.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "../launcher/finish_code.h"
#include "processes.h"
#include "support.h"

/* FinishCodeRegion.java and CallFrames.java describe the region and the frame. */
enum { REGION_BYTES = 1 << 16, CODE_OFFSET = 64, CODE_BYTES = 128, AFTER_CALL = 42 };
enum { FRAME_BYTES = 176, GAP_BYTES = 176, STACK_ALIGNMENT = 16, SYSCALL_INSTRUCTION_BYTES = 2 };

static const char marker[] = "fulcrum's calls\n";

extern const char finish_entry[CODE_BYTES];
__asm__(".pushsection .rodata\nfinish_entry:\n\t" FINISH_CODE "\n.popsection");

/* The threads that are mapping a region. */
static struct pending_call {
	struct pending_call *other;
	pid_t tid;
	struct user_regs_struct stopped, next;
} *pending_calls;

static bool is_code_at(pid_t tid, uint64_t address)
{
	char code[CODE_BYTES];
	struct iovec local = {code, CODE_BYTES}, remote = {(void *)address, CODE_BYTES};

	return process_vm_readv(tid, &local, 1, &remote, 1, 0) == CODE_BYTES && memcmp(code, finish_entry, CODE_BYTES) == 0;
}

/* Returns 0 if the process has no region. */
static uint64_t find_region(pid_t tid)
{
	char *line = NULL;
	uint64_t region = 0, start, inode;
	size_t size_bytes = 0;
	FILE *maps = process_open_text(tid, "maps");

	if (maps == NULL)
		return 0;
	while (region == 0 && getline(&line, &size_bytes, maps) > 0)
		if (sscanf(line, "%lx-%*x r-xp %*x %*s %lu", &start, &inode) == 2 && inode == 0 && is_code_at(tid, start + CODE_OFFSET))
			region = start;
	free(line);
	fclose(maps);
	return region;
}

static bool write_code(pid_t tid, uint64_t region)
{
	uint64_t words[(CODE_OFFSET + CODE_BYTES) / sizeof(uint64_t)] = {0};

	memcpy(words, marker, strlen(marker));
	memcpy((char *)words + CODE_OFFSET, finish_entry, CODE_BYTES);
	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		if (ptrace(PTRACE_POKETEXT, tid, region + i * sizeof(*words), words[i]) != 0)
			return false;
	return true;
}

static bool continue_in_frame(pid_t tid, const struct user_regs_struct *stopped, struct user_regs_struct next)
{
	next.rbx += (uint64_t)MAX(0, (long)stopped->rax);
	return ptrace(PTRACE_SETREGS, tid, 0, &next) == 0;
}

static bool continue_in_new_frame(pid_t tid, uint64_t region, const struct user_regs_struct *r, struct user_regs_struct next)
{
	uint64_t frame[] = {r->rip, r->rsp, r->rbx, r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9, r->orig_rax};
	uint64_t address = (r->rsp - GAP_BYTES - FRAME_BYTES) & -(uint64_t)STACK_ALIGNMENT;
	struct iovec local = {frame, sizeof(frame)}, remote = {(void *)address, sizeof(frame)};

	next.rip = region + CODE_OFFSET + AFTER_CALL;
	next.rsp = address;
	next.rbx = 0;
	ptrace(PTRACE_PEEKDATA, tid, address, 0); /* grows the stack, which process_vm_writev(2) does not */
	return process_vm_writev(tid, &local, 1, &remote, 1, 0) == sizeof(frame) && continue_in_frame(tid, r, next);
}

/* The thread executes the instruction of its own call again, but with the arguments of mmap(2). */
static void begin_mapping(pid_t tid, const struct user_regs_struct *stopped, const struct user_regs_struct *next)
{
	struct pending_call *call = require(malloc(sizeof(*call)));
	struct user_regs_struct r = *stopped;

	*call = (struct pending_call){pending_calls, tid, *stopped, *next};
	pending_calls = call;
	r.rip -= SYSCALL_INSTRUCTION_BYTES;
	r.rax = SYS_mmap;
	r.orig_rax = r.r8 = -1ULL;
	r.rdi = r.r9 = 0;
	r.rsi = REGION_BYTES;
	r.rdx = PROT_READ | PROT_EXEC;
	r.r10 = MAP_PRIVATE | MAP_ANONYMOUS;
	ptrace(PTRACE_SETREGS, tid, 0, &r);
	ptrace(PTRACE_SYSCALL, tid, 0, 0);
}

bool call_frames_enter(pid_t tid, const struct user_regs_struct *stopped, const struct user_regs_struct *next)
{
	uint64_t region;

	if (is_code_at(tid, stopped->rip - AFTER_CALL)) {
		continue_in_frame(tid, stopped, *next);
		return false;
	}
	region = find_region(tid);
	if (region == 0)
		begin_mapping(tid, stopped, next);
	else
		continue_in_new_frame(tid, region, stopped, *next);
	return region == 0;
}

/* The kernel repeats a call only on its way out of a stop or a signal, so the thread must stop again. */
static bool end_mapping(const struct pending_call *call, uint64_t region)
{
	return (long)region > 0 && write_code(call->tid, region) && continue_in_new_frame(call->tid, region, &call->stopped, call->next) &&
	       ptrace(PTRACE_INTERRUPT, call->tid, 0, 0) == 0 && ptrace(PTRACE_CONT, call->tid, 0, 0) == 0;
}

bool call_frames_handle(pid_t tid, int status)
{
	struct pending_call **link = &pending_calls, *call;
	struct __ptrace_syscall_info info = {0};
	bool runs;

	while ((call = *link) != NULL && call->tid != tid)
		link = &call->other;
	if (call == NULL)
		return false;
	ptrace(PTRACE_GET_SYSCALL_INFO, tid, sizeof(info), &info);
	if (info.op == PTRACE_SYSCALL_INFO_ENTRY)
		return ptrace(PTRACE_SYSCALL, tid, 0, 0) == 0;
	runs = info.op == PTRACE_SYSCALL_INFO_EXIT && end_mapping(call, (uint64_t)info.exit.rval);
	/* A signal may come before the mapping. After execve(2), the id belongs to another thread. */
	if (!runs && status >> 16 != PTRACE_EVENT_EXEC)
		ptrace(PTRACE_SETREGS, tid, 0, &call->stopped);
	*link = call->other;
	free(call);
	return runs;
}
