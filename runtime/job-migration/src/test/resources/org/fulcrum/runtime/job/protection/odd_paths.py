"""Changes files through odd paths: long names, loops of links, removed directories and links of /proc."""
import ctypes
import os
import random

libc = ctypes.CDLL(None)
descriptors = []
NAMES = [b"a", b"a", b"b", b"b", b"c", b".", b"", b"a (deleted)", b" (deleted)", b"self", b"\n", b"\xff%s%n",
         b"x" * 255, b"x" * 256]
AT_FDCWD = -100


def relative(r):
    """Returns a path that cannot lead above its start."""
    names = [r.choice(NAMES) for _ in range(r.choice([1, 1, 1, 2, 2, 3, 20]))]
    padding = r.choice([b""] * 8 + [b"/" * 3000, b"./" * 2040, b"./" * 2047, b"./" * 3000])
    return b"./" + padding + b"/".join(names) + r.choice([b"", b"", b"", b"/", b"/."])


def path(r):
    starts = [b""] * 5 + [os.getcwdb() + b"/", b"/proc/self/cwd/", b"/proc/thread-self/cwd/",
                          b"/proc/self/root" + os.getcwdb() + b"/", b"../" + os.path.basename(os.getcwdb()) + b"/"]
    return r.choice(starts + [b"/proc/self/fd/%d/" % fd for fd in descriptors]) + relative(r)


def change(r):
    def at():
        return r.choice([AT_FDCWD] * 3 + [-1, 999] + descriptors), path(r)

    def remember(fd):
        if fd >= 0:
            descriptors.append(fd)
            libc.write(fd, b"new", 3)
        if len(descriptors) > 4:
            os.close(descriptors.pop(0))

    r.choice([
        lambda: libc.mkdirat(*at(), 0o755),
        lambda: remember(libc.openat(*at(), os.O_WRONLY | os.O_CREAT | r.choice([0, os.O_TRUNC, os.O_NOFOLLOW]), 0o644)),
        lambda: remember(libc.openat(*at(), r.choice([os.O_PATH, os.O_PATH | os.O_NOFOLLOW, os.O_RDONLY]))),
        lambda: libc.symlinkat(relative(r), *at()),
        lambda: libc.renameat(*at(), *at()),
        lambda: libc.unlinkat(*at(), r.choice([0, 0x200])),
        lambda: libc.truncate(path(r), ctypes.c_long(r.randrange(9))),
        lambda: libc.unlinkat(AT_FDCWD, ctypes.c_void_p(r.choice([0, 1, -1])), 0),
    ])()


def run(seed, count):
    r = random.Random(seed)
    for _ in range(count):
        change(r)
    while descriptors:
        os.close(descriptors.pop())
