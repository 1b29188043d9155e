/*
 * The parasite: a few hundred bytes of code that the runtime copies into a process in order to move it.
 *
 * The code runs in the address space of another program, at any free address. Therefore it uses no libc, has no data
 * section, and is position independent. The runtime starts threads at the following entries. Their offsets are fixed
 * (parasite.lds, abi/ParasiteLayout.java):
 *
 *   +0x00  site      one `syscall` instruction, with which the tracer executes single calls; a thread then waits there
 *   +0x40  batch     executes a list of calls; ends with int3, for which the tracer waits
 *   +0x60  serve     loop of a mirror thread: receives a call from a socket, executes it, and sends the result
 *   +0x80  listen    loop of the signal listener: waits for any signal, logs its siginfo, and writes it to a socket
 *   +0xe0  trap      handler of SIGTRAP: only reached if the tracer that waited for the int3 of a batch is gone
 *   +0x100 finish    finishes a call that a move has interrupted; copied into the program's own memory
 *
 * When the runtime dies, the threads that it controlled sleep. A new runtime can then take them over. If no new runtime
 * comes within the timeout, the process is killed: it cannot continue without a runtime, and its parent must not wait
 * forever.
 */
#include "finish_code.h"
#include "parasite.h"
#include "syscall.h"

#define NR_close 3
#define NR_poll 7
#define NR_munmap 11
#define NR_nanosleep 35
#define NR_getpid 39
#define NR_recvfrom 45
#define NR_sendto 44
#define NR_exit 60
#define NR_kill 62
#define NR_rt_sigtimedwait 128
#define NR_rt_sigqueueinfo 129
#define NR_rt_tgsigqueueinfo 297
#define NR_clone3 435
#define MSG_NOSIGNAL 0x4000
#define EINTR 4
#define SIGKILL 9
#define FIRST_REAL_TIME_SIGNAL 32
#define SI_TIMER (-2)

/* Indexes of the fields of a siginfo, as an array of int. */
#define INFO_SIGNAL 0
#define INFO_CODE 2
#define INFO_TIMER 4
#define INFO_OVERRUN 5

static inline long execute(const struct parasite_call *c)
{
    return call6(c->nr, c->args[0], c->args[1], c->args[2], c->args[3], c->args[4], c->args[5]);
}

__attribute__((used, noreturn)) void parasite_orphan(void)
{
    volatile int milliseconds = PARASITE_ORPHAN_MILLISECONDS;
    struct {
        long seconds;
        long nanoseconds;
    } remaining = {milliseconds / 1000, 0};
    while (call6(NR_nanosleep, (long)&remaining, (long)&remaining, 0, 0, 0, 0) == -EINTR)
        ;
    for (;;)
        call6(NR_kill, call6(NR_getpid, 0, 0, 0, 0, 0, 0), SIGKILL, 0, 0, 0, 0);
}

/*
 * Starts a thread or a child process on its own stack. The new thread pops two words from this stack: the address of
 * its control block, and the entry where it starts. clone3 sets rsp to the first of these words.
 */
static inline long spawn(long clone_args, long size)
{
    long result;
    __asm__ volatile("syscall\n\t"
                     "test %%rax, %%rax\n\t"
                     "jnz 1f\n\t"
                     "pop %%rdi\n\t"
                     "pop %%rax\n\t"
                     "xor %%ebp, %%ebp\n\t"
                     "jmp *%%rax\n"
                     "1:"
                     : "=a"(result)
                     : "a"((long)NR_clone3), "D"(clone_args), "S"(size)
                     : "rcx", "r11", "memory");
    return result;
}

/*
 * Adds the expirations in a timer's newer signal to its older signal. A queue accepts a standard signal only once, so
 * the kernel will drop the newer one.
 */
static inline void add_overruns(struct parasite_queue *queue, const int *newer)
{
    if (newer[INFO_SIGNAL] >= FIRST_REAL_TIME_SIGNAL || newer[INFO_CODE] != SI_TIMER)
        return;
    for (long i = 0; i < queue->count; i++) {
        int *older = queue->infos[i];
        if (older[INFO_CODE] == SI_TIMER && older[INFO_TIMER] == newer[INFO_TIMER]) {
            older[INFO_OVERRUN] += 1 + newer[INFO_OVERRUN];
            return;
        }
    }
}

/*
 * Puts signals back into a queue. If a runtime has died during this work, the next call continues at the same point.
 * Returns 0 or a negative errno.
 */
static inline long requeue(struct parasite_queue *queue)
{
    long no_wait[2] = {0, 0};
    long pid = call6(NR_getpid, 0, 0, 0, 0, 0, 0);
    for (; !queue->taken && queue->count < queue->room; queue->count++) {
        int *info = queue->infos[queue->count];
        if (call6(NR_rt_sigtimedwait, (long)&queue->numbers, (long)info, (long)no_wait, sizeof(long), 0, 0) < 0)
            break;
        add_overruns(queue, info);
    }
    queue->taken = 1;
    for (; queue->queued < queue->count; queue->queued++) {
        int *info = queue->infos[queue->queued];
        long result = queue->tid ? call6(NR_rt_tgsigqueueinfo, pid, queue->tid, info[INFO_SIGNAL], (long)info, 0, 0)
                                 : call6(NR_rt_sigqueueinfo, pid, info[INFO_SIGNAL], (long)info, 0, 0, 0);
        if (result < 0)
            return result;
    }
    return 0;
}

/*
 * Uses a tile of AMX once, so that the kernel enlarges the thread's buffer for registers. The configuration has palette 1
 * in byte 0, the bytes per row of tile 0 in byte 16, and its number of rows in byte 48 (Intel's manual, LDTILECFG).
 */
static inline long use_tiles(void)
{
    volatile long configuration[8];
    for (int i = 0; i < 8; i++)
        configuration[i] = 0;
    configuration[0] = 1;
    configuration[2] = 64;
    configuration[6] = 1;
    __asm__ volatile("ldtilecfg (%0)\n\ttilezero %%tmm0\n\ttilerelease" : : "r"(configuration) : "memory");
    return 0;
}

/* Executes the calls one after the other. Stops at the first call that fails, unless the call may fail. */
__attribute__((used)) void parasite_batch(struct parasite_batch *batch)
{
    for (batch->done = 0; batch->done < batch->count; batch->done++) {
        struct parasite_step *step = &batch->steps[batch->done];
        if (step->call.nr == PARASITE_REQUEUE)
            step->result = requeue((struct parasite_queue *)step->call.args[0]);
        else if (step->call.nr == PARASITE_USE_TILES)
            step->result = use_tiles();
        else
            step->result = execute(&step->call);
        if (step->result < 0 && step->result > -4096 && !step->may_fail)
            break;
    }
}

static inline long execute_recorded(struct parasite_control *control, const struct parasite_request *request)
{
    control->started = request->sequence;
    long result = execute(&request->call);
    control->result = result;
    control->done = request->sequence;
    return result;
}

__attribute__((used, noreturn)) void parasite_serve(struct parasite_control *control)
{
    struct parasite_request request;
    struct parasite_reply reply;
    for (;;) {
        long got = call6(NR_recvfrom, control->socket, (long)&request, sizeof request, 0, 0, 0);
        if (got == -EINTR)
            continue;
        if (got != sizeof request)
            parasite_orphan();
        reply.sequence = request.sequence;
        if (request.call.nr == NR_exit) /* otherwise the socket of each ended thread would stay open */
            call6(NR_close, control->socket, 0, 0, 0, 0, 0);
        if (request.call.nr == PARASITE_SPAWN)
            reply.result = spawn(request.call.args[0], request.call.args[1]);
        else
            reply.result = execute_recorded(control, &request);
        call6(NR_sendto, control->socket, (long)&reply, sizeof reply, MSG_NOSIGNAL, 0, 0);
    }
}

static inline void execute_if_requested(struct parasite_control *control)
{
    if (control->requested) {
        __asm__ volatile("" : : : "memory"); /* the runtime has written the call before the flag */
        control->result = execute(&control->request);
        control->requested = 0;
    }
}

/*
 * Sends data to the runtime. The runtime uses a signal to make a listener check its control block. If this signal
 * interrupts the call, the call is repeated.
 */
static inline long send_to_runtime(struct parasite_control *control, const void *data, long bytes)
{
    long sent;
    do {
        execute_if_requested(control);
        sent = call6(NR_sendto, control->socket, (long)data, bytes, MSG_NOSIGNAL, 0, 0);
    } while (sent == -EINTR);
    return sent;
}

__attribute__((used, noreturn)) void parasite_listen(struct parasite_control *control)
{
    struct parasite_log *log = control->log;
    for (;;) {
        execute_if_requested(control);
        if (control->stop) {
            send_to_runtime(control, control, 1);
            call6(NR_exit, 0, 0, 0, 0, 0, 0);
        }
        struct parasite_signal *next = &log->records[(log->taken + 1) % PARASITE_LOG_RECORDS];
        if (log->taken - log->settled >= PARASITE_LOG_RECORDS - 1) {
            call6(NR_poll, 0, 0, PARASITE_LOG_FULL_MILLISECONDS, 0, 0, 0);
            continue;
        }
        next->info[0] = 0;
        next->number = log->taken + 1;
        long signal = call6(NR_rt_sigtimedwait, (long)&control->signals, (long)next->info, 0,
                            sizeof control->signals, 0, 0);
        if (signal <= 0)
            continue;
        log->taken = next->number;
        if (send_to_runtime(control, next, sizeof *next) != sizeof *next)
            parasite_orphan();
    }
}

/*
 * The entries. These functions are naked, because the runtime sets rdi and rsp, and because they never return to a
 * caller.
 */

/*
 * One syscall instruction. The code behind it does the same as parasite_orphan: if no new runtime comes within
 * the timeout, it kills the process. This code uses no stack, because the memory below a thread's stack
 * pointer still belongs to the program (its red zone). This code is also copied to other places, so it refers to
 * nothing outside of itself.
 */
__attribute__((naked, used, section(".entry.0site"))) void site_entry(void)
{
    __asm__("syscall\n"
            ".globl parasite_shelter\n"
            "parasite_shelter:\n\t"
            "xor %%edi, %%edi\n\t"
            "xor %%esi, %%esi\n\t"
            "mov %0, %%edx\n\t"
            "mov %1, %%eax\n\t"
            "syscall\n\t" /* poll(NULL, 0, milliseconds) */
            "test %%eax, %%eax\n\t"
            "jnz parasite_shelter\n\t"
            "mov %2, %%eax\n\t"
            "syscall\n\t"
            "mov %%eax, %%edi\n\t"
            "mov %3, %%esi\n\t"
            "mov %4, %%eax\n\t"
            "syscall\n\t" /* kill(getpid(), SIGKILL) */
            "jmp parasite_shelter"
            :
            : "i"(PARASITE_ORPHAN_MILLISECONDS), "i"(NR_poll), "i"(NR_getpid), "i"(SIGKILL), "i"(NR_kill));
}

/*
 * All threads execute their batches on the same stack, one after the other. After its batch, a thread must not use this
 * stack again.
 */
__attribute__((naked, used, section(".entry.1batch"))) void batch_entry(void)
{
    __asm__("call parasite_batch\n\tint3\n\tjmp parasite_shelter");
}

__attribute__((naked, used, section(".entry.2serve"))) void serve_entry(void)
{
    __asm__("and $-16, %rsp\n\tcall parasite_serve");
}

__attribute__((naked, used, section(".entry.3listen"))) void listen_entry(void)
{
    __asm__("and $-16, %rsp\n\tcall parasite_listen");
}

/*
 * Handler of the signal that interrupts a blocked call. The handler does nothing, because the signal itself ends the
 * call with EINTR (signal(7)).
 */
__attribute__((naked, used, section(".entry.4wake"))) void wake_entry(void)
{
    __asm__("ret");
}

__attribute__((naked, used, section(".entry.5restore"))) void restore_entry(void)
{
    __asm__("mov $15, %eax\n\tsyscall");
}

__attribute__((naked, used, section(".entry.6trap"))) void trap_entry(void)
{
    __asm__("jmp parasite_shelter");
}

__attribute__((naked, used, section(".entry.7finish"))) void finish_entry(void)
{
    __asm__(FINISH_CODE);
}
