/*
 * fulcrum-vessel: creates a vessel, the empty process in which the runtime builds the body of a program.
 *
 *   fulcrum-vessel PID UID GID MONOTONIC_NS BOOTTIME_NS
 *
 * This program enters new user, PID, time, network, IPC, UTS and cgroup namespaces, and an empty root directory. It
 * starts a first process there, which has pid 1 and reaps ended processes. The first process starts the body with the
 * same pid as at home (clone3, set_tid). The runtime then begins to trace the body (PTRACE_SEIZE) and fills it. This
 * program reports each step on standard output, and waits on standard input for the runtime:
 *
 *   > user PID     in the new user namespace; the runtime writes its uid_map and gid_map, and sets its control groups
 *   < any line
 *   > init PID     pid 1 of the namespace, as seen from outside; the body is its only child
 *   > ready        the body waits
 *
 * When standard input closes, the runtime has ended. Then all these processes end too.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/close_range.h>
#include <linux/keyctl.h>
#include <linux/mount.h>
#include <linux/sched.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

struct request {
    pid_t pid;
    uid_t uid;
    gid_t gid;
    const char *monotonic_ns;
    const char *boottime_ns;
};

static void fail(const char *step)
{
    printf("error %s: %s\n", step, strerror(errno));
    fflush(stdout);
    _exit(1);
}

static void await_line(void)
{
    char c;
    do {
        if (read(STDIN_FILENO, &c, 1) != 1)
            _exit(2); /* the runtime has ended */
    } while (c != '\n');
}

/*
 * Sets the clocks of the new time namespace. This is only possible until the first process enters it
 * (time_namespaces(7)).
 */
static void shift_clocks(const struct request *o)
{
    char text[128];
    long long m = atoll(o->monotonic_ns), b = atoll(o->boottime_ns);
    long long second = 1000000000LL;
    long long ms = m / second - (m % second < 0), bs = b / second - (b % second < 0);
    int n = snprintf(text, sizeof text, "monotonic %lld %lld\nboottime %lld %lld\n", ms, m - ms * second, bs,
                     b - bs * second);
    int fd = open("/proc/self/timens_offsets", O_WRONLY | O_CLOEXEC);
    if (fd < 0 || write(fd, text, (size_t)n) != n)
        fail("clock offsets");
    close(fd);
}

/* Returns a descriptor of an empty, read-only file system that is mounted nowhere, or -1. */
static int empty_directory(void)
{
    int directory = -1, context = (int)syscall(SYS_fsopen, "tmpfs", FSOPEN_CLOEXEC);
    if (context < 0)
        return -1;
    if (syscall(SYS_fsconfig, context, FSCONFIG_CMD_CREATE, NULL, NULL, 0) == 0)
        directory = (int)syscall(SYS_fsmount, context, FSMOUNT_CLOEXEC, MOUNT_ATTR_RDONLY);
    close(context);
    return directory;
}

/*
 * Changes the root directory. Afterwards, the kernel also refuses new user namespaces. Only a caller other than root
 * gets a mount namespace, because its copies of the node's mounts would keep file systems busy.
 */
static void enter_empty_root(int directory)
{
    if (directory < 0 && unshare(CLONE_NEWNS) == 0)
        directory = empty_directory();
    if (directory < 0 || fchdir(directory) != 0 || chroot(".") != 0)
        fail("empty root directory");
}

/* Keeps only the capability that gives new threads the same ids as at home. It is valid only in the own namespaces. */
static long drop_capabilities(void)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {0};
    for (int capability = 0; prctl(PR_CAPBSET_DROP, capability, 0, 0, 0) == 0; capability++)
        ;
    sets[CAP_TO_INDEX(CAP_CHECKPOINT_RESTORE)].permitted = CAP_TO_MASK(CAP_CHECKPOINT_RESTORE);
    sets[CAP_TO_INDEX(CAP_CHECKPOINT_RESTORE)].effective = CAP_TO_MASK(CAP_CHECKPOINT_RESTORE);
    return syscall(SYS_capset, &header, sets);
}

static __attribute__((noreturn)) void be_body(const struct request *o)
{
    /* The body is killed when its parent, pid 1 of the namespace, ends. No other process could manage it. */
    prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    if (setresgid(o->gid, o->gid, o->gid) != 0 || setresuid(o->uid, o->uid, o->uid) != 0 || drop_capabilities() != 0)
        fail("dropping rights");
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    prctl(PR_SET_DUMPABLE, 1, 0, 0, 0);
    prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0); /* set again, because setresuid clears this setting */
    syscall(SYS_close_range, 0U, ~0U, 0U);
    for (;;)
        syscall(SYS_pause);
}

static pid_t start_body(const struct request *o)
{
    pid_t tid = o->pid;
    struct clone_args args;
    memset(&args, 0, sizeof args);
    args.flags = tid == 1 ? CLONE_NEWPID : 0; /* the first process of a container needs a namespace of its own */
    args.exit_signal = SIGCHLD;
    args.set_tid = (uintptr_t)&tid;
    args.set_tid_size = 1;
    pid_t pid = (pid_t)syscall(SYS_clone3, &args, sizeof args);
    if (pid == 0)
        be_body(o);
    return pid;
}

/*
 * Waits until the body has closed all inherited descriptors, and with them its end of this pipe. Only then may the
 * runtime fill the body.
 */
static void await_empty(int read_end)
{
    char c;
    while (read(read_end, &c, 1) > 0)
        ;
    close(read_end);
}

static __attribute__((noreturn)) void be_init(const struct request *o)
{
    int empty[2];
    prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    if (pipe2(empty, O_CLOEXEC) != 0)
        fail("pipe");
    pid_t body = start_body(o);
    if (body < 0)
        fail("clone3 with set_tid");
    close(empty[1]);
    await_empty(empty[0]);
    printf("ready\n");
    fflush(stdout);
    close(STDOUT_FILENO);
    close(STDIN_FILENO);
    for (;;) {
        int status;
        pid_t gone = wait(&status);
        if (gone == body || (gone < 0 && errno == ECHILD))
            _exit(0);
    }
}

static struct request parse(int argc, char **argv)
{
    if (argc != 6) {
        fprintf(stderr, "usage: fulcrum-vessel PID UID GID MONOTONIC_NS BOOTTIME_NS (started by the runtime)\n");
        exit(64);
    }
    struct request o = {.pid = atoi(argv[1]),
                      .uid = (uid_t)strtoul(argv[2], NULL, 10),
                      .gid = (gid_t)strtoul(argv[3], NULL, 10),
                      .monotonic_ns = argv[4],
                      .boottime_ns = argv[5]};
    return o;
}

int main(int argc, char **argv)
{
    struct request o = parse(argc, argv);
    setpgid(0, 0); /* Ctrl-C in the runtime's terminal must not reach the body */
    if (geteuid() == 0 && setgroups(0, NULL) != 0)
        fail("dropping supplementary groups");
    syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, NULL); /* leaves the runtime's keys, if the kernel has keys */
    int root = empty_directory();
    if (unshare(CLONE_NEWUSER) != 0)
        fail("new user namespace");
    printf("user %d\n", getpid());
    fflush(stdout);
    await_line();
    if (unshare(CLONE_NEWPID | CLONE_NEWTIME | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP) != 0)
        fail("new namespaces");
    if (unshare(CLONE_NEWNET) != 0)
        fail("new network namespace"); /* KernelProbe.java searches this text */
    shift_clocks(&o);
    enter_empty_root(root);
    pid_t init = fork();
    if (init < 0)
        fail("fork");
    if (init == 0)
        be_init(&o);
    printf("init %d\n", init);
    fflush(stdout);
    close(STDOUT_FILENO);
    char c;
    while (read(STDIN_FILENO, &c, 1) > 0)
        ;
    kill(init, SIGKILL);
    waitpid(init, NULL, 0);
    return 0;
}
