-- Broadcast under each policy that repairs, and the set that only grows.

local lists = require "hearsay.internal.lists"

local GRAPHS = { "star", "ring", "line", "grid", "tree2", "total" }
local IN_MEMORY = { loss = true, restart = true }
local ON_DISK = { loss = true, restart = true, disk = true, new_disk = true, old_disk = true }

local subjects = {}

local function add(name, subject)
  local is_set = subject.script == "challenges/g_set.lua"
  function subject.write(_, text)
    return is_set and { type = "add", element = text } or { type = "broadcast", message = text }
  end
  function subject.lacks(cluster, id, acknowledged)
    local reply, has = assert(cluster.nodes:ask(id, { type = "read" })), {}
    for _, text in ipairs(is_set and reply.value or reply.messages) do
      has[tonumber(text:match("^%d+"))] = true
    end
    return lists.filter(acknowledged, function(write) return not has[write.serial] end)
  end
  subject.name, subject.grows = name, true
  table.insert(subjects, subject)
end

local function add_both(name, script, args, topologies)
  add(name, { script = script, args = args, topologies = topologies, survives = IN_MEMORY })
  add(name .. " durable", { script = script, args = lists.append({ "durable=true" }, args),
    topologies = topologies, survives = ON_DISK })
end

add("3b", { script = "challenges/broadcast_3b.lua", topologies = GRAPHS, survives = {} })
add("3c", { script = "challenges/broadcast_3c.lua", topologies = GRAPHS, survives = IN_MEMORY })
add_both("3d", "challenges/broadcast_3d.lua", {})
add_both("3e", "challenges/broadcast_3e.lua", {})
add_both("g_set", "challenges/g_set.lua", {})
add_both("direct", "challenges/broadcast_3d.lua", { "policy=direct" }, { "total" })
for _, policy in ipairs({ "push", "batch", "push_pull", "anti_entropy", "plumtree" }) do
  add_both(policy, "challenges/broadcast_3d.lua", { "policy=" .. policy }, GRAPHS)
end

return subjects
