--- Calls the function of a declared service, and turns its outcome into the body of a reply.
---
--- The host's code decides what an error means, so a service returns and raises errors as a node's
--- handler does. What would be a script error in a node is here a mistake in the test, and ends it.

local failure = require "sim.base.failure"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local user_code = require "sim.base.user_code"

local call = {}

-- A service has the default limits of a node: see core/script/limits.c.
local MAX_INSTRUCTIONS, MAX_REPLY_BYTES = 100000000, 64 << 20

---@param declaration sim.ServiceDeclaration
---@param place string? such as "mine.lua:3"
---@param mistake string
local function refuse_at(declaration, place, mistake)
  local text = ("%sthe service %s %s"):format(place and place .. ": " or "", declaration.name,
    mistake)
  failure.raise(user_code.explain(text) or text, failure.BAD_OPTIONS)
end

--- Raises a failure that names a service and the first line of its function.
---@param declaration sim.ServiceDeclaration
---@param mistake string
function call.refuse(declaration, mistake)
  local info = type(declaration.handler) == "function" and debug.getinfo(declaration.handler, "S")
  refuse_at(declaration, info and info.short_src .. ":" .. info.linedefined or nil, mistake)
end

-- Returns the innermost line of the running coroutine that is in the file of a service's function.
-- A loop may be interrupted inside any function that it calls, also in a library.
---@param declaration sim.ServiceDeclaration
---@return string?
local function users_line(declaration)
  local own = type(declaration.handler) == "function" and debug.getinfo(declaration.handler, "S")
  for level = 1, math.maxinteger do
    local frame = debug.getinfo(level, "Sl")
    if not (frame and own) then
      break
    elseif frame.source == own.source then
      return frame.short_src .. ":" .. frame.currentline
    end
  end
  return nil
end

-- The message handler for a service's function. It passes an error with a code on unchanged.
---@param err any
---@return any
local function describe(err)
  local _, text, has_code = machine.read_error(err)
  return has_code and err or user_code.describe(json.decode(text))
end

-- Runs a service's function in a coroutine whose instructions are counted. Returns as xpcall does.
---@param declaration sim.ServiceDeclaration
---@param msg table
---@param state table
---@return boolean ok
---@return any reply
---@return any err
local function run_counted(declaration, msg, state)
  local thread, is_stuck, place = coroutine.create(xpcall), false, nil
  local outer_hook, outer_mask = debug.gethook() -- LuaCov's hook must still see the lines
  local function hook(event, line)
    if event ~= "count" then
      return outer_hook(event, line)
    end
    is_stuck, place = true, place or users_line(declaration)
    debug.sethook(hook, "", 1) -- so that a pcall in the loop does not keep it going
    error("endless loop")
  end
  debug.sethook(thread, hook, type(outer_hook) == "function" and outer_mask or "", MAX_INSTRUCTIONS)
  local has_run, ok, reply, err = coroutine.resume(thread, declaration.handler, describe, msg,
    state)
  if is_stuck then
    refuse_at(declaration, place, "ran for 100,000,000 instructions, as in an endless loop")
  elseif coroutine.status(thread) ~= "dead" then
    call.refuse(declaration, "cannot wait or yield")
  end
  assert(has_run, ok)
  return ok, reply, err
end

---@param err any
---@return table
local function error_body(err)
  local code, text = machine.read_error(err)
  return { type = "error", code = code, text = json.decode(text) }
end

--- Hands a message to a service's function, and returns the body of its reply, if there is one.
--- Raises a failure if the function has a mistake.
---@param declaration sim.ServiceDeclaration
---@param msg table
---@param state table
---@return table?
function call.answer(declaration, msg, state)
  local ok, reply, err = run_counted(declaration, msg, state)
  if not ok and type(reply) == "string" then
    failure.raise(reply, failure.BAD_OPTIONS)
  elseif not ok then
    reply = error_body(reply)
  elseif not reply and err then
    reply = error_body(err)
  elseif not reply then
    return nil
  elseif type(reply) ~= "table" or type(reply.type) ~= "string" then
    call.refuse(declaration, 'must return a body with a type, such as { type = "ok" }, or nil and '
      .. "an error")
  end
  local is_json, text = pcall(json.encode, reply)
  if not is_json then
    call.refuse(declaration, "returned a reply that is not JSON: " .. text)
  elseif #text > MAX_REPLY_BYTES then
    call.refuse(declaration, ("returned a reply of %d bytes, but a node accepts at most 64 MiB")
      :format(#text))
  end
  return reply
end

return call
