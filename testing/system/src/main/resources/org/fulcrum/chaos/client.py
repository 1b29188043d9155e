"""Counts through a server that grants one licence. A lost connection must report a reset, and free the licence."""
import itertools
import os
import socket
import sys
import time


def connect():
    link = socket.create_connection((os.environ["HOST"], int(os.environ["PORT"])))
    link.sendall(f"licence {os.getcwd()}\n".encode())
    return link


server = connect()
with open("numbers", "ab", 0) as numbers:
    for number in itertools.takewhile(lambda _: not os.path.exists("end"), itertools.count(1)):
        answer = None
        while answer is None:
            try:
                server.sendall(b"%d\n" % number)
                answer = server.recv(99)
            except ConnectionResetError:
                server = connect()
        assert answer, "the connection has ended without a reset, or the licence is taken"
        numbers.write(answer)
        time.sleep(1.5)
sys.exit(7)
