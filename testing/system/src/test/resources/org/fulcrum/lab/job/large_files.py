"""Changes large files in a directory until the file `go` exists. Prints the checksums that they must have."""
import hashlib
import mmap
import os
import random
import sys
import time

SIZE = 8 << 20
work = os.getcwd()
os.mkdir(sys.argv[1])
os.chdir(sys.argv[1])
model = {name: bytearray(random.randbytes(SIZE)) for name in ["closed", "mapped", "open", "quiet", "remapped", "renamed"]}
for name, content in model.items():
    with open(name, "wb") as file:
        file.write(content)
opened = open("open", "r+b", 0)
with open("mapped", "r+b") as file:
    mapping = mmap.mmap(file.fileno(), 0)
open(work + "/ready", "w").close()
names = ["renamed", "other"]
while not os.path.exists(work + "/go"):
    offset, data = random.randrange(SIZE - 9), random.randbytes(9)
    for name in ["closed", "mapped", "open", "remapped"]:
        model[name][offset : offset + 9] = data
    mapping[offset : offset + 9] = data
    os.pwrite(opened.fileno(), data, offset)
    with open("closed", "r+b") as file:
        os.pwrite(file.fileno(), data, offset)
    with open("remapped", "r+b") as file, mmap.mmap(file.fileno(), 0) as short:
        short[offset]  # after a read, tmpfs does not notice the write
        short[offset : offset + 9] = data
    os.rename(*names)
    names.reverse()
    time.sleep(0.02)
os.rename(names[0], "renamed")
for name, content in model.items():
    print(f"{hashlib.sha256(content).hexdigest()}  {name}")
