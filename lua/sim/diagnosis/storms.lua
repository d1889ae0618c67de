--- Explains a storm of messages by the most frequent ones.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local SHOWN = 3 -- types
local MOST = 0.5 -- of the messages, for a kind of them to be the cause
local STANDSTILL = 100000 -- messages that suggest that they stopped the time
local LONG_AFTER_US = 5000000 -- after the load, when no value should be under way any more
local RECENT_US = 2000000 -- before the end of a run
local ROUNDS = 2 -- times the number of nodes: hops that no value needs to reach them all

local storms = {}

---@param lines string[] see world:samples
---@return {name: string, count: integer, line: string}[] types the most frequent first
local function count_types(lines)
  local types, by_name = {}, {}
  for _, line in ipairs(lines) do
    local name = line:match('"type": *"([^"]*)"') or "of an unseen type"
    if not by_name[name] then
      by_name[name] = { name = name, count = 0, line = line }
      table.insert(types, by_name[name])
    end
    by_name[name].count = by_name[name].count + 1
  end
  table.sort(types, function(a, b)
    return a.count > b.count or a.count == b.count and a.name < b.name
  end)
  return types
end

-- Some libraries write null for a field that a request lacks.
---@param line string
---@return boolean
local function is_reply(line)
  return line:find('"in_reply_to"%s*:%s*[^%sn]') ~= nil
end

---@param lines string[]
---@param commonest {name: string, count: integer, line: string}
---@return string
local function cause(lines, commonest)
  local function are_most(pattern)
    return #lists.filter(lines, function(line) return line:find(pattern) end) > MOST * #lines
  end
  if are_most('"dest": *"%l+%-kv"') or are_most('"dest": *"lin%-tso"') then
    return "They go to a service. Does a node retry a request without a pause?"
  elseif are_most('"type": *"error"') then
    local text = commonest.line:match('"text": *("[^"]*")')
    return ("The nodes answer each other's errors%s with errors. A message that has in_reply_to "
      .. "must get no reply."):format(text and " (" .. text .. ")" or "")
  elseif #lists.filter(lines, is_reply) == #lines then
    return "All are replies, so the nodes answer each other's replies. A message that has "
      .. "in_reply_to must get no reply."
  end
  return "Does a node pass on what it has passed on before, or retry without a pause?"
end

--- Says what the latest messages between servers were, and what that suggests.
---@param lines string[] see world:samples
---@return string sentences empty without messages
function storms.explain(lines)
  local types = count_types(lines)
  local shares = lists.map(types, function(of)
    return ("%.0f%% %s"):format(100 * of.count / #lines, of.name)
  end, SHOWN)
  return types[1] and ("The latest are %s. %s"):format(format.join(shares, " and "),
    cause(lines, types[1])) or ""
end

--- Says if values were still being passed from node to node when a run ended, long after its load.
--- Only messages that a script sends while it handles another count, so gossip on a timer does not.
---@param run sim.Run
---@return string? sentences
function storms.circling(run)
  local hops, last_us = run.counts.chain_hops, (run.counts.chain_us or 0) - run.start_us
  local after_us = last_us - run.opts.time_limit * 1e6
  if not (hops and run.rules.spreads) or hops <= ROUNDS * #run.opts.nodes
    or after_us < LONG_AFTER_US or last_us < run.duration_us - RECENT_US then
    return nil
  end
  return ("messages are still being sent %.0f s after the load, one of them for %s. %s"):format(
    after_us / 1e6, format.count(hops, "hop"), storms.explain(run.world:samples()))
end

--- Adds the explanation to the failure that ended a run, if that was a storm.
---@param world table
---@param message string
---@return string
function storms.amend(world, message)
  local _, _, ending = world:ending()
  local lines = world:samples()
  if ending.code == "storm" and lines[1] then
    return ("%s %s One of them: %s"):format(ending.reason, storms.explain(lines), ending.example)
  end
  -- Time also stands still for a node that sleeps for no time, and sends nothing.
  if ending.code == "standstill" and lines[1] and world:counts().servers.sent >= STANDSTILL then
    return "time stands still: a million events at one instant. " .. storms.explain(lines)
  end
  return message
end

return storms
