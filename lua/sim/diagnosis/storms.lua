--- Explains a message storm, in which nodes flood the network, by naming the most frequent types of
--- messages.
---
--- The core decides whether a storm ends the run, see core/sim/storms.h.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local services = require "sim.services"

local SHOWN = 3 -- the number of message types that the explanation names
local MAJORITY = 0.5 -- the share of the messages that a pattern must exceed to be the cause
local STANDSTILL = 100000 -- if time stands still, blame messages only if this many were sent
local LONG_AFTER_US = 5000000 -- this long after the load, no value should still be in transit
local RECENT_US = 2000000 -- a chain of messages is still active if it grew this recently
local EXAMPLE = 70 -- the columns for a message, which a screen cannot break into lines
local ROUNDS = 2 -- no value needs more hops than this many times the number of nodes

local storms = {}

---@param lines string[] a sample of the latest messages between servers, as JSON text
---@return {name: string, count: integer, line: string}[] # the message types, most frequent first
local function count_types(lines)
  local types, by_name = {}, {}
  for _, line in ipairs(lines) do
    local name = line:match('"type": *"([^"]*)"') or "of unknown type"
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

-- Returns whether a message is a reply. Some libraries write `"in_reply_to": null` in a request.
---@param line string
---@return boolean
local function is_reply(line)
  return line:find('"in_reply_to"%s*:%s*[^%sn]') ~= nil
end

--- Returns how many requests of the nodes have timed out so far.
---@param run sim.Run a run whose world has not been closed yet
---@return integer
function storms.timed_out_requests(run)
  local count = 0
  for _, id in ipairs(run.opts.nodes) do
    count = count + run.world:activity(id).timeouts
  end
  return count
end

---@param lines string[]
---@param commonest {name: string, count: integer, line: string}
---@param timeouts integer
---@param service_names string[]
---@return string?
local function detail(lines, commonest, timeouts, service_names)
  local function is_to_service(line)
    return lists.contains(service_names, line:match('"dest": *"([^"]*)"'))
  end
  local function are_most(pattern)
    return #lists.filter(lines, function(line) return line:find(pattern) end) > MAJORITY * #lines
  end
  if timeouts > 0 then
    return ("%s of the nodes timed out."):format(format.count(timeouts, "request"))
  elseif #lists.filter(lines, is_to_service) > MAJORITY * #lines then
    return "They go to a service."
  elseif are_most('"type": *"error"') then
    local text = commonest.line:match('"text": *("[^"]*")')
    local has_requests = lists.find(lines, function(line)
      return not (is_reply(line) or line:find('"type": *"error"'))
    end)
    if has_requests then -- the errors may simply answer those requests
      return text and ("One of the errors says %s."):format(text)
    end
    return ("The nodes answer each other's errors%s with errors. A message that has in_reply_to "
      .. "must get no reply."):format(text and " (" .. text .. ")" or "")
  elseif #lists.filter(lines, is_reply) == #lines then
    return "All are replies, so the nodes answer each other's replies. A message that has "
      .. "in_reply_to must get no reply."
  end
  return nil
end

--- Describes the latest messages between servers, as in "The latest are 90% gossip and 10% read.",
--- and adds a hint at the cause if there is one.
---@param run sim.Run a run whose world has not been closed yet
---@return string # the description; empty if there were no messages
function storms.explain(run)
  local lines = run.world:samples()
  local types = count_types(lines)
  local shares = lists.map(types, function(of)
    return ("%.0f%% %s"):format(100 * of.count / #lines, of.name)
  end, SHOWN)
  return types[1] and table.concat({
    ("By type, the latest messages are %s."):format(format.join(shares, " and ")),
    detail(lines, types[1], storms.timed_out_requests(run), services.names_in(run)) }, " ") or ""
end

--- Describes messages that nodes were still forwarding in a long chain when a run ended, long after
--- its load. A chain grows only when a node sends a message while it handles another, so gossip
--- on a timer is not reported.
---@param run sim.Run
---@return string? # the description; nil if there is no such chain
function storms.circling(run)
  local hops, last_us = run.counts.chain_hops, (run.counts.chain_us or 0) - run.start_us
  local after_us = last_us - run.opts.time_limit * 1e6
  if not (hops and run.rules.spreads) or hops <= ROUNDS * #run.opts.nodes
    or after_us < LONG_AFTER_US or last_us < run.duration_us - RECENT_US then
    return nil
  end
  return ("messages are still being sent %.0f s after the load, one of them for %s. %s"):format(
    after_us / 1e6, format.count(hops, "hop"), storms.explain(run))
end

--- Says how far an interrupted run had come, and what its nodes were sending most.
---@param run sim.Driver
---@return string
function storms.progress(run)
  local stage = "the load had not begun"
  if run.has_begun then
    local seconds, limit = run:time_us() / 1e6, run.opts.time_limit
    stage = seconds < limit and ("the load was at %.1f of %g s"):format(seconds, limit)
      or ("the load had been over for %.1f s"):format(seconds - limit)
  end
  return (("%s, and the nodes had sent %s. %s"):format(stage,
    format.count(run.world:counts().servers.sent, "message"), storms.explain(run)):gsub(" $", ""))
end

--- Adds an explanation to the error that ended a run, if a message storm caused that error.
---@param run sim.Run
---@param message string
---@return string
function storms.amend(run, message)
  local world = run.world
  local _, _, ending = world:ending()
  local lines = world:samples()
  if ending.code == "storm" and lines[1] then
    local example = #ending.example > EXAMPLE and ending.example:match('"body":%s*(.*)}')
      or ending.example
    return ("%s %s One of them: %s"):format(ending.reason, storms.explain(run),
      format.cut(example, EXAMPLE))
  end
  -- Time also stands still if a node sleeps for 0 s in a loop without sending anything, so blame
  -- the messages only if there are many.
  if ending.code == "standstill" and lines[1] and world:counts().servers.sent >= STANDSTILL then
    return "time stands still: a million events at one instant. " .. storms.explain(run)
  end
  return message
end

return storms
