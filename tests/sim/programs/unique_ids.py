"""Unique ids: of 128 bits, as integers."""

import uuid
import node


@node.on("generate")
def generate(message):
    value = uuid.uuid4().int
    if node.quirk == "floats":
        value = float(value % 7)
    elif node.quirk == "64 bits":
        value = value >> 64
    elif node.quirk == "objects":
        value = {"node": node.id, "number": message["body"]["msg_id"] % 3}
    elif node.quirk == "mixed":
        value = [value % 1000003, str(value)][value % 2]
    node.reply(message, {"type": "generate_ok", "id": value})


node.run()
