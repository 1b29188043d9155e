"""A protected job that changes files in its working directory. The result depends only on the number of steps.

  files.py DIRECTORY   runs until DIRECTORY has the file end, and reports to DIRECTORY/trace0 that it runs
  files.py STEPS       makes this many steps without pauses

In a job with two nodes, the second part makes every other group of steps, and reports to DIRECTORY/trace1.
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
STEPS_PER_PART = 4


def node_name():
    """A part keeps its host name, so it must find its node by the node's own run directory."""
    return os.readlink("/run/fulcrum/chaos-node")


def report(trace):
    """Needs neither the shared storage nor the guard, so a copy that has outlived its lease still reports."""
    for number in itertools.count():
        # Each copy but the first has a private /tmp with a new name. The clocks of two copies can be equal.
        with open("/proc/self/mountinfo") as mounts:
            private = re.search(r"/fulcrum-job-[\w-]+-(\w+)/", mounts.read())
        copy = private[1] if private else "first"
        os.write(trace, f"{os.environ['FULCRUM_JOB']} {node_name()} {copy} {number}\n".encode())
        time.sleep(PAUSE_SECONDS)


def step(number, numbers, table):
    choice = random.Random(number)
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
    return f"step {number}"


def start_reports(path):
    threading.Thread(target=report, args=(os.open(path, os.O_WRONLY | os.O_APPEND),), daemon=True).start()


def shared_step(number, numbers, table):
    """The other node must see the results."""
    line = step(number, numbers, table)
    os.fsync(numbers)
    os.fsync(table)
    return line


def serve(control, directory):
    os.chdir(directory)
    numbers = open("numbers", "ab", buffering=0)
    table = os.open("table", os.O_RDWR)
    start_reports(f"{control}/trace1")
    for line in sys.stdin:
        print(shared_step(int(line), numbers, table), flush=True)


def stepper_with_second_part(control, host):
    second = subprocess.Popen(["ssh", host, "umask 22;", sys.executable, "-I", __file__, control, os.getcwd()],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def make_step(number, numbers, table):
        if number // STEPS_PER_PART % 2 == 0:
            return shared_step(number, numbers, table)
        print(number, file=second.stdin, flush=True)
        return second.stdout.readline().strip()

    return make_step


def main(argument):
    is_undisturbed = argument.isdigit()
    with open("sum", "x") as first:
        print(0, file=first)
    numbers = os.fdopen(os.open("numbers", os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_EXCL, 0o666), "ab", buffering=0)
    table = os.open("table", os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o644)
    hosts = os.environ.get("FULCRUM_NODES", "").split(",")
    make_step = stepper_with_second_part(argument, hosts[1]) if len(hosts) > 1 else step
    if not is_undisturbed:
        start_reports(f"{argument}/trace0")
    for number in itertools.count(1):
        print(make_step(number, numbers, table))
        if number == int(argument) if is_undisturbed else os.path.exists(f"{argument}/end"):
            return STATUS
        if not is_undisturbed:
            time.sleep(PAUSE_SECONDS)


sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else serve(*sys.argv[1:]))
