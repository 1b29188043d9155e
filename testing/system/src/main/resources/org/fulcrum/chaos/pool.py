"""A pool whose workers compute checksums of a table. They share the table with their parent since the fork."""

import itertools
import multiprocessing
import os
import sys
import time
import zlib

WORKERS = 3
SLICES = 32
SLICE_BYTES = 128 << 10
TASKS_PER_STEP = 6

table = bytearray(os.urandom(SLICES * SLICE_BYTES))


def checksum(index):
    return zlib.crc32(memoryview(table)[index * SLICE_BYTES : (index + 1) * SLICE_BYTES])


def task(index):
    time.sleep(0.1)
    return checksum(index)


def workers():
    return sorted(child.pid for child in multiprocessing.active_children())


expected = [checksum(index) for index in range(SLICES)]
with multiprocessing.get_context("fork").Pool(WORKERS) as pool, open("numbers", "a") as numbers:
    first_workers = workers()
    for step in itertools.count(1):
        indexes = [(step * TASKS_PER_STEP + i) % SLICES for i in range(TASKS_PER_STEP)]
        results = pool.map_async(task, indexes, chunksize=1)
        # A pool replaces a dead worker without a message, and waits for its task for ever.
        while not results.ready() and workers() == first_workers:
            results.wait(1)
        if workers() != first_workers:
            sys.exit(f"step {step}: the workers {first_workers} have become {workers()}")
        if results.get() != [expected[index] for index in indexes]:
            sys.exit(f"step {step}: a worker has a wrong checksum in the slices {indexes}")
        print(step, file=numbers, flush=True)
        if os.path.exists("end"):
            break
sys.exit(7)
