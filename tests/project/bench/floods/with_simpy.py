"""The flood in SimPy: a process and a store for each node. See node.lua."""
import sys

import simpy

with open(sys.argv[1]) as file:
    neighbours = [[int(word) for word in line.split()] for line in file]
env = simpy.Environment()
inboxes = [simpy.Store(env) for _ in neighbours]
delivered = 0


def send(delay, to, message):
    env.timeout(delay).callbacks.append(lambda _: inboxes[to].put(message))


def node(own):
    global delivered
    seen = set()
    while True:
        sender, value = yield inboxes[own].get()
        delivered += sender is not None
        if value not in seen:
            seen.add(value)
            for other in neighbours[own]:
                if other != sender:
                    send(0.01, other, (own, value))


for own in range(len(neighbours)):
    env.process(node(own))
for value in range(1, int(sys.argv[2]) + 1):
    send(value * 0.1, value % len(neighbours), (None, value))
env.run()
print(delivered)
