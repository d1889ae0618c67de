"""What the programs of this folder share: a node as people write it in Python, with one quirk or none.

A program is run with the name of its quirk as its argument;
../runs/conformance_spec.lua has the list."""

import json
import sys
import threading

quirk = sys.argv[1] if len(sys.argv) > 1 else ""
lock = threading.Lock()
id, peers = None, []
handlers, callbacks, last_msg_id = {}, {}, 2**63 if quirk == "wide ids" else 0


def on(name):
    def register(handler):
        handlers[name] = handler
        return handler
    return register


def write(message):
    end = "\r\n" if quirk == "crlf" else "\n"
    sys.stdout.write(json.dumps(message) + end)
    if quirk != "no flush":
        sys.stdout.flush()


def send(dest, body, src=None):
    write({"src": src or id, "dest": dest, "body": body})


def reply(request, body):
    send(request["src"], {**body, "msg_id": last_msg_id, "in_reply_to": request["body"]["msg_id"]})


def call(dest, body, callback):
    global last_msg_id
    last_msg_id += 1
    callbacks[last_msg_id] = callback
    send(dest, {**body, "msg_id": last_msg_id})


def later(seconds, action):
    def run():
        with lock:
            action()
    timer = threading.Timer(seconds, run)
    timer.daemon = True
    timer.start()


def run():
    global id, peers
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        with lock:
            if body["type"] == "init":
                id = body["node_id"]
                peers = [peer for peer in body["node_ids"] if peer != id]
                reply(message, {"type": "init_ok"})
            elif "in_reply_to" in body:
                callbacks.pop(body["in_reply_to"], lambda _: None)(body)
            elif quirk == "threads":
                later(0, lambda message=message: handlers[message["body"]["type"]](message))
            else:
                handlers[body["type"]](message)
