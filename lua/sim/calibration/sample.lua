--- Generates sample reads and writes for a workload. The search sends them one by one at chosen
--- moments, such as just before a fault ends (sim.explore.checklist.sparse).

local generated_load = require "sim.run.load.generated"
local extension = require "sim.base.extension"
local lists = require "sim.base.lists"
local load = require "sim.options.load"

--- Sample writes (`changes`) and reads, each list in the format of --load. The times in the lists
--- are only sequence numbers.
---@class sim.Sample
---@field changes string
---@field reads string
---@field nodes string[] the nodes that have clients

local sample = {}

local CHANGES, MAX_DRAWS = 80, 600

---@param run sim.Run
---@param f string
---@return boolean
local function is_read(run, f)
  return f == "read" or run.rules.operations[f].is_read == true
end

--- Counts the operations of a run that are not reads.
---@param run sim.Run
---@return integer
function sample.count_changes(run)
  return #lists.filter(run.history, function(op) return not is_read(run, op.f) end)
end

--- Generates sample operations with the workload of a fault-free run. It leaves out the kinds of
--- writes that mostly failed in that run, such as cas. Returns nil if the run had no operations,
--- and for a custom workload, whose generator may depend on the replies.
---@param run sim.Run
---@return sim.Sample?
function sample.of(run)
  if extension.is_file(run.workload) or not run.history[1] then
    return nil
  end
  local balance, changes, reads = {}, {}, {}
  for _, op in ipairs(run.history) do
    balance[op.f] = (balance[op.f] or 0) + (op.outcome == "ok" and 1 or -1)
  end
  local generate = generated_load.generator(run --[[@as sim.Driver]])
  for i = 1, MAX_DRAWS do
    local f, value = generate(run.workers[i % #run.workers + 1], 0)
    local request = { time_us = i, worker = 0, f = f, value = value }
    if #changes == CHANGES then
      break
    elseif f and is_read(run, f) then
      table.insert(reads, request)
    elseif f and (balance[f] or 0) > 0 then
      table.insert(changes, request)
    end
  end
  return { changes = load.format(changes), reads = load.format(reads),
    nodes = run.opts.client_nodes }
end

return sample
