"""Unique ids with a race: a thread reads the counter, logs, and only then writes it."""
import json
import os
import sys
import threading

state = {"counter": 0}


def handle(message):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        number = state["counter"]
        os.write(2, b"made %d\n" % number)
        state["counter"] = number + 1
        reply["id"] = "%s-%d" % (message["dest"], number)
    answer = {"src": message["dest"], "dest": message["src"], "body": reply}
    os.write(1, json.dumps(answer).encode() + b"\n")


for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line),)).start()
