"""A server for the jobs of a lab. Prints its address and its port, and ends with its standard input.

The first line of a client chooses the service:
  licence NAME  echoes lines. Only one client per name is served, until its connection is reset
  closed        sends a word, and closes the connection
  stream        sends bytes without an end
"""
import socketserver
import subprocess
import sys
import threading
import time

licences = {}


class Client(socketserver.StreamRequestHandler):
    def handle(self):
        service = self.rfile.readline()
        try:
            if service == b"closed\n":
                self.wfile.write(b"farewell")
            elif service == b"stream\n":
                while self.wfile.write(b"x"):
                    time.sleep(0.05)
            elif licences.setdefault(service, threading.Lock()).acquire(timeout=5):
                self.echo(licences[service])
        except ConnectionError:
            pass

    def echo(self, licence):
        try:
            for line in self.rfile:
                self.wfile.write(line)
        except ConnectionResetError:
            licence.release()


server = socketserver.ThreadingTCPServer((subprocess.check_output(["hostname", "-I"], text=True).split()[0], 0), Client)
server.daemon_threads = True
threading.Thread(target=server.serve_forever, daemon=True).start()
print(*server.server_address, flush=True)
sys.stdin.read()
