"""Stands for a rank whose deputy holds a lock, a pipe, an offset and a timer. Prints the number of faults that it finds."""
import fcntl
import mmap
import os
import signal
import subprocess
import sys
import threading
import time

faults = []
signals = 0


def check(what, is_right):
    if not is_right:
        faults.append(what)


def count_signal(*_):
    global signals
    signals += 1
    with open("signals", "w") as file:
        print(signals, file=file)


def read_pipe():
    for number, line in enumerate(sys.stdin, 1):
        check("pipe", int(line) == number)


with open("numbers", "w") as numbers:
    numbers.writelines(f"{number:07}\n" for number in range(200_000))
signal.signal(signal.SIGUSR1, count_signal)
signal.alarm(3000)
lock = open("lock", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
memory = mmap.mmap(-1, 4096)
memory[:4] = b"kept"
descriptor = os.open("numbers", os.O_RDONLY)
mapped = mmap.mmap(descriptor, 0, flags=mmap.MAP_PRIVATE)
reader = threading.Thread(target=read_pipe)
reader.start()
open("ready", "w").close()

position = 0
clocks = (time.CLOCK_MONOTONIC, time.CLOCK_MONOTONIC_RAW, time.CLOCK_PROCESS_CPUTIME_ID)
before = [0, 0, 0]
while not os.path.exists("go"):
    for _ in range(8):
        check("offset", int(os.read(descriptor, 8)) == position)
        position += 1
    if position == 200_000:
        position = os.lseek(descriptor, 0, os.SEEK_SET)
    now = [time.clock_gettime_ns(clock) for clock in clocks]
    check("clocks", all(later >= earlier for later, earlier in zip(now, before)))
    before = now
    time.sleep(0.005)

reader.join()
try_lock = "import fcntl; fcntl.lockf(open('lock', 'w'), fcntl.LOCK_EX | fcntl.LOCK_NB)"
check("lock", subprocess.run([sys.executable, "-c", try_lock], capture_output=True).returncode != 0)  # comes home
check("memory", memory[:4] == b"kept" and mapped[-8:] == b"0199999\n")
check("alarm", 0 < signal.alarm(0) < 3001)
check("clocks", time.clock_gettime_ns(time.CLOCK_MONOTONIC) >= before[0])
print("faults:", *sorted(set(faults)), len(faults))
