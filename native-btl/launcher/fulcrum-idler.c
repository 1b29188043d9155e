/*
 * fulcrum-idler: a program that a node moves from itself to itself when the node starts. Some work of a runtime is only
 * necessary for the first move. With the idler, this work does not delay the first move of a user's program.
 *
 * The idler makes a few calls of each kind, sleeps, and repeats this forever. The runtime traces the idler, and must
 * not be its parent. A parent that waits for its child would receive the stops that are meant for the tracer. Therefore
 * the first process starts a second process, which is the idler.
 *
 *   > idler PID    the second process
 *   <              end of input: the runtime has ended, or does not need the idler any more
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define PAUSE_NANOS 2000000
#define CALLS 20

/* With this much memory, the moves also have rounds before their pause. */
static volatile char ballast[5 << 19];

static __attribute__((noreturn)) void idle(void)
{
    const struct timespec pause = {.tv_nsec = PAUSE_NANOS};
    int fd = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
    char bytes[64];

    prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    for (size_t i = 0; i < sizeof ballast; i += 4096)
        ballast[i] = 1;
    for (;;) {
        for (int i = 0; i < CALLS; i++) {
            if (pread(fd, bytes, sizeof bytes, i) < 0)
                _exit(1);
            umask(022);
        }
        nanosleep(&pause, NULL);
    }
}

int main(void)
{
    char c;
    pid_t pid = fork();

    if (pid < 0)
        err(1, "fork");
    if (pid == 0)
        idle();
    printf("idler %d\n", (int)pid);
    fflush(stdout);
    while (read(STDIN_FILENO, &c, 1) > 0)
        ;
    kill(pid, SIGKILL);
    waitpid(pid, NULL, 0);
    return 0;
}
