#!/usr/bin/python3
"""Prints the names of the nodes from which a node has received data, one per line.

  members.py SOCKET   the node's local socket (runtime/cluster/protocols.md, "The local socket")

Exit status 1: the node does not answer. The command `fulcrum nodes` would start a JVM for each request.
"""

import json
import socket
import sys

ANSWER_SECONDS = 5


def snapshot(path):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(ANSWER_SECONDS)
        connection.connect(path)
        connection.sendall(b'{"verb":"snapshot"}\n')
        with connection.makefile("rb") as answers:
            return json.loads(answers.readline())["snapshot"]


def main(words):
    if len(words) != 1:
        print(__doc__, file=sys.stderr)
        return 2
    try:
        for node in snapshot(words[0])["nodes"]:
            print(node["name"])
    except (OSError, ValueError, KeyError) as failure:
        print(f"members.py: {words[0]}: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
