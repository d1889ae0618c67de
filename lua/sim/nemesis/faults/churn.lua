--- The fault churn: nodes keep leaving and returning.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local stops = require "sim.nemesis.stops"

local AWAY = 0.1 -- of the nodes are away at a time, on average
local DEFAULT_RATE = 0.02 -- of the nodes leave each second

---@param random hearsay.random.random
---@param mean number
---@return number seconds
local function exponential(random, mean)
  return math.min(1e9, -math.log(1 - random:unit()) * mean)
end

---@type sim.Fault
return {
  help = "nodes join late, leave and return without their memory, at --churn-rate",
  strikes = "nodes", takes_nodes = true, is_lasting = true, is_special = true,
  erases_memory = true, repeats_setup = true,
  effect = { verb = "killed", noun = "node" },
  begin = function(cluster, random, nodes)
    local world, ids = cluster.world, nodes or cluster.nodes
    local rate = cluster.churn_rate or DEFAULT_RATE * #ids
    local mean_away = AWAY * #ids / rate
    local returns, is_over = {}, false -- by id
    local absences, began_us = json.array(), world:now_us()
    local function come_back(id)
      local start = returns[id]
      returns[id] = nil
      return start and start()
    end
    local function leave(id)
      if not returns[id] and world:is_running(id) then
        local start = stops.take_away(cluster, id)
        local absence = { node = id, from_us = world:now_us() - began_us }
        absences[#absences + 1] = absence
        returns[id] = function()
          absence.to_us = world:now_us() - began_us
          start()
        end
        world:after(exponential(random, mean_away), function() come_back(id) end)
      end
    end
    local function leave_later()
      world:after(exponential(random, 1 / rate), function()
        if not is_over then
          leave(ids[random:upto(#ids)])
          leave_later()
        end
      end)
    end
    local late = random:shuffle(lists.append({}, ids))
    for i = 1, math.ceil(AWAY * #ids) do
      leave(late[i])
    end
    leave_later()
    return ("%.3g nodes leave each second, for %.3g s on average"):format(rate, mean_away),
      function()
        is_over = true
        for _, id in ipairs(ids) do
          come_back(id)
        end
      end, nil, nil, { absences = absences, effects = function() return #absences end }
  end,
}
