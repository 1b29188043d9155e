"""The steps of programs that share a directory."""
import contextlib
import fcntl
import os
import random
import sqlite3

locks = []


def write(name, text, mode="w"):
    with open(name, mode) as file:
        file.write(text)


def append(name, text):
    write(name, text, "a")


def replace(name, text):
    write(name + ".new", text)
    os.rename(name + ".new", name)


def read(name, mode="r"):
    with open(name, mode) as file:
        return file.read()


def lock(name):
    locks.append(os.open(name, os.O_RDONLY | os.O_CREAT, 0o644))
    fcntl.flock(locks[-1], fcntl.LOCK_EX | fcntl.LOCK_NB)


def unlock():
    while locks:
        os.close(locks.pop())


def sql(statement):
    with contextlib.closing(sqlite3.connect("db", isolation_level=None)) as database:
        return database.execute(statement).fetchall()


def share(seed, line):
    """Makes one random step. All bytes that it writes are the given line."""
    r = random.Random(seed)
    name = r.choice(["a", "b", "c", "e", "d/a", "d/b"])
    line += "\n"
    with contextlib.suppress(OSError):
        r.choice([
            lambda: read(name, r.choice(["r", "r+"])),
            lambda: write(name, line, r.choice("wx")),
            lambda: replace(name, line),
            lambda: append(name, line),
            lambda: append(name, line),
            lambda: (unlock(), lock(name)),
            lambda: os.unlink(name),
            lambda: os.mkdir("d"),
        ])()
