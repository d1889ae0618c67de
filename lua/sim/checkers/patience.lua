--- Lets ^C and the deadline of a search end a checker.
---
--- After an interrupt the checkers still get a moment, so that a run can show what it has so far.

local failure = require "sim.base.failure"
local interrupts = require "sim.base.interrupts"
local machine = require "hearsay.machine"

local patience = {}

local GRACE = 0.5 -- seconds of this machine
local INSTRUCTIONS = 1000000 -- of a user's checker between two looks at the clock

local began, has_ended ---@type number?, boolean?

--- Raises a failure if the checkers must stop. A loop that may take long calls it now and then.
function patience.check()
  if began and interrupts.is_pending() and machine.now() > began + GRACE then
    has_ended = true
    failure.raise("interrupted", failure.INTERRUPTED)
  end
end

--- Wraps a function that does not call patience.check, such as a user's. That slows it down.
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

--- Calls a function that judges. Returns whether it was ended early.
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
