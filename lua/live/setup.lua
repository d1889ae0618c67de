--- Sets up one run of a program as Maelstrom would: `init` comes first, then `topology` if the
--- program wants it, and only then the clients' requests.
--
-- A program without a handler may die of an unknown message. So it gets `topology` only if the host
-- has --topology, or if it asks for the message in its reply to init, as a script with such a
-- handler does. By default all nodes are neighbours, so that a node that is down cuts nobody off.
--
-- A value that came before the topology would never be passed on. So the host holds the requests of
-- clients until the program has answered. With --topology it also holds those of peers, since the
-- nodes then rely on each other to forward values.
-- @module live.setup

local graphs = require "hearsay.internal.graph"
local json = require "hearsay.json"
local topology = require "hearsay.topology"
local topology_names = require "hearsay.topology.names"

local TOPOLOGY_ID = 4 -- the msg_id; live.program uses the lower ones
local TIMEOUT = 10 -- seconds after which the requests no longer wait for an answer to `topology`
local REMEDY = "Fix its handler; see hearsay help clusters#the-topology-message"

---@class live.Setup
---@field ids string[]
---@field name? string the value of --topology
---@field held? string[] the lines that wait for the end of the setup; nil once it has ended
---@field held_bytes integer
---@field sent_at? number when the program got `topology`, until it has answered
---@field problem? string what went wrong with that message
local Setup = {}
Setup.__index = Setup

local setups = {}

--- Parses the value of --topology.
---@param text string
---@return string? name
---@return string? hint
function setups.parse(text)
  local name = graphs.name_of(text)
  local _, _, hint = topology_names.read(text)
  if hint then
    return nil, hint
  elseif not name then
    return nil, ("expected one of %s, or a random graph such as random:4")
      :format(table.concat(topology.names, ", "))
  end
  return name
end

---@param ids string[]
---@param name? string the value of --topology
---@return live.Setup
function setups.new(ids, name)
  return setmetatable({ ids = ids, name = name, held = {}, held_bytes = 0 }, Setup)
end

--- Whether a request must wait for the end of the setup.
---@param is_from_client boolean
---@return boolean
function Setup:holds(is_from_client)
  return self.held ~= nil and (is_from_client or self.name ~= nil)
end

---@param line string
function Setup:hold(line)
  table.insert(self.held, line)
  self.held_bytes = self.held_bytes + #line
end

--- Handles the program's init_ok.
---@param answer table
---@param now number
---@return table? body the topology message, if the program gets one
function Setup:take_init_ok(answer, now)
  if not self.name and answer.takes_topology ~= true then
    return nil
  end
  self.sent_at = now
  local neighbours = topology.build(self.name or "total", self.ids)
  for id, list in pairs(neighbours) do
    neighbours[id] = json.array(list) -- a single node has an empty list
  end
  return { type = "topology", msg_id = TOPOLOGY_ID, topology = neighbours }
end

--- Handles a message from the program to the host, if it is the reply to `topology`.
---@param reply table
---@return boolean is_taken
function Setup:take_reply(reply)
  if reply.in_reply_to ~= TOPOLOGY_ID then
    return false
  end
  self.sent_at, self.problem = nil, nil
  if reply.type == "error" then
    self.problem = ("its program answered `topology` with error %s (%s). %s")
      :format(reply.code, reply.text, REMEDY)
  end
  return true
end

--- Ends the setup if the program has answered `topology`, gets none, or has taken too long. Call it
--- only after init_ok.
---@param now number
---@return string[] lines the requests that have waited, if the setup ends now
function Setup:release(now)
  local lines = self.held
  if not lines or self.sent_at and now < self.sent_at + TIMEOUT then
    return {}
  elseif self.sent_at then
    self.problem = "its program does not answer `topology`. " .. REMEDY
  end
  self.held, self.held_bytes = nil, 0
  return lines
end

return setups
