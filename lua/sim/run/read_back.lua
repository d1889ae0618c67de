--- Implements --read-back: reads that look for a change at every node. They follow some changes and
--- the end of each fault of a node. When all faults are over, every change is read once more,
--- also one of unknown outcome. Where the answers differ, every node is asked again: the first
--- answers may all be in order, if the change took effect between them.
---
--- The workload says what to read, see `read_back` in sim.workloads. The reads are ordinary
--- operations of the load, so --load can repeat them.

local asking = require "sim.run.asking"
local faults = require "sim.nemesis.faults"
local final_reads = require "sim.run.final_reads"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local value = require "sim.base.value"

---@class sim.Read
---@field f string
---@field value any

local read_back = {}

local LAST_READS = 400 -- about so many at the end, but one at least for each thing that was changed
local RETRIES, PAUSE = 4, 0.5 -- of each node at the end, and the seconds before one
local SOON_US = 97
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

---@param run sim.Run
---@return boolean
local function has_room(run)
  return #run.history < (run.opts.operations or math.huge)
end

-- Calls a function in some microseconds. At the very instant of a reply, it would come after the
-- other events of that instant, while the same read in --load comes before them.
---@param run sim.Run
---@param fn function
local function soon(run, fn)
  run.world:after((1 + #run.history % SOON_US) / 1e6, fn)
end

---@param run sim.Run
---@param op table
---@return sim.Read?
local function read_of(run, op)
  if op.outcome ~= "fail" then
    local f, args = run.rules.read_back(op)
    return f and { f = f, value = args }
  end
end

---@param run sim.Run
---@param read sim.Read
---@param spared string? a node
local function ask_every_node(run, read, spared)
  local is_asked = { [spared or false] = true }
  for _, worker in ipairs(run.workers) do
    if not worker.busy and not is_asked[worker.node] and has_room(run) then
      is_asked[worker.node] = true
      run:invoke(worker, read.f, read.value)
    end
  end
end

--- Reads during the load.
---@param run sim.Run at the start of its load
---@param observe fun(op: table)? the generator's
---@return fun(op: table) observe gets each operation when it has ended
---@return fun(window: sim.Window) on_heal gets each fault when it has ended
function read_back.start(run, observe)
  local random, latest = randoms.stream(run.opts.seed, "read-back"), nil
  local function maybe_read(spared)
    local is_in_time = run:time_us() < run.opts.time_limit * 1e6
    if latest and is_in_time and random:unit() < run.opts.read_back then
      ask_every_node(run, latest, spared)
    end
  end
  return function(op)
    if observe then
      observe(op)
    end
    local read = op.outcome == "ok" and read_of(run, op)
    if read then
      latest = read
      soon(run, function() maybe_read(op.node) end)
    end
  end, function(window)
    if not faults.get(window.fault).takes_kind then
      soon(run, maybe_read)
    end
  end
end

-- The reads of all that may have changed.
---@param run sim.Run
---@return sim.Read[]
local function all_reads(run)
  local reads, is_listed = {}, {}
  for _, op in ipairs(run.history) do
    local read = read_of(run, op)
    local text = read and value.text(read)
    if text and not is_listed[text] then
      reads[#reads + 1], is_listed[text] = read, true
    end
  end
  return reads
end

-- The reads that have got different answers, among the operations from a place on.
---@param run sim.Run
---@param first integer
---@return sim.Read[]
local function disputed_reads(run, first)
  local reads, answers = {}, {}
  for at = first, #run.history do
    local op = run.history[at]
    if op.outcome and asking.is_answer(run, op.f, op.error) then
      local read = { f = op.f, value = op.value }
      local text = value.text(read)
      ---@type string|false false once the read is listed
      local answer = op.error and op.error.name or value.text(op.result)
      if answers[text] and answers[text] ~= answer then
        reads[#reads + 1], answer = read, false
      end
      if answers[text] ~= false then
        answers[text] = answer
      end
    end
  end
  return reads
end

-- Deals reads to the nodes.
---@param reads sim.Read[]
---@param nodes string[]
---@return table<string, sim.Read[]>
local function deal(reads, nodes)
  local by_node, turn = {}, 0
  for _, read in ipairs(reads) do
    for _ = 1, math.max(1, math.min(#nodes, LAST_READS // #reads)) do
      turn = turn % #nodes + 1
      lists.add(by_node, nodes[turn], read)
    end
  end
  return by_node
end

-- Asks the nodes some reads. Returns whether it has asked and got no answer at all.
---@param run sim.Run
---@param reads sim.Read[]
---@return boolean
local function read_everywhere(run, reads)
  local by_node, on_end, last = deal(reads, run.opts.client_nodes), {}, nil
  local has_asked, has_answer = false, false
  run.observe = function(op) last = op end
  run.when_free = function(worker) on_end[worker](assert(last)) end

  -- The workers of a node share its reads. One that fails goes back to the others.
  local function read_all(worker, done)
    local retries = { pause = PAUSE * run.opts.fault_scale, left = RETRIES }
    local function question(finish)
      local read = has_room(run) and table.remove(by_node[worker.node] or {})
      if not read then
        return done()
      end
      on_end[worker] = function(op)
        if not asking.is_answer(run, op.f, op.error) then
          table.insert(by_node[worker.node], read)
        end
        finish(op.f, op.error)
      end
      has_asked = true
      run:invoke(worker, read.f, read.value)
    end
    local function ask()
      asking.until_answered(run, retries, question, function(err)
        if err then
          by_node[worker.node] = {}
          return run.world:after(retries.pause, ask)
        end
        has_answer = true
        soon(run, ask)
      end)
    end
    soon(run, ask)
  end

  asking.await(run, LIMIT, function(done) asking.all(run.workers, read_all, done) end)
  return has_asked and not has_answer
end

--- Reads what was changed. Raises a failure if the run ends meanwhile.
---@param run sim.Run whose load and faults are over
function read_back.finish(run)
  local first = #run.history + 1
  final_reads.repeat_until_healed(run, function()
    run.has_no_read_back = read_everywhere(run, all_reads(run)) or nil
    return not (run.has_no_read_back and has_room(run))
  end)
  local disputed = disputed_reads(run, first)
  if disputed[1] then
    read_everywhere(run, disputed)
  end
end

return read_back
