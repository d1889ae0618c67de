"""A server for the tests of clients: HTTP on port 80, an echo of datagrams on port 9, and on port 70
a line that says how to misbehave."""
import http.server
import json
import socket
import struct
import threading
import time

STATE = {}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_PUT(self):
        STATE.update(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.do_GET()

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(json.dumps(STATE).encode())


def echo(udp):
    while True:
        udp.sendto(*udp.recvfrom(70000))


def misbehave(listener):
    while True:
        connection = listener.accept()[0]
        how = connection.recv(100)
        if how == b"reset\n":
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        elif how == b"late\n":
            time.sleep(6)
        elif how != b"close\n":
            connection.send(b"?\0\r\n")
        connection.close()


datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind(("", 9))
threading.Thread(target=echo, args=[datagrams]).start()
threading.Thread(target=misbehave, args=[socket.create_server(("", 70))]).start()
http.server.HTTPServer(("", 80), Handler).serve_forever()
