"""Unique ids from a file. The argument names the way in which the nodes use it."""
import fcntl
import json
import os
import sys

def append(path="counter"):
    with open(path, "a") as file:
        file.write(".")
        return file.tell()

def lock():
    with open("lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        return append()

def read():
    return append() if me == "n0" else open("counter").read()

def crash():
    return 1 / (3 - append())

def own():
    append("debug.log")
    with open(me, "a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        return [me, append(me)]

def cached():
    append("deno/gen")
    with open("deno/lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
    return [me, append(me)]

if sys.argv[1] == "cached":
    os.makedirs("deno", exist_ok=True)

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = globals()[sys.argv[1]]()
    elif sys.argv[1] == "read" and me == "n0":
        append()
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
