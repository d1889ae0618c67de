--- A client for real servers. It has the interface of sim.run.client, but each request calls a
--- function of the server file in a coroutine.
---
--- To wait, the coroutine yields a sim.Wait. It is resumed with "segment" when a packet arrives,
--- "alarm" when its requested delay has passed, or "timeout" when it has waited too long.

local errors = require "hearsay.errors"
local exchanges = require "sim.server.exchanges"
local format = require "sim.base.format"
local json = require "hearsay.json"
local nodes_of = require "sim.server.nodes"
local sandboxes = require "sim.server.sandbox"
local sockets_of = require "sim.server.sockets"

--- The state that all clients of a run share.
---@class sim.ServerContext
---@field world table
---@field file sim.ServerFile
---@field ids string[] the node ids
---@field mistake string? the first error in the server file, with its line; it stops all requests
---@field blame fun(self: sim.ServerContext, text: string) records such an error, and ends the run
---@field loop string? a description of the first call that timed out in a busy loop
---@field swallowed sim.Swallowed[] the errors that occurred in operations reported as successful
---@field is_accepted table<string, true> the request types that have succeeded at least once with a
---   last reply that was not an error

--- An error that occurred during an operation which the server file then reported as successful.
---@class sim.Swallowed
---@field type string the type of the request
---@field node string
---@field time_us integer when the operation ended, by the clock of world:now_us
---@field text string
---@field reply string? a clause that quotes the server's last reply, if that reply was an error

---@class sim.Wait
---@field seconds number? the delay after which the coroutine gets an "alarm" event
---@field address string? the address from which the coroutine expects a packet; nil for a sleep

---@alias sim.Answer fun(result: any, err: table?)

---@class sim.ServerClient
---@field nodes table[] the node objects that the server file's functions receive
---@field awaited string? the address that the client last waited for
---@field private context sim.ServerContext
---@field private id string
---@field private sockets sim.ClientSockets
---@field private thread thread the coroutine of the latest call
---@field private task {done: sim.Answer, timers: table<string, table>, call_timeout: number?}?
local Client = {}
Client.__index = Client

local client = {}

-- Limits on how often a call may repeat the same request without sleeping. A call that times out
-- after MANY_REPEATS is reported as a busy loop. Reaching MAX_REPEATS is an error in the server
-- file.
local MANY_REPEATS, MAX_REPEATS = 100, 100000

--- Adds a client to the world.
---@param context sim.ServerContext
---@param id string such as c7
---@return sim.ServerClient
function client.new(context, id)
  local sockets = sockets_of.new(context.world, id)
  local self = setmetatable({ context = context, id = id, sockets = sockets,
    nodes = nodes_of.new(context.file, context.ids, sockets) }, Client)
  context.world:add(id, "client", function(body, src)
    sockets:take(body, src)
    self:resume("segment")
  end)
  return self
end

-- Records an error in the server file. Returns the error with which the operation ends.
---@private
---@param text string
---@return table
function Client:blame_file(text)
  self.context:blame(text .. self:last_reply())
  return errors.new("crash", text)
end

--- Returns a clause for an error message that quotes the server's last reply in the latest call.
---@return string
function Client:last_reply()
  return self.sockets.exchanges:last_reply()
end

--- Prefixes a text with the file and line of the client's code where its latest call is waiting or
--- has failed.
---@param text string
---@return string
function Client:at_line(text)
  return self.context.file.sandbox:explain(self.thread, text)
end

---@private
---@return string
function Client:describe_loop()
  return self:at_line(("the client loops: it sent the same request %s times without server.sleep")
    :format(format.whole(self.sockets.exchanges.repeats)))
end

---@private
---@param result any
---@param err table?
function Client:finish(result, err)
  local task = assert(self.task)
  self.task = nil
  for _, timer in pairs(task.timers) do
    timer:cancel()
  end
  self.context.world:after(0, function() task.done(result, err) end)
end

-- Sets a timer that resumes the coroutine with `event`, and cancels any earlier timer for it.
---@private
---@param event "alarm"|"timeout"
---@param seconds number? the delay; nil only cancels the timer
function Client:set_timer(event, seconds)
  local timers = assert(self.task).timers
  if timers[event] then
    timers[event]:cancel()
  end
  timers[event] = seconds and self.context.world:after(seconds, function() self:resume(event) end)
end

-- Sets the timers for a wait that the coroutine has yielded. The short `call_timeout` applies only
-- inside a pcall, where the server file can catch the error and retry. Any other wait lasts until
-- the operation's deadline.
---@private
---@param wait sim.Wait
---@param is_retry boolean true if the coroutine continues the same wait after an alarm
function Client:begin_wait(wait, is_retry)
  local task = assert(self.task)
  if wait.seconds then
    self:set_timer("alarm", wait.seconds)
  end
  if not wait.address then
    self.sockets.exchanges.repeats = 0
  end
  if task.call_timeout and not is_retry then
    local can_catch = wait.address and self.context.file.sandbox:is_in_pcall(self.thread)
    self:set_timer("timeout", can_catch and task.call_timeout or nil)
  end
  self.awaited = wait.address
end

---@package
---@param ... any the event, or the function's arguments on the first resume
function Client:resume(...)
  if not self.task then
    return
  end
  local exchanged = self.sockets.exchanges
  self.context.file.sandbox.on_catch = function(err)
    exchanged.error = errors.is(err) and (err.text or err.name)
      or type(err) == "string" and err or nil
  end
  local ok, result = coroutine.resume(self.thread, ...)
  if not ok and errors.is(result) then
    -- Copy the error, since the server file could still modify it.
    self:finish(nil, errors.new(result.code, result.text))
  elseif not ok then
    self:finish(nil, self:blame_file(self:at_line(result)))
  elseif coroutine.status(self.thread) == "dead" then
    self:finish(result)
  elseif exchanged.repeats >= MAX_REPEATS then
    self:finish(nil, self:blame_file(self:describe_loop()))
  else
    self:begin_wait(result, ... == "alarm" and result.address == self.awaited)
  end
end

--- Calls a function of the server file in a new coroutine. `done` gets the function's result, or
--- nil and an error.
---@param fn function
---@param limits {timeout: number, call_timeout: number?} the time limits in seconds: for the whole
---   call, and for each wait inside a pcall
---@param who string the server's name, for the message of a timeout
---@param done sim.Answer
---@param ... any
function Client:call(fn, limits, who, done, ...)
  assert(not self.task, "a client has one request at a time")
  local deadline = self.context.world:after(limits.timeout, function()
    self.sockets:close() -- a late reply must not answer the next request
    if self.sockets.exchanges.repeats >= MANY_REPEATS and not self.context.loop then
      self.context.loop = self:describe_loop() .. self:last_reply()
    end
    local has_sent = self.sockets.exchanges.has_sent
    local what = has_sent and "reply from" or "connection to"
    self:finish(nil, errors.new(has_sent and "timeout" or "temporarily_unavailable",
      ("no %s %s within %g s"):format(what, who, limits.timeout)))
  end)
  self.sockets.exchanges, self.thread = exchanges.new(), sandboxes.thread(fn)
  self.task = { done = done, timers = { deadline = deadline }, call_timeout = limits.call_timeout }
  if not self.context.mistake then
    self:resume(...)
  end
end

-- Returns a copy of a value after a round trip through JSON, or nil and an error message.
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

---@private
---@param dest string
---@param request_type string
function Client:note_success(dest, request_type)
  local exchanged, context = self.sockets.exchanges, self.context
  if not exchanged.is_rejected then
    context.is_accepted[request_type] = true
  end
  if exchanged.error then
    table.insert(context.swallowed, { type = request_type, node = dest, text = exchanged.error,
      time_us = context.world:now_us(),
      reply = exchanged.is_rejected and exchanged:last_reply() or nil })
  end
end

--- Performs a request by calling the server file's function for its type. Calls `done` once, with
--- the body of a reply or with nil and an error.
---@param dest string
---@param body table
---@param timeout number seconds
---@param done sim.Answer
function Client:request(dest, body, timeout, done)
  local file = self.context.file
  local operation = file.fields.operations[body.type] or function()
    if body.type ~= "topology" then -- servers choose their own topology
      error(("%s: the workload sends %s, and operations has no such function"):format(file.path,
        body.type), 0)
    end
  end
  self:call(operation, { timeout = timeout }, dest, function(result, err)
    if err then
      return done(nil, err)
    end
    self:note_success(dest, body.type)
    done(self:reply_of(body.type, result))
  end, self.nodes[dest], as_json(body), self.nodes)
end

--- Closes the client's sockets. Its endpoint stays in the world, so that it can reset connections
--- on which a server still writes.
function Client:close()
  self.sockets:close()
end

return client
