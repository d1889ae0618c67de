--- A client of real servers. It has the interface of sim.run.client, but a request calls a function
--- of the server file, in a coroutine.
---
--- That coroutine yields to wait for a segment. It may yield seconds, which sets its alarm. It is
--- resumed with whether the alarm has rung.

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local nodes_of = require "sim.server.nodes"
local sandboxes = require "sim.server.sandbox"
local sockets_of = require "sim.server.sockets"

--- What the clients of a run share.
---@class sim.ServerContext
---@field world table
---@field file sim.ServerFile
---@field ids string[] of the nodes
---@field mistake string? the first one in the file, with its line. After it no request runs

---@alias sim.Answer fun(result: any, err: table?)

---@class sim.ServerClient
---@field nodes table[] as the file sees them
---@field private context sim.ServerContext
---@field private id string
---@field private sockets sim.ClientSockets
---@field private task {thread: thread, done: sim.Answer, deadline: table, alarm: table?}?
local Client = {}
Client.__index = Client

local client = {}

--- Adds a client to the world.
---@param context sim.ServerContext
---@param id string such as c7
---@return sim.ServerClient
function client.new(context, id)
  local sockets = sockets_of.new(context.world, id)
  local self = setmetatable({ context = context, id = id, sockets = sockets,
    nodes = nodes_of.new(context.ids, sockets) }, Client)
  context.world:add(id, "client", function(body, src)
    sockets:take(body, src)
    self:resume(false)
  end)
  return self
end

-- Notes a mistake in the file. Returns the error for the operation.
---@private
---@param text string
---@return table
function Client:blame_file(text)
  self.context.mistake = self.context.mistake or text
  self.context.world:stop()
  return errors.new("crash", text)
end

---@private
---@param result any
---@param err table?
function Client:finish(result, err)
  local task = assert(self.task)
  self.task = nil
  task.deadline:cancel()
  if task.alarm then
    task.alarm:cancel()
  end
  self.context.world:after(0, function() task.done(result, err) end)
end

---@package
function Client:resume(...)
  local task = self.task
  if not task then
    return
  end
  local ok, result = coroutine.resume(task.thread, ...)
  if not ok and errors.is(result) then
    self:finish(nil, errors.new(result.code, result.text)) -- the file could change its own
  elseif not ok then
    self:finish(nil, self:blame_file(self.context.file.sandbox:explain(task.thread, result)))
  elseif coroutine.status(task.thread) == "dead" then
    self:finish(result)
  elseif result then
    if task.alarm then
      task.alarm:cancel()
    end
    task.alarm = self.context.world:after(result, function() self:resume(true) end)
  end
end

--- Calls a function of the file with some arguments. `done` gets its result, or nil and an error.
---@param fn function
---@param timeout number seconds
---@param who string whose reply it waits for
---@param done sim.Answer
---@param ... any
function Client:call(fn, timeout, who, done, ...)
  assert(not self.task, "a client has one request at a time")
  self.sockets.has_sent = false
  self.task = { thread = sandboxes.thread(fn), done = done,
    deadline = self.context.world:after(timeout, function()
      self.sockets:close() -- a late reply must not answer the next request
      local has_sent = self.sockets.has_sent
      local what = has_sent and "reply from" or "connection to"
      self:finish(nil, errors.new(has_sent and "timeout" or "temporarily_unavailable",
        ("no %s %s within %g s"):format(what, who, timeout)))
    end) }
  if not self.context.mistake then
    self:resume(...)
  end
end

-- A value as it would be after a message. Returns nil and a message if it cannot be in one.
---@param value table
---@return table?, string?
local function as_json(value)
  local ok, text = pcall(json.encode, value)
  if not ok then
    return nil, text
  end
  return json.decode(text)
end

-- Turns what an operation has returned into the body of a reply.
---@private
---@param request_type string
---@param result any
---@return table? reply
---@return table? err
function Client:reply_of(request_type, result)
  local reply, why = {}, nil ---@type table?, string?
  if type(result) == "table" and next(result) ~= nil and not result[1] then
    reply, why = as_json(result)
  elseif result ~= nil and (type(result) ~= "table" or result[1]) then
    reply, why = nil, "expected nothing, or the fields of the reply, as in { value = 3 }"
  end
  if not reply then
    local where = debug.getinfo(self.context.file.fields.operations[request_type], "S")
    return nil, self:blame_file(("%s:%d: the result of %s: %s"):format(where.source:sub(2),
      where.linedefined, request_type, why))
  end
  reply.type = request_type .. "_ok"
  return reply
end

--- Calls `done` once: with the body of a reply, or with nil and an error.
---@param dest string
---@param body table
---@param timeout number seconds
---@param done sim.Answer
function Client:request(dest, body, timeout, done)
  local file = self.context.file
  local operation = file.fields.operations[body.type] or function()
    if body.type ~= "topology" then -- a server chooses its own
      error(("%s: the workload sends %s, and operations has no such function"):format(file.path,
        body.type), 0)
    end
  end
  self:call(operation, timeout, dest, function(result, err)
    if err then
      return done(nil, err)
    end
    done(self:reply_of(body.type, result))
  end, self.nodes[dest], as_json(body), self.nodes)
end

--- Leaves the cluster. Its endpoint stays, to reset the connections on which a server still writes.
function Client:close()
  self.sockets:close()
end

return client
