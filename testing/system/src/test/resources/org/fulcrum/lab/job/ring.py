"""Changes an epoll instance through an io_uring as libuv does, before and after a pause. The argument is the size."""
import ctypes, os, select, struct, sys, time

libc = ctypes.CDLL(None, use_errno=True)
libc.mmap.restype = ctypes.c_void_p
ENTRIES, NO_ARRAY, EPOLL_CTL, ADD, DELETE = int(sys.argv[1]), 1 << 16, 29, 1, 2
epoll, event = select.epoll(), ctypes.create_string_buffer(struct.pack('=IQ', select.EPOLLIN, 7))
reading, writing = os.pipe()
for flags in NO_ARRAY, 0:
    parameters = (ctypes.c_uint32 * 30)(0, 0, flags)
    ring = libc.syscall(425, ENTRIES, parameters)
    if ring >= 0:
        break
else:
    sys.exit(os.strerror(ctypes.get_errno()))


def mapped(size, offset):
    return (ctypes.c_uint32 * (size // 4)).from_address(libc.mmap(None, size, 3, 1, ring, ctypes.c_long(offset)))


tail, array, head, completions = (parameters[i] // 4 for i in (11, 16, 20, 25))
queues, requests = mapped(4 * completions + 36 * ENTRIES, 0), mapped(64 * ENTRIES, 1 << 28)
if not flags:
    queues[array:array + ENTRIES] = range(ENTRIES)


def control(operation):
    struct.pack_into('=BxxxiQQI', requests, queues[tail] % ENTRIES * 64,
                     EPOLL_CTL, epoll.fileno(), reading, ctypes.addressof(event), operation)
    queues[tail] += 1
    assert libc.syscall(426, ring, 1, 1, 1, None, ctypes.c_long(0)) == 1
    assert queues[completions + queues[head] % (2 * ENTRIES) * 4 + 2] == 0
    queues[head] += 1


for _ in range(333):
    control(ADD), control(DELETE)
open('ready', 'w').close()
while not os.path.exists('go'):
    time.sleep(0.05)
os.write(writing, b'.')
control(ADD)
print(epoll.poll(0) == [(7, select.EPOLLIN)])
