"""Measures CRIU with the program and the baselines of the bench `images`. criu.sh runs it as process 1."""

import mmap
import os
import shutil
import statistics
import subprocess
import time

SAMPLES = 5
IMAGES = "/tmp/images"
PLAIN = "/tmp/plain"


def seconds_of(command):
    start = time.monotonic()
    subprocess.run(command, shell=True, check=True, stderr=subprocess.DEVNULL)
    return time.monotonic() - start


def drop_from_cache(path):
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def seconds_to_read(path):
    drop_from_cache(path)
    with open(path, "rb", 0) as file, mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE) as memory:
        start = time.monotonic()
        file.readinto(memory)
        return time.monotonic() - start


def start_program():
    program = subprocess.Popen(
        ["python3", "-c", "import os, time; table = os.urandom(1 << 20) * 1024; os.dup2(0, 1); time.sleep(9999)"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )
    program.stdout.read()
    return program


def measure(pid):
    """Returns the ratios of the pause, of the dump with its sync, and of the restore."""
    os.mkdir(IMAGES)
    pause = seconds_of(f"criu dump -t {pid} -D {IMAGES}")
    sync = seconds_of(f"sync {IMAGES}/*")
    os.waitpid(pid, 0)
    write = seconds_of(f"dd if=/dev/zero of={PLAIN} bs=1M count=1024 conv=fsync")
    read = seconds_to_read(PLAIN)
    os.remove(PLAIN)
    for image in os.scandir(IMAGES):
        drop_from_cache(image.path)
    restore = seconds_of(f"criu restore -d -D {IMAGES}")
    shutil.rmtree(IMAGES)
    os.sync()
    return pause / write, (pause + sync) / write, restore / read


version = subprocess.check_output(["criu", "--version"], text=True).split()[1]
program = start_program()
samples = [measure(program.pid) for _ in range(SAMPLES)]
print(f"| CRIU {version}, 1 GiB | median ratio | range | samples |\n|---|---:|---:|---:|")
for name, ratios in zip(["pause / dd", "dump and sync / dd", "restore / read"], zip(*samples)):
    print(f"| {name} | {statistics.median(ratios):.2f} | {min(ratios):.2f} – {max(ratios):.2f} | {SAMPLES} |")
