"""A FUSE server that chooses direct I/O for its only file, "table". Usage: slow_files.py DIRECTORY

Each byte of page N of the file is N % 251. A read of 15 pages takes 0.15 s. The server ends with its input.
"""
import ctypes
import os
import select
import struct
import sys
import time

LOOKUP, FORGET, GETATTR, OPEN, READ, STATFS, RELEASE, FLUSH, INIT = 1, 2, 3, 14, 15, 17, 18, 25, 26
INTERRUPT, BATCH_FORGET = 36, 42
ROOT, TABLE, PAGE, PAGES, FOPEN_DIRECT_IO = 1, 2, 4096, 6000, 1
CONTENT = b"".join(bytes([page % 251]) * PAGE for page in range(PAGES))


def attributes(node):
    mode = 0o040555 if node == ROOT else 0o100444
    return struct.pack("=QQ44xII20x", node, len(CONTENT), mode, 1)


def answer(operation, node, body):
    """Returns the bytes of an answer, or an errno."""
    if operation == INIT:
        return struct.pack("=II12xI40x", 7, 28, 1 << 17)
    if operation == LOOKUP:
        return struct.pack("=Q32x", TABLE) + attributes(TABLE) if body == b"table\0" else 2
    if operation == GETATTR:
        return bytes(16) + attributes(node)
    if operation == OPEN:
        return struct.pack("=8xI4x", FOPEN_DIRECT_IO)
    if operation == READ:
        offset, size = struct.unpack_from("=8xQI", body)
        time.sleep(0.15 if size == 15 * PAGE else 0)
        return CONTENT[offset:offset + size]
    return {STATFS: bytes(80), RELEASE: b"", FLUSH: b""}.get(operation, 38)


libc = ctypes.CDLL(None)
kernel = os.open("/dev/fuse", os.O_RDWR)
directory = os.fsencode(sys.argv[1])
os.makedirs(directory, exist_ok=True)
assert libc.mount(b"slow", directory, b"fuse", 0, b"fd=%d,rootmode=40000,user_id=0,group_id=0,allow_other" % kernel) == 0
print(os.getpid(), flush=True)
while 0 not in select.select([0, kernel], [], [])[0]:
    request = os.read(kernel, 1 << 20)
    operation, number, node = struct.unpack_from("=4xIQQ", request)
    if operation not in (FORGET, INTERRUPT, BATCH_FORGET):
        result = answer(operation, node, request[40:])
        error, data = (-result, b"") if isinstance(result, int) else (0, result)
        try:
            os.write(kernel, struct.pack("=IiQ", 16 + len(data), error, number) + data)
        except FileNotFoundError:
            pass  # the caller was killed
libc.umount2(directory, 2)
