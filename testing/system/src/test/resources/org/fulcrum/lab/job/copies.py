"""Creates one kind of state that a copy could lose, waits for the file go, and checks the state. Prints "same"."""
import os, socket, struct, sys, tempfile, termios, time

home = os.getcwd()


def same(wanted, found):
    assert wanted == found, f'{found} instead of {wanted}'


def rights():
    os.chdir(tempfile.mkdtemp())
    acl = struct.pack('<I' + 'HHi' * 5, 2, 1, 6, -1, 2, 4, 7, 4, 0, -1, 16, 4, -1, 32, 0, -1)
    os.mkdir('team')
    os.chown('team', -1, os.getgroups()[0])
    os.chmod('team', 0o2750)
    os.setxattr('team', 'system.posix_acl_default', acl)
    with open('team/closed', 'w') as file:
        file.write('secret')
    os.setxattr('team/closed', 'user.sum', b'\0\xff')
    os.chmod('team/closed', 0)
    os.chmod('team', 0o2350)
    state = lambda: [(os.stat(name).st_mode, os.stat(name).st_gid, sorted(os.listxattr(name))) for name in ('team', 'team/closed')]
    before = state()
    yield
    same(before, state())
    os.chmod('team/closed', 0o400)
    same(('secret', b'\0\xff'), (open('team/closed').read(), os.getxattr('team/closed', 'user.sum')))


def socket_files():
    place = tempfile.mkdtemp()
    first, second = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
    for listener, name in (first, 'one'), (second, 'two'):
        listener.bind(place + '/new')
        listener.listen()
        os.chmod(place + '/new', 0o640)
        os.rename(place + '/new', f'{place}/{name}')
    yield
    same((['one', 'two'], 0o140640), (sorted(os.listdir(place)), os.stat(place + '/two').st_mode))
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(place + '/two')
        same(place + '/new', second.accept()[0].getsockname())


def connections():
    listener = socket.create_server(('::', 0), family=socket.AF_INET6, dualstack_ipv6=True)
    ends = []
    for host in '127.0.0.1', '::ffff:127.0.0.1', '::1':
        ends += [socket.create_connection((host, listener.getsockname()[1])), listener.accept()[0]]
    ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 77)
    state = lambda: [(end.getsockopt(socket.SOL_SOCKET, socket.SO_DOMAIN), end.getsockname(), end.getpeername(),
                      end.getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE)) for end in ends]
    before = state()
    yield
    same(before, state())
    for client, server in zip(ends[::2], ends[1::2]):
        client.send(b'x')
        same(b'x', server.recv(1))


def open_line():
    master, slave = os.openpty()
    modes = termios.tcgetattr(slave)
    modes[3] &= ~termios.ECHO
    termios.tcsetattr(slave, termios.TCSANOW, modes)
    os.write(master, b'half a linx')
    yield
    os.write(master, b'\x7fe\n')
    same(b'half a line\n', os.read(slave, 99))


def names():
    """Files that get their final names late, in the shared directory and in a scratch directory."""
    files = {}
    for place in home, tempfile.mkdtemp():
        files[place + '/late'] = os.open(place, os.O_TMPFILE | os.O_WRONLY, 0o640)
        files[place + '/linked'] = os.open(place + '/draft', os.O_CREAT | os.O_WRONLY, 0o440)
        os.link(place + '/draft', place + '/linked')
        os.unlink(place + '/draft')
        files[place + '/x (deleted)'] = os.open(place + '/x (deleted)', os.O_CREAT | os.O_WRONLY, 0o640)
    for fd in files.values():
        os.write(fd, b'one ')
    yield
    for path, fd in files.items():
        os.write(fd, b'two')
        if path.endswith('late'):
            os.link(str(fd), path, src_dir_fd=os.open('/proc/self/fd', os.O_RDONLY))
        same(('one two', 0o440 if path.endswith('linked') else 0o640), (open(path).read(), os.stat(path).st_mode & 0o777))


def short_listing():
    place = tempfile.mkdtemp()
    for name in 'abcde':
        open(f'{place}/{name}', 'w').close()
    listing = os.scandir(place)
    seen = [next(listing).name]
    yield
    same(list('abcde'), sorted(seen + [entry.name for entry in listing]))


steps = globals()[sys.argv[1]]()
next(steps)
open(home + '/ready', 'w').close()
while not os.path.exists(home + '/go'):
    time.sleep(0.05)
next(steps, None)
print('same')
