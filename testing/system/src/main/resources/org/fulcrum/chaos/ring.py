"""A job with several nodes. Messages travel around a ring of TCP connections, with one process per part.

Each process checks the number and all bytes of each message. The first process counts the messages that have returned.
"""
import os
import queue
import random
import socket
import subprocess
import sys
import threading
import time

PORT = 5000
MAX_MESSAGE_BYTES = 100_000
MAX_MESSAGES_IN_RING = 8
PAUSE_SECONDS = 0.05
NODES = os.environ["FULCRUM_NODES"].split(",")


def message(number):
    generator = random.Random(number)
    return generator.randbytes(generator.randint(1, MAX_MESSAGE_BYTES))


def receive(stream):
    """Yields each message, and ends the process at a wrong message."""
    number = 1
    while stream.peek(1):
        expected = message(number)
        if stream.read(len(expected)) != expected:
            fail(f"message {number} is wrong")
        yield expected
        number += 1


def fail(text):
    print(f"{socket.gethostname()}: {text}", file=sys.stderr, flush=True)
    os._exit(1)


def connect(position):
    """Returns the stream from the previous part, and the connection to the next part."""
    with socket.create_server(("", PORT)) as listener:
        while True:
            try:
                onward = socket.create_connection((NODES[(position + 1) % len(NODES)], PORT))
                return listener.accept()[0].makefile("rb"), onward
            except ConnectionRefusedError:
                time.sleep(PAUSE_SECONDS)


def forward(position):
    stream, onward = connect(position)
    for content in receive(stream):
        onward.sendall(content)


def send(onward, in_ring):
    number = 0
    while not os.path.exists("end"):
        number += 1
        in_ring.put(number)
        onward.sendall(message(number))
        time.sleep(PAUSE_SECONDS)
    onward.shutdown(socket.SHUT_WR)


def lead():
    ssh = os.environ["FULCRUM_PART_TOOLS"] + "/bin/ssh"
    others = [
        subprocess.Popen([ssh, "-n", node, sys.executable, "-I", os.path.abspath(__file__), str(position)])
        for position, node in enumerate(NODES[1:], 1)
    ]
    stream, onward = connect(0)
    in_ring = queue.Queue(MAX_MESSAGES_IN_RING)
    threading.Thread(target=send, args=(onward, in_ring), daemon=True).start()
    with open("numbers", "a", buffering=1) as numbers:
        for _ in receive(stream):
            print(in_ring.get(), file=numbers)
    if not in_ring.empty():
        fail(f"message {in_ring.get()} has not returned")
    if any(other.wait() != 0 for other in others):
        fail("the process of another part has failed")
    sys.exit(7)


if len(sys.argv) > 1:
    forward(int(sys.argv[1]))
else:
    lead()
