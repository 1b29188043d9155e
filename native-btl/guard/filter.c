#define _GNU_SOURCE
#include "filter.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/fs.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { X32_BIT = 0x40000000, WAIT_KILLABLE_RECV = 1 << 5, MAX_INSTRUCTIONS = 512 };
enum { CHANGING_OPEN = O_ACCMODE | O_CREAT | O_TRUNC };

/* The upper half of a pass. Neither an address nor a plausible number has it. */
enum { PASS_MARK = 0x7ff5eec5 };

enum test {
	ALWAYS,
	HAS_BIT,    /* the argument has one of the bits of the value */
	EQUALS,	    /* the argument is the value */
	IS_POINTER, /* the argument is not NULL */
	IS_ACTION,  /* like IS_POINTER, unless the first argument is one of the FILTER_OWN_SIGNALS */
	MAPS_FILE,  /* the flags of mmap(2) share a file */
	MAY_REWIND  /* lseek(2) may lower the offset */
};

/* The rules of one call must follow each other. */
static const struct rule {
	int number;
	enum test test;
	int argument;
	unsigned value;
} rules[] = {
	{SYS_openat, HAS_BIT, 2, CHANGING_OPEN}, {SYS_mmap, MAPS_FILE, 3, 0}, {SYS_lseek, MAY_REWIND, 1, 0},
	{SYS_rt_sigaction, IS_ACTION, 1, 0}, {SYS_fcntl, EQUALS, 1, F_SETFL}, {SYS_ioctl, EQUALS, 1, FICLONE},
	{SYS_ioctl, EQUALS, 1, FICLONERANGE}, {SYS_open, HAS_BIT, 1, CHANGING_OPEN}, {SYS_splice, IS_POINTER, 3, 0},
	{SYS_copy_file_range, IS_POINTER, 3, 0}, {SYS_ptrace, EQUALS, 0, PTRACE_TRACEME},
	{SYS_ptrace, EQUALS, 0, PTRACE_ATTACH}, {SYS_ptrace, EQUALS, 0, PTRACE_SEIZE},
#define ALL(nr) {nr, ALWAYS, 0, 0}
	ALL(SYS_openat2), ALL(SYS_creat), ALL(SYS_mkdir), ALL(SYS_mkdirat), ALL(SYS_mknod), ALL(SYS_mknodat),
	ALL(SYS_symlink), ALL(SYS_symlinkat), ALL(SYS_link), ALL(SYS_linkat), ALL(SYS_bind), ALL(SYS_unlink),
	ALL(SYS_unlinkat), ALL(SYS_rmdir), ALL(SYS_rename), ALL(SYS_renameat), ALL(SYS_renameat2), ALL(SYS_truncate),
	ALL(SYS_ftruncate), ALL(SYS_fallocate), ALL(SYS_pwrite64), ALL(SYS_pwritev), ALL(SYS_pwritev2), ALL(SYS_chmod),
	ALL(SYS_fchmod), ALL(SYS_fchmodat), ALL(NR_FCHMODAT2), ALL(SYS_utime), ALL(SYS_utimes), ALL(SYS_futimesat),
	ALL(SYS_utimensat), ALL(SYS_io_setup), ALL(SYS_io_uring_setup),
};

enum { RULES = sizeof(rules) / sizeof(*rules) };

static struct sock_filter code[MAX_INSTRUCTIONS];
static unsigned short length;

static void load(size_t offset)
{
	code[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (unsigned)offset);
}

static void load_half(int argument, int half)
{
	load(offsetof(struct seccomp_data, args) + 8U * (unsigned)argument + 4U * (unsigned)half);
}

static void answer(unsigned action)
{
	code[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action);
}

static void hold_if(unsigned short comparison, unsigned value, bool result)
{
	code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | comparison | BPF_K, value, !result, result);
	answer(SECCOMP_RET_USER_NOTIF);
}

/* posix_spawn(3) sets the actions of all signals. */
static void allow_own_signals(void)
{
	load_half(0, 0);
	code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, 31, 5, 0);
	code[length++] = (struct sock_filter)BPF_STMT(BPF_MISC | BPF_TAX, 0);
	code[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_IMM, FILTER_OWN_SIGNALS);
	code[length++] = (struct sock_filter)BPF_STMT(BPF_ALU | BPF_RSH | BPF_X, 0);
	code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 1, 0, 1);
	answer(SECCOMP_RET_ALLOW);
}

uint64_t filter_pass(uint64_t return_address)
{
	return (uint64_t)PASS_MARK << 32 | (uint32_t)return_address;
}

static void allow_with_pass(int argument)
{
	load_half(argument, 1);
	code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PASS_MARK, 0, 5);
	load(offsetof(struct seccomp_data, instruction_pointer));
	code[length++] = (struct sock_filter)BPF_STMT(BPF_MISC | BPF_TAX, 0);
	load_half(argument, 0);
	code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_X, 0, 0, 1);
	answer(SECCOMP_RET_ALLOW);
}

static void add_test(const struct rule *rule)
{
	if (rule->test == MAY_REWIND)
		allow_with_pass(3);
	if (rule->number == SYS_pwrite64)
		allow_with_pass(5);
	if (rule->test == IS_ACTION)
		allow_own_signals();
	if (rule->test == ALWAYS) {
		answer(SECCOMP_RET_USER_NOTIF);
		return;
	}
	load_half(rule->argument, rule->test == MAY_REWIND);
	switch (rule->test) {
	case IS_ACTION:
	case IS_POINTER:
		hold_if(BPF_JEQ, 0, false);
		load_half(rule->argument, 1);
		hold_if(BPF_JEQ, 0, false);
		break;
	case MAPS_FILE:
		code[length++] = (struct sock_filter)BPF_STMT(BPF_ALU | BPF_AND | BPF_K, MAP_SHARED | MAP_ANONYMOUS);
		hold_if(BPF_JEQ, MAP_SHARED, true);
		break;
	case MAY_REWIND:
		hold_if(BPF_JSET, 1U << 31, true);
		load_half(2, 0);
		hold_if(BPF_JEQ, SEEK_SET, true);
		hold_if(BPF_JGT, SEEK_END, true);
		break;
	default:
		hold_if(rule->test == HAS_BIT ? BPF_JSET : BPF_JEQ, rule->value, true);
	}
}

/* The kernel never runs the filter for a call that passes whatever its arguments are, such as read(2) and write(2). */
long guard_install_filter(void)
{
	unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
	struct sock_fprog program = {0, code};
	long listener;

	length = 0;
	load(offsetof(struct seccomp_data, arch));
	hold_if(BPF_JEQ, AUDIT_ARCH_X86_64, false);
	load(offsetof(struct seccomp_data, nr));
	hold_if(BPF_JSET, X32_BIT, true);
	for (const struct rule *rule = rules; rule < rules + RULES; rule++) {
		unsigned short jump = length++;

		add_test(rule);
		if (rule + 1 < rules + RULES && rule[1].number == rule->number)
			load(offsetof(struct seccomp_data, nr));
		else
			answer(SECCOMP_RET_ALLOW);
		code[jump] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (unsigned)rule->number, 0,
							  (unsigned char)(length - jump - 1));
	}
	answer(SECCOMP_RET_ALLOW);
	program.len = length;
	listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | WAIT_KILLABLE_RECV, &program);
	return listener < 0 && errno == EINVAL ? syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program) : listener;
}

bool filter_may_hold(long number)
{
	for (const struct rule *rule = rules; rule < rules + RULES; rule++)
		if (rule->number == number)
			return true;
	return false;
}
