--- The events of a run's nodes. A run appends them, and never changes or removes one. The events of
--- one node are in the order of their times.

local json = require "hearsay.json"
local schema = require "sim.base.schema"
local timeline = require "sim.record.timeline"

---@alias sim.NodeEventKind
---| "set up" # all servers are ready, and their set-up has run
---| "signalled" # the node's programs got SIGTERM
---| "shut down" # all of its programs have ended after SIGTERM
---| "killed"
---| "power lost"
---| "started" # the node has restarted after a fault
---| "exited" # a program under the supervisor has ended by itself, or a child of it has crashed
---| "disk failed" # a disk call failed, for the first time since the node started
---| "disk damaged"

---@class sim.NodeEvent
---@field kind sim.NodeEventKind
---@field node string
---@field time_us integer the time on the world's clock
---@field signal integer? the signal that ended the program, even if a shell had started it
---@field is_restarted boolean? whether the supervisor starts the program again after this exit
---@field is_looping true? true if the program exited within a second of starting, several times in
---   a row
---@field is_clean true? true if the exit status is 0
---@field is_child true? true if the process was a child of one of the node's programs
---@field how string? an exit in words, such as "exited with status 1"
---@field last_error string? the line of the log that explains an exit

---@class sim.EventLog
---@field list sim.NodeEvent[]
---@field private states table<string, sim.NodeState> each node's state after its latest event
local Log = {}
Log.__index = Log

local events = {}

--- The schema of a list of events in a file.
events.schema = schema.list(schema.object(
  { kind = schema.text, node = schema.text, time_us = schema.integer },
  { signal = schema.integer, how = schema.text, last_error = schema.text }, schema.any))

---@return sim.EventLog
function events.new()
  return setmetatable({ list = json.array(), states = {} }, Log)
end

--- The present state of a node.
---@param id string
---@return sim.NodeState
function Log:state_of(id)
  return self.states[id] or timeline.FIRST
end

---@param event sim.NodeEvent
function Log:append(event)
  table.insert(self.list, event)
  self.states[event.node] = timeline.after(self:state_of(event.node), event)
end

return events
