--- Finds the fault that was responsible for a recorded drop.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

---@alias sim.DropTest fun(window: sim.Window, src: string, dest: string): boolean?

---@type sim.DropTest
local function loses_messages(window, src, dest)
  return faults.traits(window.fault).loses_messages and (not window.struck
    or lists.contains(window.struck, src) or lists.contains(window.struck, dest))
end

-- Maps the recorded reason for a dropped message to a test. The test says whether a given fault
-- could have dropped a message from `src` to `dest` for that reason.
---@type table<sim.DropReason, sim.DropTest>
local CAN_DROP = {
  partition = function(window, src, dest)
    return window.cut and lists.contains(window.cut[dest] or {}, src)
  end,
  ["receiver-down"] = function(window, _, dest)
    return faults.traits(window.fault).erases_memory and lists.contains(window.silenced or {}, dest)
  end,
  ["loss-fault"] = function(window, src, dest)
    return loses_messages(window, src, dest) and window.fault ~= "drop"
  end,
  targeted = function(window) return window.fault == "drop" end,
}

--- Returns the fault that was active when the network dropped a message, and that drops messages
--- for the recorded reason. Returns nil if there is none, as for --loss or a node that has crashed.
---@param run sim.Run
---@param message {src: string, dest: string, drop: sim.Drop?}
---@return sim.Window?
return function(run, message)
  local drop = message.drop
  if not (drop and CAN_DROP[drop.reason]) then
    return nil
  end
  return lists.find(run.faults, function(window)
    return window.from_us <= drop.time_us and drop.time_us <= faults.end_us(window)
      and CAN_DROP[drop.reason](window, message.src, message.dest)
  end)
end
