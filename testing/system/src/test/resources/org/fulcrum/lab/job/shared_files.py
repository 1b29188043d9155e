"""Checks its files in the working directory before and after each move: shared_files.py CONTROL-DIRECTORY MOVES

Overwrites, appends and reads back, through descriptors that stay open and through new ones. Prints a line per visit.
"""

import fcntl
import mmap
import os
import pathlib
import socket
import sys
import time

control, moves = pathlib.Path(sys.argv[1]), int(sys.argv[2])
os.mkdir("below")
closed = pathlib.Path("below/closed")
kept = os.open("kept", os.O_RDWR | os.O_CREAT)
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
reader = os.open("log", os.O_RDONLY)
deleted = os.open("deleted", os.O_RDWR | os.O_CREAT)
os.unlink("deleted")
with open("mapped", "w+b") as file:
    file.truncate(3)
    mapped = mmap.mmap(file.fileno(), 3)
fcntl.lockf(kept, fcntl.LOCK_EX, 2, 50)
fcntl.lockf(kept, fcntl.LOCK_EX, 1, 1)
fcntl.flock(log, fcntl.LOCK_EX)


def expect(name, found, wanted):
    assert found == wanted, f"{name} on {socket.gethostname()}: {found} instead of {wanted}"


def is_locked(name, lock):
    child = os.fork()
    if child == 0:
        try:
            lock(os.open(name, os.O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os._exit(0)
        os._exit(1)
    return os.waitpid(child, 0)[1] == 0


def verify(history):
    expect("kept", os.pread(kept, 99, 0), history[-3:])
    expect("log", os.pread(log, 999, 0), history)
    expect("deleted", os.pread(deleted, 999, 0), history)
    expect("mapped", mapped[:], history[-3:])
    expect("size of closed", closed.stat().st_size, len(history))
    expect("closed", closed.read_bytes(), history)
    visits = len(history) // 3
    expect("new files", [os.path.exists(f"below/{n}") for n in range(visits + 1)], [True] * visits + [False])
    expect("entries", len(os.listdir("below")), visits + 1)
    locked = [at for at in (0, 1, 2, 49, 50, 51, 52) if is_locked("kept", lambda fd, how: fcntl.lockf(fd, how, 1, at))]
    expect("locks", (locked, is_locked("log", fcntl.flock)), ([1, 50, 51], True))


history = b""
for visit in range(moves):
    home = socket.gethostname()
    line = f"{home}{visit}".encode()
    history += line
    os.pwrite(kept, line, 0)
    os.write(log, line)
    os.write(deleted, line)
    mapped[:] = line
    closed.write_bytes(history)
    pathlib.Path(f"below/{visit}").touch()
    print(line.decode(), flush=True)
    verify(history)
    (control / f"ready{visit or ''}").touch()
    while socket.gethostname() == home:
        time.sleep(0.005)
    verify(history)
    expect("reader", os.read(reader, 99), line)
fcntl.lockf(kept, fcntl.LOCK_UN)
fcntl.flock(log, fcntl.LOCK_UN)
expect("released locks", [is_locked("kept", fcntl.lockf), is_locked("log", fcntl.flock)], [False, False])
