--- Polls the nodes of the `membership` workload ten times a second. It records which peers each
--- node suspects or has marked dead, and computes these measures:
---
---   first suspicion ms  from when a node went down until some node suspected it, or marked it dead
---   detection ms        from then until a node marked it dead, for each node
---   false alarms        how often some node marked a live node dead, when none had before
---   healing ms          from the end of a partition, a pause or a kill until all nodes have
---                       marked exactly the crashed nodes dead, and that lasts to the next fault

local faults = require "sim.nemesis.faults"
local json = require "hearsay.json"
local schema = require "sim.base.schema"

---@class sim.MembershipMemory
---@field views sim.Views
---@field open table<string, sim.Belief[]> each node's beliefs about its peers at the last poll
---@field noticed table<string, integer> the start of the last outage that a node has noticed in a
---   peer, by "NODE PEER"
---@field is_marked_dead table<string, true> the nodes that any node had marked dead at the last
---   census
---@field is_right boolean true if all views were right at the last poll
---@field agreed_us integer? since when every node has marked exactly the down nodes as dead
---@field relapsed_us integer? when a node last marked a live node dead, or a down node alive again
---@field healed_us integer? when the faults ended, if no other has begun since

local IDS = schema.list(schema.text)
local VIEW = schema.object({ suspect = IDS, dead = IDS }, nil, schema.any)

local STABLE_US = 10000000 -- correct views are stable this long after `relapsed_us`

local census = { every = 0.1, request = { type = "members" } }

---@param memory table
---@return sim.Views
function census.begin(memory)
  memory.views = { beliefs = json.array(), answered = json.array(), end_us = 0 }
  memory.open, memory.noticed, memory.is_marked_dead, memory.is_right = {}, {}, {}, false
  return memory.views
end

-- Updates the record of which peers `observer` suspects or has marked dead, from its latest reply.
---@param memory sim.MembershipMemory
---@param observer string
---@param reply {suspect: string[], dead: string[]}
---@param moment sim.Moment
local function update(memory, observer, reply, moment)
  local states, open = {}, {}
  for _, state in ipairs({ "suspect", "dead" }) do
    for _, id in ipairs(reply[state]) do
      states[id] = state
    end
  end
  for _, belief in ipairs(memory.open[observer] or {}) do
    if states[belief.subject] == belief.state then
      open[#open + 1], states[belief.subject] = belief, nil
    else
      belief.to_us = moment.time_us
      if belief.state == "dead" and moment.down[belief.subject] and not moment.down[observer] then
        memory.relapsed_us = moment.time_us
      end
    end
  end
  for _, id in ipairs(next(states) and moment.nodes or {}) do
    if states[id] then
      open[#open + 1] = { observer = observer, subject = id, state = states[id],
        from_us = moment.time_us }
      table.insert(memory.views.beliefs, open[#open])
      if states[id] == "dead" and not moment.down[id] then
        memory.relapsed_us = moment.time_us
      end
    end
  end
  memory.open[observer] = open
end

-- Sets `is_right` and `agreed_us`.
---@param memory sim.MembershipMemory
---@param moment sim.Moment
local function compare_views(memory, moment)
  local down_count, is_agreed, has_doubt = 0, true, false
  for _ in pairs(moment.down) do
    down_count = down_count + 1
  end
  for _, observer in ipairs(memory.views.answered) do
    local found = 0
    for _, belief in ipairs(memory.open[observer]) do
      if belief.state == "suspect" then
        has_doubt = true
      elseif moment.down[belief.subject] then
        found = found + 1
      else
        is_agreed = false
      end
    end
    is_agreed = is_agreed and found == down_count
  end
  memory.is_right = is_agreed and not has_doubt
    and #memory.views.answered + down_count == #moment.nodes
  memory.agreed_us = is_agreed and (memory.agreed_us or moment.time_us) or nil
end

-- Returns when the last fault that cut links or stopped nodes ended. Returns nil if a temporary
-- fault is still active, or if a permanent fault has begun since.
---@param moment sim.Moment
---@return integer?
local function healed_us_of(moment)
  local healed_us, began_us = nil, 0
  for _, fault in ipairs(moment.faults) do
    if fault.cut or fault.is_down then
      if fault.to_us <= moment.time_us then
        healed_us = math.max(healed_us or 0, fault.to_us)
      elseif not faults.traits(fault.fault).is_permanent then
        return nil
      end
      began_us = fault.from_us
    end
  end
  return healed_us and healed_us >= began_us and healed_us or nil
end

--- Returns the measure "healing ms" for the last fault, if the views have healed since.
---@param memory sim.MembershipMemory
---@return table<string, number>
function census.finish(memory)
  local healed_us, agreed_us = memory.healed_us, memory.agreed_us
  return { ["healing ms"] = healed_us and agreed_us and math.max(0, agreed_us - healed_us) / 1000 }
end

-- Adds the measures "first suspicion ms", "detection ms" and "false alarms" to `found`.
---@param memory sim.MembershipMemory
---@param moment sim.Moment
---@param found table<string, any>
local function measure_detection(memory, moment, found)
  local suspicions, detections, alarms, is_marked_dead = {}, {}, {}, {}
  local function note_once(list, who, subject) -- records one delay for each outage of the subject
    local since, key = moment.down[subject], who .. " " .. subject
    if since and memory.noticed[key] ~= since then
      memory.noticed[key] = since
      table.insert(list, (moment.time_us - since) / 1000)
    end
  end
  for _, observer in ipairs(memory.views.answered) do
    for _, belief in ipairs(memory.open[observer]) do
      local subject = belief.subject
      note_once(suspicions, "", subject)
      if belief.state == "dead" then
        note_once(detections, observer, subject)
        if not (moment.down[subject] or is_marked_dead[subject]
          or memory.is_marked_dead[subject]) then
          table.insert(alarms, 1)
        end
        is_marked_dead[subject] = true
      end
    end
  end
  memory.is_marked_dead = is_marked_dead
  found["first suspicion ms"], found["detection ms"] = suspicions, detections
  found["false alarms"] = alarms
end

---@param replies table<string, table>
---@param moment sim.Moment
---@return table<string, number|number[]>
function census.measure(replies, moment)
  local memory, healed_us = moment.memory, healed_us_of(moment)
  local found = healed_us ~= memory.healed_us and census.finish(memory) or {}
  local answered = json.array()
  for _, id in ipairs(moment.nodes) do
    if moment.down[id] then
      update(memory, id, { suspect = {}, dead = {} }, moment)
    elseif replies[id] and not VIEW(replies[id]) then
      update(memory, id, replies[id], moment)
      table.insert(answered, id)
    end
  end
  memory.views.answered, memory.views.end_us, memory.healed_us = answered, moment.time_us, healed_us
  compare_views(memory, moment)
  measure_detection(memory, moment, found)
  return found
end

---@param memory sim.MembershipMemory
---@return sim.Settling
function census.settling(memory)
  if not memory.is_right then
    return "wrong"
  end
  local is_recent = memory.relapsed_us and memory.views.end_us - memory.relapsed_us < STABLE_US
  return is_recent and "unproven" or "settled"
end

return census
