"""Prints the seconds of CRIU's dump, of the dump with its sync, and of the restore. criu.sh runs it as process 1."""

import os
import shutil
import subprocess
import time

IMAGES = "/tmp/images"


def seconds_of(command):
    start = time.monotonic()
    subprocess.run(command, shell=True, check=True, stderr=subprocess.DEVNULL)
    return time.monotonic() - start


def drop_from_cache(path):
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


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


program = start_program()
os.mkdir(IMAGES)
pause = seconds_of(f"criu dump -t {program.pid} -D {IMAGES}")
sync = seconds_of(f"sync {IMAGES}/*")
program.wait()
for image in os.scandir(IMAGES):
    drop_from_cache(image.path)
restore = seconds_of(f"criu restore -d -D {IMAGES}")
shutil.rmtree(IMAGES)
os.sync()
print(pause, pause + sync, restore)
