"""Transactions over registers or lists, in the memory of one node."""

import node

values = {}


@node.on("txn")
def txn(message):
    done = []
    for name, key, value in message["body"]["txn"]:
        if name == "r":
            value = values.get(key)
        elif name == "append":
            values[key] = values.get(key, []) + [value]
        elif node.quirk != "forgets" or value % 3:
            values[key] = value
        done.append([name, str(key) if node.quirk == "text keys" else key, value])
    if node.quirk == "reads only":
        done = [op for op in done if op[0] == "r"]
    node.reply(message, {"type": "txn_ok", "txn": done})


node.run()
