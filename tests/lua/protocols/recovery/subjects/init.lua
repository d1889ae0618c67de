-- The nodes that must get back to normal. Each file of this folder returns a list of subjects:
--
--   name, script, args   `ONLY=` matches the name
--   survives             a set of: loss, restart, disk (it has one), new_disk, old_disk,
--                        late_messages (of the life before a new disk), low_memory
--   write(write, text)   the body of a request. `write` has `serial` and `node`; the text begins
--                        with the serial
--   lacks(cluster, id, acknowledged)   those of these writes that a node does not show
--   start(cluster)       optional: starts clients of its own
--   check(cluster)       optional: what else is wrong at the end of a run, as a text
--   nodes, topologies    optional lists to draw from
--   grows                whether the state grows with each write
--   acknowledges_copies  whether an acknowledged write outlasts the loss of one node's data
--   copies               how often a value crosses a link, if more than once
--   max_bytes, far       the largest value, and the longest latency in ms, that it is made for

local lists = require "hearsay.internal.lists"

local subjects = {}
for _, file in ipairs({ "sets", "counters", "registers", "maps", "logs", "raft", "lock" }) do
  lists.append(subjects, dofile("tests/lua/protocols/recovery/subjects/" .. file .. ".lua"))
end
return subjects
