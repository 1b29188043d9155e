"""Changes the files in the working directory at random. Most calls fail, which a rollback must bear too."""
import ctypes
import fcntl
import mmap
import os
import random
import shutil
import socket

libc = ctypes.CDLL(None)
descriptors, mappings = [], []


def remember(items, item, close):
    items.append(item)
    if len(items) > 4:
        close(items.pop(0))


def change(r):
    def name():
        return "/".join(r.choice("abc") for _ in range(r.choice([1, 1, 2, 2, 3])))

    def opened():
        flags = r.choice([os.O_WRONLY, os.O_RDWR]) | os.O_CREAT | r.choice([0, os.O_TRUNC, os.O_APPEND, os.O_EXCL])
        remember(descriptors, os.open(name(), flags, 0o644), os.close)
        return descriptors[-1]

    def descriptor():
        return r.choice(descriptors) if descriptors else opened()

    def write_after(step):
        fd = descriptor()
        step(fd)
        os.write(fd, data)

    def write_mapping():
        mapping = r.choice(mappings)
        if mapping.size() >= len(mapping):
            mapping[r.randrange(len(mapping))] = r.randrange(256)

    def bind():
        with socket.socket(socket.AF_UNIX) as server:
            server.bind(name())

    data, offset = r.randbytes(r.choice([5, 3000, 100000])), r.randrange(150000)
    steps = [
        lambda: os.mkdir(name()),
        lambda: os.mkdir(name()),
        lambda: os.write(opened(), data),
        lambda: os.write(opened(), data),
        lambda: os.write(opened(), data),
        lambda: os.rename(name(), name()),
        lambda: os.rename(name(), name()),
        lambda: os.unlink(name()),
        lambda: os.rmdir(name()),
        lambda: r.random() < 0.2 and shutil.rmtree(name()),
        lambda: r.random() < 0.3 and os.symlink(r.choice("abc"), name()),
        lambda: r.random() < 0.1 and bind(),
        lambda: os.truncate(name(), offset),
        lambda: os.ftruncate(descriptor(), offset),
        lambda: os.write(descriptor(), data),
        lambda: write_after(lambda fd: os.lseek(fd, offset, os.SEEK_SET)),
        lambda: write_after(lambda fd: os.lseek(fd, -offset // 50, r.choice([os.SEEK_CUR, os.SEEK_END]))),
        lambda: write_after(lambda fd: fcntl.fcntl(fd, fcntl.F_SETFL, 0)),
        lambda: os.pwrite(descriptor(), data, offset),
        lambda: os.pwritev(descriptor(), [data, data], offset),
        lambda: os.copy_file_range(descriptor(), descriptor(), 5000, 0, offset),
        lambda: libc.fallocate(descriptor(), 3, ctypes.c_long(offset), ctypes.c_long(9000)),
        lambda: os.close(os.open(f"/dev/fd/{descriptor()}", os.O_WRONLY | os.O_TRUNC)),
        lambda: remember(mappings, mmap.mmap(descriptor(), 0), mmap.mmap.close),
        lambda: mappings and write_mapping(),
        lambda: os.chmod(name(), r.choice([0o700, 0o755, 0o755, 0o500])),
        lambda: os.utime(name(), ns=(offset, offset)),
    ]
    try:
        r.choice(steps)()
    except (OSError, ValueError):
        pass


def run(seed, count):
    r = random.Random(seed)
    for _ in range(count):
        change(r)
