"""A durable set with a journal, a lease, and transactions."""
import _thread as thread
import posix as os
import sys
import time

import lines

address, mistake = sys.argv[1:3]
mutex, folder = thread.allocate_lock(), os.open(".", os.O_RDONLY)
request_ids, holder, lease_end, newest = set(), None, 0, 0


def write(values):
    os.write(journal, "".join(f"\n<{value}>\n" for value in values).encode())
    os.fsync(journal)


def compact(values):
    global journal
    name = "journal" if mistake == "rewrite" else "next"  # a kill in between leaves it empty
    journal = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    write(values)
    os.rename(name, "journal")
    os.fsync(folder)


def insert(value):
    write([value])
    if len(items) % 200 == 199:
        compact(items if mistake == "rotation" else items + [value])
    items.append(value)


def add(session, value, request_id, sent_at):
    global newest
    newest = max(newest, float(sent_at))
    if request_id in request_ids or mistake == "last-write-wins" and float(sent_at) < newest - 30:
        return
    request_ids.add(request_id)
    if "open" in session:
        session["open"].append(value)
    else:
        insert(value)


def handle(session, verb, *words):
    global holder, lease_end
    with mutex:
        if verb == "read":
            return list(items)
        if verb == "add":
            add(session, *words)
        elif verb == "begin":
            session.setdefault("open", [])
        elif verb == "commit":
            for value in session.pop("open"):
                insert(value)
        elif verb == "lock":
            if time.monotonic() < lease_end:
                raise OSError("busy")
            holder, lease_end = words[0], time.monotonic() + 3
        elif verb == "replace":
            if holder != words[0] and mistake != "no-fencing":
                raise OSError("fenced")
            items[:], lease_end = words[1:], 0
            compact(items)


with open("journal", "a+", errors="replace") as file:
    file.seek(0)
    items = [word[1:-1] for word in file.read().split()
             if word[0] + word[-1] == "<>" and word[1:-1].isdigit()]
compact(items)
lines.serve(address, handle)
