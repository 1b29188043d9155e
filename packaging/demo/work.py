#!/usr/bin/python3
"""A program of the demo. Prints "ready", and "correct" after the file NAME.end has appeared.

The variable WORK is "busy", or the MiB that the program takes and its MiB per second, as in "400,20".
"""
import os
import sys
import time

MIB = 1 << 20
STEP_SECONDS = 0.25
STEP_NUMBERS = 2_000_000

work = os.environ["WORK"]
size, rate = (0, 0) if work == "busy" else map(int, work.split(","))
blocks = []
steps = total = 0
print("ready", flush=True)
while not os.path.exists(sys.argv[0] + ".end"):
    if work == "busy":
        steps += 1
        for _ in range(5):
            total += sum(range(STEP_NUMBERS))
    else:
        for _ in range(min(size - len(blocks), int(rate * STEP_SECONDS))):
            blocks.append(bytes([1 + len(blocks) % 255]) * MIB)
        time.sleep(STEP_SECONDS)
is_correct = total == 5 * steps * STEP_NUMBERS * (STEP_NUMBERS - 1) // 2 and all(
    block.count(1 + number % 255) == MIB for number, block in enumerate(blocks)
)
print("correct" if is_correct else "wrong", flush=True)
