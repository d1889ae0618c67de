-- The protocols that must deliver everything without further requests. Each subject has a script in
-- the folder `nodes`, its arguments, and the nodes that a storm may restart:
--
--     "any"       the nodes keep their state on disk
--     "readers"   only those that take no add in this storm, since a node forgets its state
--     nil         none, since the protocol does not refill a node that has forgotten its state

local lists = require "hearsay.internal.lists"

local subjects = {}

local function add(name, script, args, restarts)
  table.insert(subjects, { name = name, script = ("tests/lua/protocols/silence/nodes/%s.lua")
    :format(script), args = args, restarts = restarts })
end

local function add_both(name, script, args)
  add(name, script, args, "readers")
  add(name .. " durable", script, lists.append({ "durable=true" }, args), "any")
end

add_both("hub", "policy", { "policy=hub" })
add("hub with long rounds", "policy", { "policy=hub", "window=1.5" }, "readers")
add_both("direct", "policy", { "policy=direct" })
add_both("direct with a window", "policy", { "policy=direct", "window=0.3" })
for _, policy in ipairs({ "batch", "push", "plumtree", "push_pull", "anti_entropy" }) do
  add_both(policy, "policy", { "policy=" .. policy, "topology=line" })
end

add("outbox", "outbox", {})
add_both("outbox with snapshots", "outbox", { "snapshot=true" })

for _, name in ipairs({ "g_set", "g_counter", "pn_counter", "lww_register", "or_set", "map" }) do
  add_both(name, "crdt", { "type=" .. name })
end

add("raft", "raft", {})
add("raft durable", "raft", { "durable=true" }, "any")

return subjects
