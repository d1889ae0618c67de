"""Broadcast with a thread for each message. Unacknowledged values go out again every second."""
import json
import random
import sys
import threading
import time

lock, seen, pending, peers, me = threading.Lock(), set(), set(), [], None

def send(dest, **body):
    with lock:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def retry():
    while True:
        time.sleep(1 + random.random() / 10)
        for peer, value in list(pending):
            send(peer, type="gossip", message=value)

def handle(src, body):
    global me, peers
    kind, more = body["type"], {}
    if kind == "init":
        me = body["node_id"]
    elif kind == "topology":
        peers = body["topology"][me]
    elif kind == "read":
        more = {"messages": list(seen)}
    elif kind == "gossip_ok":
        return pending.discard((src, body["message"]))
    else:
        value = body["message"]
        if value not in seen:
            seen.add(value)
            for peer in set(peers) - {src}:
                pending.add((peer, value))
                send(peer, type="gossip", message=value)
        if kind == "gossip":
            return send(src, type="gossip_ok", message=value)
    send(src, type=kind + "_ok", in_reply_to=body["msg_id"], **more)

threading.Thread(target=retry, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    threading.Thread(target=handle, args=(message["src"], message["body"])).start()
