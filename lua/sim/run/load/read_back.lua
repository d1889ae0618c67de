--- Implements --read-back during the load: reads the latest successful write from all nodes. It
--- does so at random, after a write or when a fault such as a kill or a partition ends.
---
--- The workload says what to read, see `read_back` in sim.workloads. The reads are ordinary
--- operations of the load, so --load can repeat them.

local faults = require "sim.nemesis.faults"
local randoms = require "hearsay.random"

---@class sim.Read
---@field f string
---@field value any

local read_back = {}

local SOON_US = 97

--- Whether --operations allows another operation.
---@param run sim.Driver
---@return boolean
function read_back.has_room(run)
  return #run.history < (run.opts.operations or math.huge)
end

--- Calls `fn` up to 97 microseconds from now, so that --load can replay the run exactly. A read at
--- the very instant of a reply would follow that instant's other events here, but would precede
--- them in the replay.
---@param run sim.Driver
---@param fn function
function read_back.soon(run, fn)
  run.world:after((1 + #run.history % SOON_US) / 1e6, fn)
end

--- Returns the read that would show an operation's write, or nil if it cannot have written
--- anything.
---@param run sim.Driver
---@param op table
---@return sim.Read?
function read_back.read_of(run, op)
  if op.outcome ~= "fail" then
    local f, args = run.rules.read_back(op)
    return f and { f = f, value = args }
  end
end

---@param run sim.Driver
---@param read sim.Read
---@param excluded string? a node that is not asked
local function ask_every_node(run, read, excluded)
  local is_asked = { [excluded or false] = true }
  for _, worker in ipairs(run.workers) do
    if not worker.busy and not is_asked[worker.node] and read_back.has_room(run) then
      is_asked[worker.node] = true
      run:invoke(worker, read.f, read.value)
    end
  end
end

--- Returns the two callbacks that schedule the reads during the load.
---@param run sim.Driver a run whose load is about to start
---@param observe fun(op: table)? the generator's own callback, which is still called
---@return fun(op: table) observe # the callback for each operation that has ended
---@return fun(window: sim.Window) on_heal # the callback for each fault that has ended
function read_back.start(run, observe)
  local random, latest = randoms.stream(run.opts.seed, "read-back"), nil
  local function maybe_read(excluded)
    local is_in_time = run:time_us() < run.opts.time_limit * 1e6
    if latest and is_in_time and random:unit() < run.opts.read_back then
      ask_every_node(run, latest, excluded)
    end
  end
  return function(op)
    if observe then
      observe(op)
    end
    local read = op.outcome == "ok" and read_back.read_of(run, op)
    if read then
      latest = read
      read_back.soon(run, function() maybe_read(op.node) end)
    end
  end, function(window)
    if not faults.get(window.fault).takes_kind then
      read_back.soon(run, maybe_read)
    end
  end
end

return read_back
