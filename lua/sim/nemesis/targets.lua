--- Chooses the nodes that a fault affects.
-- @module sim.nemesis.targets

local lists = require "sim.base.lists"

local targets = {}

-- The sizes from which a random group of nodes is chosen, as in Jepsen's nemesis. A size of 0 is
-- raised to 1.
local GROUPS = {
  { "one node", function() return 1 end },
  { "a minority third", function(n) return (n - 1) // 3 end },
  { "a minority", function(n) return n // 2 end },
  { "a majority", function(n) return n // 2 + 1 end },
  { "all nodes", function(n) return n end },
  { "some nodes", function(n, random) return random:upto(n) end },
}

--- Chooses a random group of nodes, of a random size.
---@param ids string[] node ids
---@param random table a stream, see hearsay.random
---@return string[] # at least one of the ids
---@return string # a description: the ids of a small group, or else words such as "a majority"
function targets.draw(ids, random)
  local name, size = table.unpack(GROUPS[random:upto(#GROUPS)])
  local shuffled = random:shuffle({ table.unpack(ids) })
  local group = table.move(shuffled, 1, math.max(1, size(#shuffled, random)), 1, {})
  return group, #group <= 3 and table.concat(group, ", ") or name
end

--- Returns the nodes that --faults named, or else a random group. Also returns a description of
--- those nodes.
---@param ids string[]
---@param random table
---@param chosen table? the named nodes; the list has a `name` if --faults named a group such as
---   "tokyo"
---@return string[]
---@return string
function targets.chosen_or_drawn(ids, random, chosen)
  if chosen then
    return lists.append({}, chosen), chosen.name or table.concat(chosen, ", ")
  end
  return targets.draw(ids, random)
end

--- The nodes that are not in a group.
---@param ids string[]
---@param group string[]
---@return string[]
function targets.others(ids, group)
  local is_in = {}
  for _, id in ipairs(group) do
    is_in[id] = true
  end
  return lists.filter(ids, function(id) return not is_in[id] end)
end

--- Picks a random item of a list.
---@generic T
---@param random table
---@param list T[]
---@return T
function targets.pick(random, list)
  return list[random:upto(#list)]
end

--- Aims at the sender of a message, or less often at its receiver.
---@param random table
---@param message sim.Sighting
---@return string
function targets.mostly_sender(random, message)
  return message.peer and random:unit() < 0.3 and message.peer or message.src
end

--- Aims at the sender or the receiver of a message.
---@type sim.Aim
function targets.either_end(random, _, message)
  return { targets.pick(random, { message.src, message.peer }) }
end

--- Aims at the link that a message takes, or less often at the link that its reply will take.
---@type sim.Aim
function targets.link(random, _, message)
  if random:unit() < 0.3 then
    return { message.dest }, { message.src }
  end
  return { message.src }, { message.dest }
end

return targets
