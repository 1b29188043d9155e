"""Reads a file with O_DIRECT into the slots of a large buffer. The device then writes past the page tables.

Each slot is checked after its read, and again before the next read. So a stale page shows even if the move comes
between the two checks.
"""

import itertools
import mmap
import os
import sys
import time

BLOCK_BYTES = 4096
CHUNK_BLOCKS = 256
CHUNK_BYTES = CHUNK_BLOCKS * BLOCK_BYTES
SLOTS = 16
CHUNKS = SLOTS + 1  # so each read changes the content of its slot


def blocks(read):
    first = read % CHUNKS * CHUNK_BLOCKS
    return [b"%8d" % number * (BLOCK_BYTES // 8) for number in range(first, first + CHUNK_BLOCKS)]


def check(read):
    for index, expected in enumerate(blocks(read)):
        start = read % SLOTS * CHUNK_BYTES + index * BLOCK_BYTES
        if buffer[start : start + BLOCK_BYTES] != expected:
            sys.exit(f"read {read}: block {index} is wrong, and begins with {buffer[start : start + 8]}")


with open("input", "wb") as file:
    for chunk in range(CHUNKS):
        file.writelines(blocks(chunk))
source = os.open("input", os.O_RDONLY | os.O_DIRECT)
buffer = mmap.mmap(-1, SLOTS * CHUNK_BYTES, mmap.MAP_PRIVATE)
with open("numbers", "a") as numbers:
    for read in itertools.count():
        if read >= SLOTS:
            check(read - SLOTS)
        slot = memoryview(buffer)[read % SLOTS * CHUNK_BYTES :][:CHUNK_BYTES]
        if os.preadv(source, [slot], read % CHUNKS * CHUNK_BYTES) != CHUNK_BYTES:
            sys.exit(f"read {read} was short")
        check(read)
        print(read + 1, file=numbers, flush=True)
        if os.path.exists("end"):
            break
        time.sleep(0.05)
os.remove("input")
sys.exit(7)
