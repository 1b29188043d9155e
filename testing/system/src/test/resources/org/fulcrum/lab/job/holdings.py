"""A job that holds one of everything. Each check runs up to its `yield`, and continues when the file `go` exists."""
import ctypes, fcntl, mmap, multiprocessing, os, pathlib, resource, select, signal, socket, struct, subprocess, sys
import tempfile, termios, threading, time, traceback, tty

libc = ctypes.CDLL(None)
scratch = pathlib.Path(tempfile.mkdtemp())
checks = []


def check(function):
    checks.append(function)


def same(expected, actual):
    assert expected == actual, f'{expected!r:.2000} != {actual!r:.2000}'


def await_file(name):
    while name not in os.listdir():
        time.sleep(0.02)


def fork(work):
    pid = os.fork()
    if pid == 0:
        try:
            os._exit(work() or 0)
        except BaseException:
            traceback.print_exc()
            os._exit(99)
    return pid


def status(pid):
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def ids():
    return os.getpid(), os.getppid(), os.getpgrp(), os.getsid(0)


@check
def orphan_in_a_session_without_leader():
    reading, writing = os.pipe()

    def orphan():
        while os.getppid() == os.getsid(0):
            time.sleep(0.01)
        before = ids()
        os.write(writing, b'.')
        await_file('go')
        os.write(writing, b'%d' % (before == ids()))

    status(fork(lambda: os.setsid() or fork(orphan) and 0))
    os.read(reading, 1)
    yield
    same(b'1', os.read(reading, 1))


@check
def deleted_pipe_that_never_had_a_writer():
    os.mkfifo(scratch / 'debugger')
    reading, poller = os.open(scratch / 'debugger', os.O_RDONLY | os.O_NONBLOCK), select.poll()
    os.remove(scratch / 'debugger')
    poller.register(reading)
    yield
    same(([], b''), (poller.poll(0), os.read(reading, 1)))


@check
def zombies():
    pids = fork(lambda: 7), fork(lambda: os.kill(os.getpid(), signal.SIGTERM))
    for pid in pids:
        os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    yield
    same([7, -signal.SIGTERM], [status(pid) for pid in pids])


@check
def write_that_waits_for_a_full_pipe():
    reading, writing = os.pipe()
    data = os.urandom(300_000)
    writer = fork(lambda: os.setpgid(0, 0) or same(len(data), os.write(writing, data)))
    os.close(writing)
    yield
    same(writer, os.getpgid(writer))
    same(data, open(reading, 'rb').read())
    same(0, status(writer))


@check
def shared_memory_and_offset():
    memory, semaphore = mmap.mmap(-1, 1 << 20), multiprocessing.Semaphore(0)
    memory[500_000] = 1
    file = os.open('offsets', os.O_RDWR | os.O_CREAT)
    os.write(file, b'a')

    def child():
        semaphore.acquire()
        memory[500_000] += 1
        os.write(file, b'b')

    pid = fork(child)
    yield
    semaphore.release()
    same(0, status(pid))
    os.write(file, b'c')
    same((2, b'abc'), (memory[500_000], os.pread(file, 9, 0)))


@check
def system_v_segments():
    def attach(segment):
        return (ctypes.c_char * 10_000).from_address(libc.shmat(segment, None, 0))

    def listed():
        rows = [line.split() for line in open('/proc/sysvipc/shm')][1:]
        return {int(row[1]): (row[0], row[2], row[3], row[6]) for row in rows if int(row[1]) in (removed, named)}

    libc.shmat.restype = ctypes.c_void_p
    removed, named = libc.shmget(0, 10_000, 0o640), libc.shmget(os.getpid(), 10_000, 0o3600)
    memory, detached = attach(removed), attach(named)
    memory[9_999], detached[5] = b'a', b'n'
    libc.shmdt(detached)
    libc.shmctl(removed, 0, None)

    def child():
        await_file('segments')
        memory[9_999] = memory[9_999].upper()

    pid = fork(child)
    before = listed()
    yield
    same(before, listed())
    open('segments', 'w').close()
    same(0, status(pid))
    same((b'A', b'A', b'n'), (memory[9_999], attach(removed)[9_999], attach(libc.shmget(os.getpid(), 0, 0))[5]))
    same((0, 0), (libc.shmdt(memory), libc.shmctl(named, 0, None)))


@check
def own_files_in_proc():
    value = ctypes.create_string_buffer(b'old')
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])  # the thread must not take the signal of another check
    thread = threading.Thread(target=threading.Event().wait, daemon=True)
    thread.start()
    memory = os.open('/proc/self/mem', os.O_RDWR)
    stat = os.open(f'/proc/self/task/{thread.native_id}/stat', os.O_RDONLY)
    mounts, poll = open('/proc/self/mountinfo'), select.epoll()
    poll.register(mounts, select.EPOLLIN)
    os.lseek(memory, ctypes.addressof(value), os.SEEK_SET)
    yield
    os.write(memory, b'new')
    same((b'new', thread.native_id), (value.value, int(os.read(stat, 99).split()[0])))
    same([mounts.fileno()], [fd for fd, _ in poll.poll(0)])


@check
def files_without_names():
    deleted = tempfile.TemporaryFile(dir='.', buffering=0)
    deleted.write(b'gone')
    memory = os.memfd_create('sealed', os.MFD_ALLOW_SEALING)
    os.pwrite(memory, b'far', 1 << 33)
    fcntl.fcntl(memory, fcntl.F_ADD_SEALS, fcntl.F_SEAL_SHRINK)
    yield
    same((4, b'gone'), (deleted.tell(), os.pread(deleted.fileno(), 9, 0)))
    same((b'far', fcntl.F_SEAL_SHRINK), (os.pread(memory, 9, 1 << 33), fcntl.fcntl(memory, fcntl.F_GET_SEALS)))


@check
def scratch_files():
    closed = scratch / os.fsdecode(b'closed \xff\xc3\xa4\n')
    closed.write_text('kept')
    os.link(closed, scratch / 'hard')
    os.symlink('hard', scratch / 'soft')
    before = closed.stat()
    read_only = os.open(scratch / 'read-only', os.O_WRONLY | os.O_CREAT, 0o400)
    os.mkfifo(scratch / 'fifo')
    fifo = os.open(scratch / 'fifo', os.O_RDWR)
    os.write(fifo, b'token')
    os.mkfifo(scratch / 'unused')
    unused = os.open(scratch / 'unused', os.O_NONBLOCK)
    yield
    same([], select.select([unused], [], [], 0)[0])
    after = closed.stat()
    same(('kept', 2), ((scratch / 'soft').read_text(), after.st_nlink))
    same((before.st_mode, before.st_uid, before.st_mtime_ns), (after.st_mode, after.st_uid, after.st_mtime_ns))
    os.write(read_only, b'x')
    same('x', (scratch / 'read-only').read_text())
    same(b'token', os.read(os.open(scratch / 'fifo', os.O_RDONLY), 9))


def connections(family, address):
    listener = socket.create_server(address, family=family)
    client = socket.socket(family)
    client.connect(listener.getsockname())
    server, address = listener.accept()[0], listener.getsockname()
    client.sendall(b'question')
    client.shutdown(socket.SHUT_WR)
    server.sendall(b'ans')
    yield
    server.sendall(b'wer')
    same([b'question', b'', b'answer'], [server.recv(99), server.recv(99), client.recv(6, socket.MSG_WAITALL)])
    with socket.socket(family) as later:
        later.connect(address)
        listener.accept()


@check
def unix_sockets():
    return connections(socket.AF_UNIX, str(scratch / 'socket'))


@check
def tcp_sockets():
    return connections(socket.AF_INET, ('127.0.0.1', 0))


@check
def port_on_an_address_of_the_node():
    def own_address():
        return subprocess.check_output(['hostname', '-I'], text=True).split()[0]

    listener = socket.create_server((own_address(), 0))
    port = listener.getsockname()[1]
    yield
    same((own_address(), port), listener.getsockname())
    with socket.create_connection((own_address(), port)):
        listener.accept()


@check
def terminal():
    master, slave = os.openpty()
    tty.setraw(slave)
    modes, name = termios.tcgetattr(slave), os.ttyname(slave)
    peer = fcntl.ioctl(master, 0x5441, os.O_RDWR | os.O_NOCTTY | os.O_CLOEXEC)  # TIOCGPTPEER
    os.set_inheritable(peer, True)
    yield
    same((name, True), (os.ttyname(slave), os.get_inheritable(peer)))
    os.write(os.open(name, os.O_WRONLY | os.O_NOCTTY), b'line\n')
    same((b'line\n', modes), (os.read(master, 9), termios.tcgetattr(slave)))


@check
def terminal_with_a_session_and_unread_input():
    master, slave = os.openpty()

    def leader():
        os.setsid()
        fcntl.ioctl(slave, termios.TIOCSCTTY, 0)
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
        os.write(slave, b'led')
        await_file('go')
        same([b'one\n', b'', b't\nwo', b'three\n'], [os.read(os.open('/dev/tty', os.O_RDONLY), 99) for _ in range(4)])
        os.write(slave, b'read')
        signal.sigwait([signal.SIGINT])

    modes = termios.tcgetattr(slave)
    modes[3] &= ~termios.ECHO
    termios.tcsetattr(slave, termios.TCSANOW, modes)
    pid = fork(leader)
    select.select([master], [], [])
    os.write(master, b'one\n\x04t\x16\nwo\x04thr')
    yield
    same(b'led', os.read(master, 9))
    os.write(master, b'ee\n')
    same(b'read', os.read(master, 9))
    os.write(master, b'\x03')
    same(0, status(pid))


@check
def pidfds():
    living, ended = fork(lambda: await_file('go') or 4), fork(lambda: 0)
    fds = os.pidfd_open(living), os.pidfd_open(ended)
    status(ended)
    yield
    same(4, os.waitid(os.P_PIDFD, fds[0], os.WEXITED).si_status)
    same(list(fds), select.select(fds, [], [], 0)[0])


@check
def inotify():
    modify, create = 0x2, 0x100
    (scratch / 'watched').mkdir()
    log, watcher = open('log', 'w'), libc.inotify_init1(os.O_NONBLOCK)
    libc.inotify_rm_watch(watcher, libc.inotify_add_watch(watcher, b'log', modify))
    os.read(watcher, 99)
    numbers = libc.inotify_add_watch(watcher, b'log', modify), libc.inotify_add_watch(watcher, bytes(scratch / 'watched'), create)
    yield
    same([], select.select([watcher], [], [], 0)[0])
    print('line', file=log, flush=True)
    (scratch / 'watched' / 'new').touch()
    events = os.read(watcher, 999)
    same((48, (numbers[0], modify), (numbers[1], create)), (len(events), *(struct.unpack_from('iI', events, at) for at in (0, 16))))


@check
def named_pipe_on_shared_storage():
    os.mkfifo('fifo')
    fifo = os.open('fifo', os.O_RDWR)
    os.write(fifo, b'token')
    yield
    same(b'token', os.read(fifo, 99))


@check
def tcp_with_full_buffers():
    def filled():
        client = socket.create_connection(listener.getsockname())
        server, count = listener.accept()[0], 0
        while select.select([], [client], [], 0.05)[1]:
            count += client.send(data[count:count + 65536], socket.MSG_DONTWAIT)
        return client, server, count

    data, listener = os.urandom(16 << 20), socket.create_server(('127.0.0.1', 0))
    first, second = filled(), filled()
    second[0].close()
    yield
    for client, server, count in first, second:
        client.close()
        assert data[:count] == server.makefile('rb').read()


@check
def datagrams():
    left, right = socket.socketpair(type=socket.SOCK_DGRAM)
    named, udp = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
    named.bind(str(scratch / 'datagrams'))
    udp.bind(('127.0.0.1', 0))
    for message in b'first', b'second':
        left.send(message)
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(message, named.getsockname())
    address = udp.getsockname()
    yield
    same([b'first', b'second'] * 2, [end.recv(99, socket.MSG_DONTWAIT) for end in (right, right, named, named)])
    udp.sendto(b'udp', address)
    same((b'udp', address), udp.recvfrom(9))


@check
def closed_modes_and_two_listeners_with_one_path():
    locked, path = os.open('locked', os.O_RDWR | os.O_CREAT, 0), str(scratch / 'twice')
    (scratch / 'unreadable').write_text('secret')
    (scratch / 'unreadable').chmod(0)
    old = socket.create_server(path, family=socket.AF_UNIX)
    os.unlink(path)
    new = socket.create_server(path, family=socket.AF_UNIX)
    yield
    same((1, 0, 0), (os.write(locked, b'x'), os.stat('locked').st_mode & 0o777, (scratch / 'unreadable').stat().st_mode & 0o777))
    (scratch / 'unreadable').chmod(0o600)
    same('secret', (scratch / 'unreadable').read_text())
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(path)
        same([new], select.select([old, new], [], [], 0)[0])


@check
def system_v_semaphores_and_queues():
    semaphores, queue, message = libc.semget(0, 2, 0o600), libc.msgget(0, 0o600), ctypes.create_string_buffer(16)
    libc.semop(semaphores, struct.pack('3h', 1, 5, 0), 1)
    libc.msgsnd(queue, struct.pack('q4s', 7, b'mail'), 4, 0)
    yield
    same([0, 5], [libc.semctl(semaphores, number, 12) for number in (0, 1)])
    same((4, struct.pack('q4s', 7, b'mail')), (libc.msgrcv(queue, message, 8, ctypes.c_long(0), 0o4000), message.raw[:12]))
    same((0, 0), (libc.semctl(semaphores, 0, 0), libc.msgctl(queue, 0, None)))


@check
def pages_that_a_fork_has_shared():
    def private_bytes(pid):
        return 1024 * sum(int(line.split()[1]) for line in open(f'/proc/{pid}/smaps_rollup') if line.startswith('Private'))

    def worker():
        table[0] = 2
        await_file('measured')
        return table[0] + table.count(1) % 100

    table = bytearray([1]) * 20_000_001
    pids = fork(worker), fork(worker)
    yield
    assert max(map(private_bytes, pids)) < len(table) / 2, list(map(private_bytes, pids))
    table[1] = 3
    open('measured', 'w').close()
    same(([2, 2], 1), ([status(pid) for pid in pids], table[0]))


@check
def events_and_signals():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    counter, poll = os.eventfd(5), select.epoll()
    signals = libc.signalfd(-1, struct.pack('16Q', 1 << signal.SIGUSR1 - 1, *[0] * 15), 0)
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    libc.timerfd_settime(timer, 0, struct.pack('4q', 0, 0, 0, 1), None)
    for fd in counter, signals, timer:
        poll.register(fd, select.EPOLLIN)
    os.kill(os.getpid(), signal.SIGUSR1)
    yield
    same({counter, signals, timer}, {fd for fd, _ in poll.poll(0)})
    same((5, signal.SIGUSR1, 1), (os.eventfd_read(counter), os.read(signals, 128)[0], os.read(timer, 8)[0]))


@check
def timers_and_clocks():
    signal.alarm(3000)
    timer, times = ctypes.c_void_p(), (ctypes.c_long * 4)(0, 0, 3000, 0)
    same(0, libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer)))
    libc.timer_settime(timer, 0, times, None)
    wall, monotonic, processor = time.time(), time.monotonic(), time.process_time()
    yield
    same(0, libc.timer_gettime(timer, times))
    assert 2000 < signal.alarm(0) <= 3000 and 2000 < times[2] < 3000
    assert 0 < time.monotonic() - monotonic < time.time() - wall + 1 and time.process_time() >= processor
    same(0, libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer)))


@check
def periodic_alarm_whose_signal_is_pending():
    def count_ticks():
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
        signal.setitimer(signal.ITIMER_REAL, 0.001, 0.01)
        await_file('go')
        assert all(signal.sigtimedwait([signal.SIGALRM], 30) for _ in range(3))

    child = fork(count_ticks)
    yield
    same(0, status(child))


@check
def locks():
    whole, part = open('whole', 'w'), open('part', 'w')
    fcntl.flock(whole, fcntl.LOCK_EX)
    fcntl.lockf(part, fcntl.LOCK_EX, 5, 10)
    yield
    same(1, subprocess.call(['flock', '-n', 'whole', 'true']))
    question = struct.pack('hhqqi4x', fcntl.F_WRLCK, 0, 0, 0, 0)
    same((fcntl.F_WRLCK, 0, 10, 5), struct.unpack('hhqqi4x', fcntl.fcntl(part, fcntl.F_OFD_GETLK, question))[:4])


@check
def rights_and_settings_of_all_threads():
    def settings():
        keys = ('Name', 'Umask', 'Uid', 'Gid', 'Groups', 'Cap', 'NoNew', 'Seccomp', 'Tracer', 'SigIgn', 'SigCgt')
        tasks = {task.name: [line for line in (task / 'status').read_text().splitlines() if line.startswith(keys)]
                 for task in pathlib.Path('/proc/self/task').iterdir()}
        files = [pathlib.Path('/proc/self', name).read_text() for name in ('limits', 'cmdline', 'oom_score_adj')]
        descriptors = [(fd, os.get_inheritable(fd), os.get_blocking(fd)) for fd in range(999)
                       if os.path.lexists(f'/proc/self/fd/{fd}')]
        return descriptors, tasks, files, ids(), os.nice(0), os.getcwd(), os.readlink('/proc/self/exe')

    os.umask(0o027)
    os.nice(1)
    os.dup2(1, 900)
    resource.setrlimit(resource.RLIMIT_NOFILE, (500, 600))
    threading.Thread(target=threading.Event().wait, daemon=True).start()
    before = settings()
    yield
    for expected, actual in zip(before, settings()):
        same(expected, actual)


running = [function() for function in checks]
for steps in running:
    next(steps)
open('ready', 'w').close()
await_file('go')
for steps in reversed(running):
    next(steps, None)
print(len(running), 'checks on', socket.gethostname())
sys.exit(3)
