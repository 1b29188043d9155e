package org.fulcrum.runtime.abi;

/** Numbers of the x86-64 system calls that the runtime uses by name. */
public final class Nr {
    private Nr() {}

    /** read(2). */
    public static final int READ = 0;

    /** write(2). */
    public static final int WRITE = 1;

    /** open(2). */
    public static final int OPEN = 2;

    /** close(2). */
    public static final int CLOSE = 3;

    /** fstat(2). */
    public static final int FSTAT = 5;

    /** poll(2). */
    public static final int POLL = 7;

    /** lseek(2). */
    public static final int LSEEK = 8;

    /** mmap(2). */
    public static final int MMAP = 9;

    /** mprotect(2). */
    public static final int MPROTECT = 10;

    /** munmap(2). */
    public static final int MUNMAP = 11;

    /** brk(2). */
    public static final int BRK = 12;

    /** rt_sigaction(2). */
    public static final int RT_SIGACTION = 13;

    /** rt_sigprocmask(2). */
    public static final int RT_SIGPROCMASK = 14;

    /** ioctl(2). */
    public static final int IOCTL = 16;

    /** pread64(2). */
    public static final int PREAD64 = 17;

    /** pwrite64(2). */
    public static final int PWRITE64 = 18;

    /** readv(2). */
    public static final int READV = 19;

    /** writev(2). */
    public static final int WRITEV = 20;

    /** access(2). */
    public static final int ACCESS = 21;

    /** pipe(2). */
    public static final int PIPE = 22;

    /** select(2). */
    public static final int SELECT = 23;

    /** mremap(2). */
    public static final int MREMAP = 25;

    /** msync(2). */
    public static final int MSYNC = 26;

    /** mincore(2). */
    public static final int MINCORE = 27;

    /** madvise(2). */
    public static final int MADVISE = 28;

    /** shmget(2). */
    public static final int SHMGET = 29;

    /** shmat(2). */
    public static final int SHMAT = 30;

    /** shmctl(2). */
    public static final int SHMCTL = 31;

    /** dup(2). */
    public static final int DUP = 32;

    /** dup2(2). */
    public static final int DUP2 = 33;

    /** pause(2). */
    public static final int PAUSE = 34;

    /** nanosleep(2). */
    public static final int NANOSLEEP = 35;

    /** getitimer(2). */
    public static final int GETITIMER = 36;

    /** getpid(2). */
    public static final int GETPID = 39;

    /** socket(2). */
    public static final int SOCKET = 41;

    /** connect(2). */
    public static final int CONNECT = 42;

    /** accept(2). */
    public static final int ACCEPT = 43;

    /** sendto(2). */
    public static final int SENDTO = 44;

    /** recvfrom(2). */
    public static final int RECVFROM = 45;

    /** sendmsg(2). */
    public static final int SENDMSG = 46;

    /** recvmsg(2). */
    public static final int RECVMSG = 47;

    /** shutdown(2). */
    public static final int SHUTDOWN = 48;

    /** bind(2). */
    public static final int BIND = 49;

    /** listen(2). */
    public static final int LISTEN = 50;

    /** getsockname(2). */
    public static final int GETSOCKNAME = 51;

    /** getpeername(2). */
    public static final int GETPEERNAME = 52;

    /** socketpair(2). */
    public static final int SOCKETPAIR = 53;

    /** setsockopt(2). */
    public static final int SETSOCKOPT = 54;

    /** getsockopt(2). */
    public static final int GETSOCKOPT = 55;

    /** clone(2). */
    public static final int CLONE = 56;

    /** fork(2). */
    public static final int FORK = 57;

    /** vfork(2). */
    public static final int VFORK = 58;

    /** execve(2). */
    public static final int EXECVE = 59;

    /** exit(2). */
    public static final int EXIT = 60;

    /** wait4(2). */
    public static final int WAIT4 = 61;

    /** kill(2). */
    public static final int KILL = 62;

    /** semget(2). */
    public static final int SEMGET = 64;

    /** semop(2). */
    public static final int SEMOP = 65;

    /** shmdt(2). */
    public static final int SHMDT = 67;

    /** msgget(2). */
    public static final int MSGGET = 68;

    /** msgsnd(2). */
    public static final int MSGSND = 69;

    /** msgrcv(2). */
    public static final int MSGRCV = 70;

    /** msgctl(2). */
    public static final int MSGCTL = 71;

    /** fcntl(2). */
    public static final int FCNTL = 72;

    /** flock(2). */
    public static final int FLOCK = 73;

    /** fsync(2). */
    public static final int FSYNC = 74;

    /** fdatasync(2). */
    public static final int FDATASYNC = 75;

    /** getdents(2). */
    public static final int GETDENTS = 78;

    /** chdir(2). */
    public static final int CHDIR = 80;

    /** fchdir(2). */
    public static final int FCHDIR = 81;

    /** rename(2). */
    public static final int RENAME = 82;

    /** mkdir(2). */
    public static final int MKDIR = 83;

    /** rmdir(2). */
    public static final int RMDIR = 84;

    /** link(2). */
    public static final int LINK = 86;

    /** linkat(2). */
    public static final int LINKAT = 265;

    /** symlink(2). */
    public static final int SYMLINK = 88;

    /** readlink(2). */
    public static final int READLINK = 89;

    /** chmod(2). */
    public static final int CHMOD = 90;

    /** umask(2). */
    public static final int UMASK = 95;

    /** getrusage(2). */
    public static final int GETRUSAGE = 98;

    /** times(2). */
    public static final int TIMES = 100;

    /** ptrace(2). */
    public static final int PTRACE = 101;

    /** setuid(2). */
    public static final int SETUID = 105;

    /** setgid(2). */
    public static final int SETGID = 106;

    /** geteuid(2). */
    public static final int GETEUID = 107;

    /** setpgid(2). */
    public static final int SETPGID = 109;

    /** getgroups(2). */
    public static final int GETGROUPS = 115;

    /** setgroups(2). */
    public static final int SETGROUPS = 116;

    /** getpgid(2). */
    public static final int GETPGID = 121;

    /** setfsuid(2). */
    public static final int SETFSUID = 122;

    /** setfsgid(2). */
    public static final int SETFSGID = 123;

    /** capget(2). */
    public static final int CAPGET = 125;

    /** capset(2). */
    public static final int CAPSET = 126;

    /** mknod(2). */
    public static final int MKNOD = 133;

    /** personality(2). */
    public static final int PERSONALITY = 135;

    /** fstatfs(2). */
    public static final int FSTATFS = 138;

    /** rt_sigtimedwait(2). */
    public static final int RT_SIGTIMEDWAIT = 128;

    /** rt_sigqueueinfo(2). */
    public static final int RT_SIGQUEUEINFO = 129;

    /** getpriority(2). */
    public static final int GETPRIORITY = 140;

    /** setpriority(2). */
    public static final int SETPRIORITY = 141;

    /** mlockall(2). */
    public static final int MLOCKALL = 151;

    /** setsid(2). */
    public static final int SETSID = 112;

    /** getsid(2). */
    public static final int GETSID = 124;

    /** munlockall(2). */
    public static final int MUNLOCKALL = 152;

    /** pivot_root(2). */
    public static final int PIVOT_ROOT = 155;

    /** mount(2). */
    public static final int MOUNT = 165;

    /** umount2(2). */
    public static final int UMOUNT2 = 166;

    /** sched_setaffinity(2). */
    public static final int SCHED_SETAFFINITY = 203;

    /** sched_getaffinity(2). */
    public static final int SCHED_GETAFFINITY = 204;

    /** io_getevents(2). */
    public static final int IO_GETEVENTS = 208;

    /** fadvise64(2). */
    public static final int FADVISE64 = 221;

    /** mq_timedsend(2). */
    public static final int MQ_TIMEDSEND = 242;

    /** mq_timedreceive(2). */
    public static final int MQ_TIMEDRECEIVE = 243;

    /** inotify_add_watch(2). */
    public static final int INOTIFY_ADD_WATCH = 254;

    /** faccessat(2). */
    public static final int FACCESSAT = 269;

    /** unshare(2). */
    public static final int UNSHARE = 272;

    /** utimensat(2). */
    public static final int UTIMENSAT = 280;

    /** timerfd_create(2). */
    public static final int TIMERFD_CREATE = 283;

    /** timerfd_settime(2). */
    public static final int TIMERFD_SETTIME = 286;

    /** timerfd_gettime(2). */
    public static final int TIMERFD_GETTIME = 287;

    /** inotify_init1(2). */
    public static final int INOTIFY_INIT1 = 294;

    /** prlimit64(2). */
    public static final int PRLIMIT64 = 302;

    /** rt_sigsuspend(2). */
    public static final int RT_SIGSUSPEND = 130;

    /** sigaltstack(2). */
    public static final int SIGALTSTACK = 131;

    /** munlock(2). */
    public static final int MUNLOCK = 150;

    /** prctl(2). */
    public static final int PRCTL = 157;

    /** arch_prctl(2). */
    public static final int ARCH_PRCTL = 158;

    /** gettid(2). */
    public static final int GETTID = 186;

    /** tkill(2). */
    public static final int TKILL = 200;

    /** futex(2). */
    public static final int FUTEX = 202;

    /** set_tid_address(2). */
    public static final int SET_TID_ADDRESS = 218;

    /** restart_syscall(2). */
    public static final int RESTART_SYSCALL = 219;

    /** semtimedop(2). */
    public static final int SEMTIMEDOP = 220;

    /** alarm(2). */
    public static final int ALARM = 37;

    /** setitimer(2). */
    public static final int SETITIMER = 38;

    /** timer_settime(2). */
    public static final int TIMER_SETTIME = 223;

    /** timer_gettime(2). */
    public static final int TIMER_GETTIME = 224;

    /** timer_getoverrun(2). */
    public static final int TIMER_GETOVERRUN = 225;

    /** timer_delete(2). */
    public static final int TIMER_DELETE = 226;

    /** waitid(2). */
    public static final int WAITID = 247;

    /** timer_create(2). */
    public static final int TIMER_CREATE = 222;

    /** clock_gettime(2). */
    public static final int CLOCK_GETTIME = 228;

    /** clock_nanosleep(2). */
    public static final int CLOCK_NANOSLEEP = 230;

    /** exit_group(2). */
    public static final int EXIT_GROUP = 231;

    /** getdents64(2). */
    public static final int GETDENTS64 = 217;

    /** epoll_wait(2). */
    public static final int EPOLL_WAIT = 232;

    /** epoll_ctl(2). */
    public static final int EPOLL_CTL = 233;

    /** tgkill(2). */
    public static final int TGKILL = 234;

    /** openat(2). */
    public static final int OPENAT = 257;

    /** readlinkat(2). */
    public static final int READLINKAT = 267;

    /** pselect6(2). */
    public static final int PSELECT6 = 270;

    /** ppoll(2). */
    public static final int PPOLL = 271;

    /** set_robust_list(2). */
    public static final int SET_ROBUST_LIST = 273;

    /** get_robust_list(2). */
    public static final int GET_ROBUST_LIST = 274;

    /** epoll_pwait(2). */
    public static final int EPOLL_PWAIT = 281;

    /** signalfd(2) in its first form, without flags. */
    public static final int SIGNALFD = 282;

    /** unlink(2). */
    public static final int UNLINK = 87;

    /** unlinkat(2). */
    public static final int UNLINKAT = 263;

    /** truncate(2). */
    public static final int TRUNCATE = 76;

    /** ftruncate(2). */
    public static final int FTRUNCATE = 77;

    /** mkdirat(2). */
    public static final int MKDIRAT = 258;

    /** fchmod(2). */
    public static final int FCHMOD = 91;

    /** fchown(2). */
    public static final int FCHOWN = 93;

    /** fallocate(2). */
    public static final int FALLOCATE = 285;

    /** signalfd(2) in its current form, with flags. */
    public static final int SIGNALFD4 = 289;

    /** accept4(2). */
    public static final int ACCEPT4 = 288;

    /** eventfd2(2). */
    public static final int EVENTFD2 = 290;

    /** epoll_create1(2). */
    public static final int EPOLL_CREATE1 = 291;

    /** pipe2(2). */
    public static final int PIPE2 = 293;

    /** dup3(2). */
    public static final int DUP3 = 292;

    /** preadv(2). */
    public static final int PREADV = 295;

    /** pwritev(2). */
    public static final int PWRITEV = 296;

    /** rt_tgsigqueueinfo(2). */
    public static final int RT_TGSIGQUEUEINFO = 297;

    /** open_by_handle_at(2). */
    public static final int OPEN_BY_HANDLE_AT = 304;

    /** syncfs(2). */
    public static final int SYNCFS = 306;

    /** setns(2). */
    public static final int SETNS = 308;

    /** process_vm_readv(2). */
    public static final int PROCESS_VM_READV = 310;

    /** process_vm_writev(2). */
    public static final int PROCESS_VM_WRITEV = 311;

    /** kcmp(2). */
    public static final int KCMP = 312;

    /** sched_setattr(2). */
    public static final int SCHED_SETATTR = 314;

    /** sched_getattr(2). */
    public static final int SCHED_GETATTR = 315;

    /** seccomp(2). */
    public static final int SECCOMP = 317;

    /** bpf(2). */
    public static final int BPF = 321;

    /** execveat(2). */
    public static final int EXECVEAT = 322;

    /** userfaultfd(2). */
    public static final int USERFAULTFD = 323;

    /** membarrier(2). */
    public static final int MEMBARRIER = 324;

    /** mlock2(2). */
    public static final int MLOCK2 = 325;

    /** mbind(2). */
    public static final int MBIND = 237;

    /** set_mempolicy(2). */
    public static final int SET_MEMPOLICY = 238;

    /** get_mempolicy(2). */
    public static final int GET_MEMPOLICY = 239;

    /** move_pages(2). */
    public static final int MOVE_PAGES = 279;

    /** preadv2(2). */
    public static final int PREADV2 = 327;

    /** pwritev2(2). */
    public static final int PWRITEV2 = 328;

    /** pkey_mprotect(2). */
    public static final int PKEY_MPROTECT = 329;

    /** pkey_alloc(2). */
    public static final int PKEY_ALLOC = 330;

    /** pkey_free(2). */
    public static final int PKEY_FREE = 331;

    /** statx(2). */
    public static final int STATX = 332;

    /** rseq(2). */
    public static final int RSEQ = 334;

    /** pidfd_send_signal(2). */
    public static final int PIDFD_SEND_SIGNAL = 424;

    /** open_tree(2). */
    public static final int OPEN_TREE = 428;

    /** move_mount(2). */
    public static final int MOVE_MOUNT = 429;

    /** pidfd_open(2). */
    public static final int PIDFD_OPEN = 434;

    /** clone3(2). */
    public static final int CLONE3 = 435;

    /** close_range(2). */
    public static final int CLOSE_RANGE = 436;

    /** pidfd_getfd(2). */
    public static final int PIDFD_GETFD = 438;

    /** faccessat2(2). */
    public static final int FACCESSAT2 = 439;

    /** process_madvise(2). */
    public static final int PROCESS_MADVISE = 440;

    /** semctl(2). */
    public static final int SEMCTL = 66;

    /** setrlimit(2). */
    public static final int SETRLIMIT = 160;

    /** sendfile(2). */
    public static final int SENDFILE = 40;

    /** splice(2). */
    public static final int SPLICE = 275;

    /** recvmmsg(2). */
    public static final int RECVMMSG = 299;

    /** sendmmsg(2). */
    public static final int SENDMMSG = 307;

    /** openat2(2). */
    public static final int OPENAT2 = 437;

    /** epoll_pwait2(2). */
    public static final int EPOLL_PWAIT2 = 441;

    /** mount_setattr(2). */
    public static final int MOUNT_SETATTR = 442;

    /** landlock_create_ruleset(2). */
    public static final int LANDLOCK_CREATE_RULESET = 444;

    /** landlock_restrict_self(2). */
    public static final int LANDLOCK_RESTRICT_SELF = 446;

    /** setxattrat(2). */
    public static final int SETXATTRAT = 463;

    /** getxattrat(2). */
    public static final int GETXATTRAT = 464;

    /** tee(2). */
    public static final int TEE = 276;

    /** copy_file_range(2). */
    public static final int COPY_FILE_RANGE = 326;

    /** memfd_create(2). */
    public static final int MEMFD_CREATE = 319;

    /** mseal(2). */
    public static final int MSEAL = 462;

    /** gettimeofday(2). */
    public static final int GETTIMEOFDAY = 96;

    /** statfs(2). */
    public static final int STATFS = 137;

    /** time(2). */
    public static final int TIME = 201;

    /** clock_getres(2). */
    public static final int CLOCK_GETRES = 229;

    /** getcpu(2). */
    public static final int GETCPU = 309;

    /** getrandom(2). */
    public static final int GETRANDOM = 318;

    /** lchown(2). */
    public static final int LCHOWN = 94;

    /** fchmodat(2). */
    public static final int FCHMODAT = 268;

    /** setxattr(2). */
    public static final int SETXATTR = 188;

    /** getxattr(2). */
    public static final int GETXATTR = 191;

    /** listxattr(2). */
    public static final int LISTXATTR = 194;

    /** removexattr(2). */
    public static final int REMOVEXATTR = 197;

    /** renameat2(2). */
    public static final int RENAMEAT2 = 316;

    /** sethostname(2). */
    public static final int SETHOSTNAME = 170;

    /** chown(2). */
    public static final int CHOWN = 92;

    /** io_uring_setup(2). */
    public static final int IO_URING_SETUP = 425;

    /** io_uring_enter(2). */
    public static final int IO_URING_ENTER = 426;

    /** io_uring_register(2). */
    public static final int IO_URING_REGISTER = 427;
}
