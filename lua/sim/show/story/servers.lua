--- Adds the parts of a story that only real servers have: their roles, connections, requests,
--- restarts and log lines, and the errors that their clients swallowed.

local exchanges_of = require "sim.show.story.exchanges"
local exit_warnings = require "sim.run.exit_warnings"
local exits = require "sim.verdict.exits"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local logs = require "sim.show.story.logs"
local requests = require "sim.show.story.requests"
local roles = require "sim.server.roles"
local server_logs = require "sim.show.story.server_logs"
local sockets = require "sim.show.story.sockets"

---@class sim.ServerStory
---@field run sim.Run
---@field is_open boolean whether the run's world is still open, so that logs can be read
---@field segments sim.Journal the full journal, with every TCP segment
---@field condensed sim.Journal the journal with only the messages that carry new bytes
---@field operations sim.Operation[] the operations that relate to the failure
---@field witness sim.Operation[] the operations that prove the failure
---@field end_us number when the proof of the failure was complete
---@field stuck string? the node that never recovers, if that is the failure
---@field passing sim.Passing?

local servers = {}

-- The story shows the clients' requests for the final LAST operations. With earlier operations that
-- overlap them, it does so for at most MAX_DETAILED operations.
local LAST, MAX_DETAILED = 2, 5
local MAX_RESTARTS, MAX_SWALLOWED = 3, 4

---@param a sim.Operation
---@param b sim.Operation
---@return boolean
local function overlap(a, b)
  return a ~= b and a.invoke_us < (b.complete_us or math.huge)
    and b.invoke_us < (a.complete_us or math.huge)
end

-- Returns the operations whose requests are shown: the last ones, and earlier operations of the
-- failure's proof that overlap with them.
---@param story sim.ServerStory
---@return sim.Operation[]
local function detailed_operations(story)
  local all = story.operations
  local chosen = lists.last(all, LAST)
  for i = #all - LAST, 1, -1 do
    local op = all[i]
    if #chosen < MAX_DETAILED and lists.contains(story.witness, op)
      and lists.find(chosen, function(later) return overlap(op, later) end) then
      table.insert(chosen, 1, op)
    end
  end
  return chosen
end

---@param op sim.Operation
---@param all sim.Operation[]
---@return string
local function client_name(op, all)
  if lists.find(all, function(other) return other.f == op.f and overlap(op, other) end) then
    return ("the %s of %s"):format(op.f, format.seconds(op.invoke_us * 1000))
  end
  return "the client of that " .. op.f
end

---@param story sim.ServerStory
---@param exchanges sim.Exchange[]
---@param add sim.Add
local function add_clients(story, exchanges, add)
  local host = story.run.cluster.servers.client_host
  for _, op in ipairs(detailed_operations(story)) do
    local sender = host and { id = host, name = "the client program" }
      or { id = story.run.client_of[op.invoke_index], name = client_name(op, story.operations) }
    sender.roles = story.run.opts.roles
    requests.add_for_client(exchanges, op, sender, add)
  end
end

---@param story sim.ServerStory
---@param add sim.Add
local function add_swallowed(story, add)
  local run = story.run
  local found = lists.filter(run.cluster.servers.swallowed, function(swallowed)
    return lists.find(story.operations, function(op)
      return op.node == swallowed.node and op.complete_us == swallowed.time_us - run.start_us
    end)
  end)
  for i = math.max(1, #found - MAX_SWALLOWED + 1), #found do
    add(found[i].time_us - run.start_us, "message",
      ("the client swallows an error, and reports the %s as ok: %s"):format(found[i].type,
        found[i].text), found[i].node)
  end
end

---@param run sim.Run
---@param add sim.Add
local function add_exits(run, add)
  local by_node = {}
  for _, group in ipairs(exits.groups(run)) do
    for _, exit in ipairs(group.list) do
      if exit.event.time_us >= run.start_us then
        lists.add(by_node, exit.event.node, exit.event)
      end
    end
  end
  for _, id in ipairs(run.opts.nodes) do
    local all = by_node[id] or {}
    for i = 1, math.min(#all, MAX_RESTARTS) do
      local event = all[i]
      local more = i == MAX_RESTARTS and all[i + 1]
        and (" (%s)"):format(format.count(#all - i, "more exit")) or ""
      add(event.time_us - run.start_us, "message", ("a %s of %s %s%s%s%s"):format(
        event.is_child and "child process" or "program", roles.name(run.opts.roles, id), event.how,
        event.is_restarted and ", and starts again" or "", more, exit_warnings.quote(event)), id)
    end
  end
end

---@param story sim.ServerStory
---@param add sim.Add
function servers.add_events(story, add)
  local run, exchanges = story.run, exchanges_of.read(story.condensed, story.segments)
  sockets.add_connections(story.segments, story.end_us, add, run.opts.roles)
  add_clients(story, exchanges, add)
  if run.opts.roles then
    add(0, "mix", table.concat(roles.describe(run.opts.roles), "; "))
    requests.add_between_roles(exchanges, story, add)
  end
  add_swallowed(story, add)
  add_exits(run, add)
  if story.is_open then
    server_logs.add_events(logs.read(run), story.end_us, add, story.passing and story.passing.log,
      run.opts.roles)
  end
end

return servers
