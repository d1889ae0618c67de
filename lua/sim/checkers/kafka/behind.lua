--- Finds nodes whose final polls never reach the end of a log. Maelstrom misses this, since it
--- accepts a message as soon as any node shows it.

local sorted = require "hearsay.sorted"

-- a client counts as stuck once its final polls show nothing new for this long
local STUCK_US = 5000000

---@class sim.kafka.Behind
---@field key string
---@field offset integer the highest offset that was acknowledged or polled during the load
---@field reached integer? the highest offset that the client's final polls showed
---@field op {process: integer, node: string, time: integer} the client's last poll

local behind = {}

--- Returns the highest offset of each key in the result of a successful send or poll.
---@param op sim.Operation
---@return table<string, integer>
function behind.highest_offsets(op)
  local highest = {}
  if op.outcome == "ok" and op.f == "send" then
    highest[op.value.key] = op.result
  elseif op.outcome == "ok" and op.f == "poll" then
    for key, shown in pairs(op.result) do
      for _, pair in ipairs(shown) do
        highest[key] = math.max(highest[key] or pair[1], pair[1])
      end
    end
  end
  return highest
end

-- Updates `highest`, which holds the highest offset of each key, with the offsets of an operation.
-- Returns whether any entry has grown.
local function raise(highest, op)
  local has_grown = false
  for key, offset in pairs(behind.highest_offsets(op)) do
    if not highest[key] or offset > highest[key] then
      highest[key], has_grown = offset, true
    end
  end
  return has_grown
end

--- Finds nodes that stay behind the end of a log. A node is behind if all final polls of one of its
--- clients succeeded, but stopped showing new messages before they reached the log's end.
---@param history sim.Operation[]
---@return sim.kafka.Behind[] # one case for each such node
function behind.find(history)
  local ends, clients = {}, {} -- the highest offset by key; the state of the final polls by worker
  for _, op in ipairs(history) do
    if not op.final then
      raise(ends, op)
    elseif op.f == "poll" then
      local client = clients[op.worker] or { reached = {}, news_us = op.invoke_us }
      clients[op.worker], client.last = client, op
      client.has_failed = client.has_failed or op.outcome ~= "ok"
      if raise(client.reached, op) then
        client.news_us = op.invoke_us
      end
    end
  end
  local cases, is_found, keys = {}, {}, sorted.keys(ends)
  for _, worker in ipairs(sorted.keys(clients)) do
    local client = clients[worker]
    local last = client.last
    local is_stuck = not client.has_failed and last.invoke_us - client.news_us >= STUCK_US
    for _, key in ipairs(is_stuck and keys or {}) do
      if not is_found[last.node] and (client.reached[key] or -math.huge) < ends[key] then
        is_found[last.node] = true
        table.insert(cases, { key = key, offset = ends[key], reached = client.reached[key],
          op = { process = last.process, node = last.node, time = last.invoke_us * 1000 } })
      end
    end
  end
  return cases
end

return behind
