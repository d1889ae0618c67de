--- Resolves the word `leader` in --faults when the fault begins. The leader is the node that the
--- server file reports, or else the node that has recently sent to the most other nodes.

local lists = require "sim.base.lists"
local tap = require "sim.nemesis.tap"

---@class sim.Leader
---@field private cluster table
---@field private recent table<string, table<string, integer[]>> the times of the last few messages,
---   by sender and receiver
---@field private span_us number
---@field private latest {time_us: integer, id: string?}?
local Leader = {}
Leader.__index = Leader

local leader = { WORD = "leader" }

-- The leader is guessed from the messages of this many seconds before the latest message.
-- --fault-scale multiplies this time.
local SPAN = 0.5
local KEPT = 4 -- messages counted per link, so that one busy link does not outweigh several

--- Whether the targets of a fault include the current leader, as in `kill:leader`. If a node has
--- the id "leader", the word means that node instead.
---@param opts sim.Description
---@param words string[]? the fault's first or second group of nodes
---@return boolean
function leader.is_in(opts, words)
  return lists.contains(words or {}, leader.WORD) and not lists.contains(opts.nodes, leader.WORD)
end

--- Whether any of the scheduled faults targets the leader.
---@param opts sim.Description
---@param scheduled sim.Scheduled[]
---@return boolean
function leader.is_named(opts, scheduled)
  return lists.find(scheduled, function(fault)
    return leader.is_in(opts, fault.nodes) or leader.is_in(opts, fault.others)
  end) ~= nil
end

--- Starts to watch the messages of a cluster, so that its leader can be named at any time.
---@param cluster table
---@param opts sim.Description
---@return sim.Leader
function leader.follow(cluster, opts)
  local recent = {}
  for _, id in ipairs(cluster.nodes) do
    recent[id] = {}
  end
  tap.listen(cluster, function(messages)
    for _, message in ipairs(messages) do
      local links = recent[message.src]
      if links and recent[message.dest] and message.src ~= message.dest then
        lists.add(links, message.dest, cluster.world:now_us())
        if #links[message.dest] > KEPT then
          table.remove(links[message.dest], 1)
        end
      end
    end
    return true
  end)
  return setmetatable({ cluster = cluster, recent = recent,
    span_us = SPAN * opts.fault_scale * 1e6 }, Leader)
end

---@private
---@return string?
function Leader:busiest()
  local last_us = 0
  for _, links in pairs(self.recent) do
    for _, times in pairs(links) do
      last_us = math.max(last_us, times[#times])
    end
  end
  local best = { receivers = 0, messages = 0 }
  for _, id in ipairs(self.cluster.nodes) do
    local own = { id = id, receivers = 0, messages = 0 }
    for _, times in pairs(self.recent[id]) do
      local count = #lists.filter(times, function(us) return us >= last_us - self.span_us end)
      own.receivers, own.messages = own.receivers + math.min(count, 1), own.messages + count
    end
    if self.cluster.world:is_running(id) and (own.receivers > best.receivers
      or own.receivers == best.receivers and own.messages > best.messages) then
      best = own
    end
  end
  return best.id
end

--- Returns the current leader, or nil if there is none. Faults that begin at the same instant get
--- the same node.
---@return string?
function Leader:now()
  local cluster, now_us = self.cluster, self.cluster.world:now_us()
  if not self.latest or self.latest.time_us ~= now_us then
    local named = cluster.servers and cluster.servers.named_leader
    self.latest = { time_us = now_us,
      id = not cluster.nodes[2] and cluster.nodes[1] or named and named() or self:busiest() }
  end
  return self.latest.id
end

--- Replaces the word `leader` in a list of nodes with the current leader's id.
---@param words string[]?
---@return string[]? # the node ids; empty if the list names only the leader, and there is none
function Leader:resolve(words)
  if not words or not lists.contains(words, leader.WORD) then
    return words
  end
  local id = self:now()
  local ids = lists.filter(words, function(word) return word ~= leader.WORD and word ~= id end)
  return lists.append(ids, { id })
end

return leader
