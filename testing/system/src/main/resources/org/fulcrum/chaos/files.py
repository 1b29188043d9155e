"""A protected job that changes files in its working directory. The result depends only on the number of steps.

  files.py DIRECTORY   runs until DIRECTORY has the file end, and reports to DIRECTORY/trace that it runs
  files.py STEPS       makes this many steps without pauses
"""

import itertools
import os
import random
import re
import shutil
import subprocess
import sys
import threading
import time

PAUSE_SECONDS = 0.3
STATUS = 7


def report(trace):
    """Needs neither the shared storage nor the guard, so a copy that has outlived its lease still reports."""
    for number in itertools.count():
        # Each copy but the first has a private /tmp with a new name. The clocks of two copies can be equal.
        with open("/proc/self/mountinfo") as mounts:
            private = re.search(r"/fulcrum-job-[\w-]+-(\w+)/", mounts.read())
        copy = private[1] if private else "first"
        os.write(trace, f"{os.environ['FULCRUM_JOB']} {os.uname().nodename} {copy} {number}\n".encode())
        time.sleep(PAUSE_SECONDS)


def step(number, numbers, table):
    choice = random.Random(number)
    print("step", number)
    numbers.write(f"{number}\n".encode())
    os.pwrite(table, choice.randbytes(100), choice.randrange(200_000))
    with open("sum") as old, open("sum.new", "w") as new:
        print(int(old.read()) + number, file=new)
    os.rename("sum.new", "sum")
    with open("log", "a") as log:
        print(number, file=log)
    if number % 5 == 0:
        os.mkdir(f"part{number}")
        os.rename("log", f"part{number}/log")
        subprocess.run(["gzip", "-n", f"part{number}/log"], check=True)
    if number % 5 == 2 and number > 30 and choice.random() < 0.8:
        shutil.rmtree(f"part{number - 27}")


def main(argument):
    is_undisturbed = argument.isdigit()
    with open("sum", "x") as first:
        print(0, file=first)
    numbers = open("numbers", "xb", buffering=0)
    table = os.open("table", os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o644)
    if not is_undisturbed:
        trace = os.open(f"{argument}/trace", os.O_WRONLY | os.O_APPEND)
        threading.Thread(target=report, args=(trace,), daemon=True).start()
    for number in itertools.count(1):
        step(number, numbers, table)
        if number == int(argument) if is_undisturbed else os.path.exists(f"{argument}/end"):
            return STATUS
        if not is_undisturbed:
            time.sleep(PAUSE_SECONDS)


sys.exit(main(sys.argv[1]))
