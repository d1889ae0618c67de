"""The application: a pool of connections, a circuit breaker, request ids, and a cache."""
import posix as os
import sys
import time

import lines

address, mistake, writes = sys.argv[1:4]
idle, slots, unsent = [], [None] * 16, []
failures, broken_until, has_broken = 0, 0, False
cached, cached_until = [], 0
cache_clock = time.time if mistake == "cache-clock" else time.monotonic
prefix = address if mistake == "request-ids" else os.urandom(8).hex()  # a restart repeats them
numbers = iter(range(10**9))


def ask(link, *words):
    link.unread += 1
    link.send(*words)
    while link.unread:
        reply = link.receive()
        link.unread = 0 if mistake == "late-reply" else link.unread - 1  # it takes the first one
    if reply[0] != "ok":
        raise PermissionError(reply[1])
    return reply[1:]


def take_link():
    while idle:
        link, since = idle.pop()
        if time.monotonic() < since + 10:
            return link
    link = lines.connect(b"db")
    link.unread = 0
    return link


def note_failure():
    global failures, broken_until, has_broken
    failures += 1
    if failures >= 5 and time.monotonic() >= broken_until:
        is_final = mistake == "breaker" and has_broken  # its timer works only once
        failures, broken_until, has_broken = 0, time.monotonic() + (1e9 if is_final else 1), True


def with_link(work):
    global failures
    if time.monotonic() < broken_until or not slots:
        raise OSError("unavailable")
    slot, link = slots.pop(), None
    try:
        link = take_link()
        result = work(link)
    except OSError as error:
        if link and isinstance(error, TimeoutError) and mistake in ("late-reply", "open-transaction"):
            idle.append((link, time.monotonic()))
        if link or mistake != "leaked-slot":  # it forgets the slot if it could not connect
            slots.append(slot)
        if not isinstance(error, PermissionError):
            note_failure()
        raise
    failures = 0
    slots.append(slot)
    idle.append((link, time.monotonic()))
    return result


def store(link, value):
    request_id = f"{prefix}-{next(numbers)}"
    if writes == "leased":
        ask(link, "lock", request_id)
        ask(link, "replace", request_id, *ask(link, "read"), value)
    elif writes == "transactions" and int(value) % 2 == 0:
        ask(link, "begin")
        ask(link, "add", value, request_id, time.time())
        ask(link, "commit")
    else:
        ask(link, "add", value, request_id, time.time())


def add(value):
    try:
        with_link(lambda link: store(link, value))
    except OSError:
        if mistake != "write-behind":  # it acknowledges a value that it has only in memory
            raise
        unsent.append(value)
        return False
    return True


def handle(_session, verb, *words):
    global cached, cached_until
    while unsent and add(unsent.pop()):
        pass
    if verb == "add":
        add(*words)
        return None
    if cache_clock() >= cached_until:
        cached = sorted(set(with_link(lambda link: ask(link, "read"))))
        cached_until = cache_clock() + 0.5
    return cached


lines.serve(address, handle)
