/*
 * Code that adds the resources used on other nodes to the figures of a program that has moved. The kernel has not
 * counted them, and offers no way to add them. So the runtime copies this code into the program, and makes the C
 * library call it (linux/state/UsageHooks.java). The same code keeps CLOCK_MONOTONIC_RAW from jumping between machines.
 *
 * The code stays in the program and moves with it. It uses no libc and is position independent. The offsets of its
 * entries and of its table are fixed (usage.lds, linux/state/UsageTable.java).
 */
#include "syscall.h"

#define NR_getpid 39
#define NR_getrusage 98
#define NR_times 100
#define NR_gettid 186
#define NR_clock_gettime 228
#define EFAULT 14

#define RUSAGE_SELF 0
#define RUSAGE_THREAD 1
#define RUSAGE_COUNTS 13

#define CLOCK_MONOTONIC 1
#define CLOCK_PROCESS_CPUTIME_ID 2
#define CLOCK_THREAD_CPUTIME_ID 3
#define CLOCK_MONOTONIC_RAW 4

/* Parts of a negative clock number, which names the clock of one process or thread (linux/posix-timers.h). */
#define CPUCLOCK_OWNER(clock) (~((clock) >> 3))
#define CPUCLOCK_OF_THREAD 4
#define CPUCLOCK_KIND 3
#define CPUCLOCK_PROF 0
#define CPUCLOCK_VIRT 1
#define CPUCLOCK_SCHED 2
#define CPUCLOCK_DEVICE 3

#define SECOND_MICROS 1000000L
#define SECOND_NANOS 1000000000L
#define MICRO_NANOS 1000L
#define TICK_MICROS 10000L

/* A struct timeval or a struct timespec. */
struct time {
    long seconds;
    long fraction;
};

struct rusage {
    struct time user;
    struct time system;
    long max_resident;
    long counts[RUSAGE_COUNTS];
};

/* The first two fields of struct tms. */
struct ticks {
    long user;
    long system;
};

/* Resources that this node's kernel has not counted. Negative if it has counted more work for building a body. */
struct missing {
    long tid; /* 0 for the whole process */
    long clock_nanos;
    struct rusage usage;
};

/*
 * The runtime changes the table only while all threads are stopped, and increments `version` each time. A thread may
 * have been stopped between its system call and the addition, so it repeats both if the version has changed.
 */
struct table {
    long version;
    long pid; /* in other processes, such as a child of fork, the code adds nothing */
    long (*vdso_clock_gettime)(int, struct time *);
    long raw_lead_nanos; /* unless 0, CLOCK_MONOTONIC_RAW is CLOCK_MONOTONIC plus this time */
    long count;
    struct missing entries[];
};

extern const struct table usage_table __attribute__((visibility("hidden")));

static inline long call2(long nr, long a, long b)
{
    return call6(nr, a, b, 0, 0, 0, 0);
}

static inline long table_version(void)
{
    __asm__ volatile("" ::: "memory");
    long version = *(const volatile long *)&usage_table.version;
    __asm__ volatile("" ::: "memory");
    return version;
}

/*
 * Makes a call that this node's kernel answers with its own count. A body's seccomp filter knows the address of this
 * instruction. The host's runtime answers the same calls from other addresses, and adds the missing usage itself.
 */
__attribute__((naked, noinline, section(".entry.2local"))) static long local_call(
    __attribute__((unused)) long first, __attribute__((unused)) long second, __attribute__((unused)) long nr)
{
    __asm__("mov %rdx, %rax\n\t"
            "syscall\n\t"
            "ret");
}

static inline int is_enabled(void)
{
    return usage_table.pid != 0 && usage_table.pid == call2(NR_getpid, 0, 0);
}

/* Returns the entry of a thread, or that of the process for tid 0. Returns a null pointer if nothing must be added. */
static const struct missing *find(long tid)
{
    for (long i = 0; i < usage_table.count; i++)
        if (usage_table.entries[i].tid == tid)
            return &usage_table.entries[i];
    return 0;
}

static inline long micros(struct time time)
{
    return time.seconds * SECOND_MICROS + time.fraction;
}

static inline void add(struct time *time, long fraction, long per_second)
{
    long sum = time->seconds * per_second + time->fraction + fraction;
    time->seconds = sum < 0 ? 0 : sum / per_second;
    time->fraction = sum < 0 ? 0 : sum % per_second;
}

/* Returns whether a processor clock belongs to this process or to one of its threads. */
static inline int is_own(int clock)
{
    long owner = CPUCLOCK_OWNER(clock);
    return clock >= 0 || ((clock & CPUCLOCK_KIND) != CPUCLOCK_DEVICE &&
                          (clock & CPUCLOCK_OF_THREAD || owner == 0 || owner == usage_table.pid));
}

static long missing_nanos(int clock)
{
    long kind = clock < 0 ? clock & CPUCLOCK_KIND : CPUCLOCK_SCHED;
    long owner = clock < 0 ? CPUCLOCK_OWNER(clock) : 0;
    int of_thread = clock < 0 ? clock & CPUCLOCK_OF_THREAD : clock == CLOCK_THREAD_CPUTIME_ID;
    const struct missing *missing = find(!of_thread ? 0 : owner ? owner : call2(NR_gettid, 0, 0));

    if (!missing)
        return 0;
    if (kind == CPUCLOCK_PROF)
        return (micros(missing->usage.user) + micros(missing->usage.system)) * MICRO_NANOS;
    if (kind == CPUCLOCK_VIRT)
        return micros(missing->usage.user) * MICRO_NANOS;
    return missing->clock_nanos;
}

__attribute__((noinline)) static long read_processor_clock(int clock, struct time *time)
{
    long version, result;
    do {
        version = table_version();
        if (!is_own(clock) || !is_enabled())
            result = call2(NR_clock_gettime, clock, (long)time);
        else if ((result = local_call(clock, (long)time, NR_clock_gettime)) == 0)
            add(time, missing_nanos(clock), SECOND_NANOS);
    } while (version != table_version());
    return result;
}

__attribute__((noinline)) static long read_raw_clock(struct time *time)
{
    long version, result;
    do {
        version = table_version();
        long lead = usage_table.raw_lead_nanos;
        result = usage_table.vdso_clock_gettime(lead ? CLOCK_MONOTONIC : CLOCK_MONOTONIC_RAW, time);
        if (result == 0 && lead) {
            long nanos = time->seconds * SECOND_NANOS + time->fraction + lead;
            time->seconds = nanos / SECOND_NANOS;
            time->fraction = nanos % SECOND_NANOS;
        }
    } while (version != table_version());
    return result;
}

static long read_usage(int who, struct rusage *usage)
{
    if ((who != RUSAGE_SELF && who != RUSAGE_THREAD) || !is_enabled())
        return call2(NR_getrusage, who, (long)usage);
    long result = local_call(who, (long)usage, NR_getrusage);
    if (result != 0)
        return result;
    const struct missing *missing = find(who == RUSAGE_THREAD ? call2(NR_gettid, 0, 0) : 0);
    if (missing) {
        add(&usage->user, micros(missing->usage.user), SECOND_MICROS);
        add(&usage->system, micros(missing->usage.system), SECOND_MICROS);
        if (usage->max_resident < missing->usage.max_resident)
            usage->max_resident = missing->usage.max_resident;
        for (int i = 0; i < RUSAGE_COUNTS; i++)
            usage->counts[i] += missing->usage.counts[i];
    }
    return 0;
}

/* Rounds the sum to ticks. The sum of two rounded times could be one tick lower than the last result on another node. */
static long read_ticks(struct ticks *ticks)
{
    struct rusage usage;
    long result = call2(NR_times, (long)ticks, 0);
    if (ticks && result != -EFAULT && is_enabled() && read_usage(RUSAGE_SELF, &usage) == 0) {
        ticks->user = micros(usage.user) / TICK_MICROS;
        ticks->system = micros(usage.system) / TICK_MICROS;
    }
    return result;
}

__attribute__((used)) static long usage_call(long first, long second, long nr)
{
    long version, result;
    do {
        version = table_version();
        result = nr == NR_times ? read_ticks((struct ticks *)first) : read_usage((int)first, (struct rusage *)second);
    } while (version != table_version());
    return result;
}

/* Replaces the vdso's clock_gettime. */
__attribute__((used, section(".entry.0clock"))) long clock_entry(int clock, struct time *time)
{
    if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID)
        return read_processor_clock(clock, time);
    if (clock == CLOCK_MONOTONIC_RAW)
        return read_raw_clock(time);
    return usage_table.vdso_clock_gettime(clock, time);
}

/* Replaces the syscall instruction of getrusage and times. Changes only the registers that this instruction changes. */
__attribute__((naked, used, section(".entry.1call"))) void call_entry(void)
{
    __asm__("push %rbp\n\t"
            "mov %rsp, %rbp\n\t"
            "push %rdi\n\t"
            "push %rsi\n\t"
            "push %rdx\n\t"
            "push %r8\n\t"
            "push %r9\n\t"
            "push %r10\n\t"
            "and $-16, %rsp\n\t"
            "mov %rax, %rdx\n\t"
            "call usage_call\n\t"
            "lea -48(%rbp), %rsp\n\t"
            "pop %r10\n\t"
            "pop %r9\n\t"
            "pop %r8\n\t"
            "pop %rdx\n\t"
            "pop %rsi\n\t"
            "pop %rdi\n\t"
            "pop %rbp\n\t"
            "ret");
}
