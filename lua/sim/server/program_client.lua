--- A client that passes its requests to the server file's client program. It has the interface of
--- sim.run.client. All clients of a run share one program, on a host of its own.

local errors = require "hearsay.errors"
local format = require "sim.base.format"
local json = require "hearsay.json"

---@class sim.ProgramClient
---@field private context sim.ServerContext
---@field private id string
---@field private msg_id integer the id of the latest request
---@field private waiting {done: sim.Answer, deadline: table}?
local Client = {}
Client.__index = Client

local program_client = {
  HOST = "c0", -- nodes, faults and statistics treat this host as an ordinary client
}

local QUOTED = 200 -- the most columns of a quoted message

--- Adds a client to the world.
---@param context sim.ServerContext
---@param id string such as c7
---@return sim.ProgramClient
function program_client.new(context, id)
  local self = setmetatable({ context = context, id = id, msg_id = 0 }, Client)
  context.world:add(id, "client", function(body) self:take(body) end)
  return self
end

---@package
---@param body table
function Client:take(body)
  local waiting = self.waiting
  if math.type(body.in_reply_to) ~= "integer" then
    self.context:blame(self.context.file:about("client", "a reply of the client program lacks "
      .. "in_reply_to, the msg_id of its request: " .. format.cut(json.encode(body, true), QUOTED)))
  elseif waiting and body.in_reply_to == self.msg_id then -- a late reply is ignored
    self.waiting = nil
    waiting.deadline:cancel()
    if body.type == "error" then
      waiting.done(nil, errors.from_body(body))
    else
      waiting.done(body)
    end
  end
end

--- Sends a request to the client program. Calls `done` once, with the body of a reply or with nil
--- and an error.
---@param dest string the node to which the client program should send the request
---@param body table
---@param timeout number seconds
---@param done sim.Answer
function Client:request(dest, body, timeout, done)
  assert(not self.waiting, "a client has one request at a time")
  local world = self.context.world
  if body.type == "topology" then -- servers choose their own topology
    world:after(0, function() done({ type = "topology_ok" }) end)
    return
  end
  self.msg_id = self.msg_id + 1
  body.msg_id, body.node = self.msg_id, dest
  self.waiting = { done = done, deadline = world:after(timeout, function()
    self.waiting = nil
    done(nil, errors.new("timeout", ("the client program did not answer %s for %s within %g s")
      :format(body.type, dest, timeout)))
  end) }
  world:send(self.id, program_client.HOST, body)
end

--- Leaves the cluster.
function Client:close()
  self.context.world:close(self.id)
end

return program_client
