"""Requests and replies of one line. It uses only built-in modules, so that it starts fast."""
import _socket as socket
import _thread as thread


class Link:
    def __init__(self, sock):
        self.sock, self.rest = sock, b""

    def send(self, *words):
        self.sock.sendall(" ".join(map(str, words)).encode() + b"\n")

    def receive(self):
        while b"\n" not in self.rest:
            data = self.sock.recv(65536)
            if not data:
                raise ConnectionError("closed")
            self.rest += data
        line, self.rest = self.rest.split(b"\n", 1)
        return line.decode().split()


def connect(host):
    sock = socket.socket()
    sock.settimeout(1)
    sock.connect((host, 8000))
    return Link(sock)


def serve(address, handle):
    def converse(link):
        session = {}
        try:
            while True:
                request = link.receive()
                try:
                    reply = ["ok", *(handle(session, *request) or [])]
                except OSError as error:
                    reply = ["no", error]
                link.send(*reply)
        except OSError:
            link.sock.close()

    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, 8000))
    listener.listen(128)
    while True:
        thread.start_new_thread(converse, (Link(socket.socket(fileno=listener._accept()[0])),))
