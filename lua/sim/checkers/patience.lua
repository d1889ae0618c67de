--- Lets Ctrl-C and the deadline of a search interrupt a checker.
---
--- An interrupt takes effect only after the checkers have run for a grace period, so that an
--- interrupted run can usually still show a verdict on its history.

local failure = require "sim.base.failure"
local interrupts = require "sim.base.interrupts"
local machine = require "hearsay.machine"

local patience = {}

local GRACE_SECONDS = 0.5 -- seconds of real time, counted from when the checkers began
local INSTRUCTIONS = 1000000 -- a user's checker runs this many Lua instructions between two checks

local began, has_ended ---@type number?, boolean?

--- Raises a failure if the checkers must stop. Loops that may take long call it regularly.
function patience.check()
  if began and interrupts.is_pending() and machine.now() > began + GRACE_SECONDS then
    has_ended = true
    failure.raise("interrupted", failure.INTERRUPTED)
  end
end

--- Wraps `fn` so that an interrupt can stop it although it never calls patience.check. Custom
--- checkers need this. The wrapper uses a debug hook, which slows `fn` down.
---@param fn function
---@return function
function patience.watched(fn)
  return function(...)
    local hook, mask, count = debug.gethook()
    local _ <close> = setmetatable({}, { __close = function()
      debug.sethook(type(hook) == "function" and hook or nil, mask, count)
    end })
    debug.sethook(patience.check, "", INSTRUCTIONS)
    return fn(...)
  end
end

--- Calls `judge`, which runs the checkers. Returns whether an interrupt ended it early.
---@param judge function
---@return boolean
function patience.run(judge)
  began, has_ended = machine.now(), false
  local _, why, status = failure.catch(judge)
  began = nil
  failure.need(not why or has_ended, why, status)
  return has_ended == true
end

return patience
