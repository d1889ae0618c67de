"""A counter in one key of a store that Maelstrom offers."""

import node

store = "lin-kv"


@node.on("add")
def add(message):
    def compare(value):
        total = value.get("value", 0)

        def done(answer):
            if answer["type"] == "cas_ok":
                if node.quirk == "refuses":  # although it has been done
                    node.reply(message, {"type": "error", "code": 14, "text": "not done"})
                else:
                    node.reply(message, {"type": "add_ok"})
            elif node.quirk == "reads errors":
                compare({"value": int(answer["text"].split()[2])})  # current value 7 is not 0
            else:
                add(message)
        node.call(store, {"type": "cas", "key": "total", "from": total,
                          "to": total + message["body"]["delta"],
                          "create_if_not_exists": True}, done)
    if node.quirk == "reads errors":
        return compare({})
    node.call(store, {"type": "read", "key": "total"}, compare)


@node.on("read")
def read(message):
    def answer(value):
        total = value.get("value", 0)
        node.reply(message, {"type": "read_ok",
                             "value": float(total) if node.quirk == "floats" else total})
    node.call(store, {"type": "read", "key": "total"}, answer)


node.run()
