"""Broadcast: each value to everybody, at once."""

import node

values = []


def add(value):
    if value not in values:
        values.append(value)


@node.on("topology")
def topology(message):
    extra = {"topology": {}} if node.quirk == "extra in topology" else {}
    node.reply(message, {"type": "topology_ok", **extra})
    if node.quirk == "topology twice":
        node.later(1, lambda: node.reply(message, {"type": "topology_ok"}))


@node.on("broadcast")
def broadcast(message):
    body = message["body"]
    add(body["message"])
    for peer in node.peers:
        if node.quirk != "alone":
            node.send(peer, {"type": "tell", "value": body["message"]})
    extra = {"message": body["message"]} if node.quirk == "extra field" else {}
    if node.quirk == "late" and body["message"] % 5 == 4:
        # Its client has given up, and a new one has taken its place.
        node.later(7, lambda: node.reply(message, {"type": "broadcast_ok"}))
    else:
        node.reply(message, {"type": "broadcast_ok", **extra})


@node.on("tell")
def tell(message):
    add(message["body"]["value"])


@node.on("read")
def read(message):
    shown = values
    if node.quirk == "null" and not values:
        shown = None  # a nil slice of Go
    elif node.quirk == "object" and not values:
        shown = {}
    elif node.quirk == "doubled":
        shown = values + values
    node.reply(message, {"type": "read_ok", "messages": shown})


node.run()
