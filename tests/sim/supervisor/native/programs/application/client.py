"""A client program for echo, which asks answers.py first. An argument names a mistake."""
import http.client
import json
import os
import sys
import time

mistake = "".join(sys.argv[1:])


def answer(body):
    connection = http.client.HTTPConnection(body["node"], 80, timeout=1)
    connection.request("GET", "/")
    connection.getresponse().read()
    if mistake == "crash" and body["type"] == "echo":
        return body["missing"]
    return {"type": body["type"] + "_ok", "echo": body.get("echo")}


for line in sys.stdin:
    request = json.loads(line)
    print("got", request["body"]["type"], file=sys.stdout if mistake == "prints" else sys.stderr,
          flush=True)
    os.write(1, b'{"src": "%s", ' % request["dest"].encode())  # segments come before the rest
    try:
        reply = answer(request["body"])
    except OSError as error:
        reply = {"type": "error", "code": 13, "text": repr(error)}
    if mistake != "anonymous":
        reply["in_reply_to"] = request["body"]["msg_id"]
    time.sleep(0.001)
    os.write(1, json.dumps({"dest": request["src"], "body": reply})[1:].encode() + b"\n")
