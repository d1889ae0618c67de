"""Broadcast with asyncio: a task for each message, and one for each value that a peer is owed."""
import asyncio
import json
import random
import sys

seen, acks, tasks, state = set(), {}, set(), {}


def send(dest, **body):
    print(json.dumps({"src": state["me"], "dest": dest, "body": body}), flush=True)


def spawn(coroutine):
    task = asyncio.ensure_future(coroutine)
    tasks.add(task)
    task.add_done_callback(tasks.discard)


async def gossip(peer, value):
    ack = acks[peer, value] = asyncio.Event()
    while not ack.is_set():
        send(peer, type="gossip", message=value)
        try:
            await asyncio.wait_for(ack.wait(), 1 + random.random() / 10)
        except asyncio.TimeoutError:
            pass


async def handle(src, body):
    kind, value, more = body["type"], body.get("message"), {}
    if kind == "init":
        state["me"] = body["node_id"]
    elif kind == "topology":
        state["peers"] = body["topology"][state["me"]]
    elif kind == "read":
        more = {"messages": list(seen)}
    elif kind == "gossip_ok":
        return acks[src, value].set()
    elif value not in seen:
        seen.add(value)
        for peer in set(state["peers"]) - {src}:
            spawn(gossip(peer, value))
    if kind == "gossip":
        return send(src, type="gossip_ok", message=value)
    send(src, type=kind + "_ok", in_reply_to=body["msg_id"], **more)


async def main():
    loop = asyncio.get_running_loop()
    while line := await loop.run_in_executor(None, sys.stdin.readline):
        message = json.loads(line)
        spawn(handle(message["src"], message["body"]))


asyncio.run(main())
