--- The real-time engine: each node is a process on this machine, as under Maelstrom.

local record = require "sim.engines.record"

return record.new({
  name = "process", is_virtual = false, is_exact = false, is_process = true,
  world = { real_time = true },
  start_time = 0.002, -- a process adds its own startup time
  first_delay = 0.05, -- Maelstrom starts its services first
  why_not = function(fault, opts)
    if fault.strikes == "clocks" then
      return "only in virtual time; a process has the clock of this machine"
        .. (opts.real_time and "" or ". Give --virtual-time")
    elseif fault.erases_memory then
      return "only in virtual time; a process has the disk of this machine"
        .. (opts.real_time and "" or ". Give --virtual-time")
    elseif fault.strikes == "threads" then
      return "only for a native program in virtual time; give --virtual-time"
    end
  end,
})
