--- The final check of --read-back: reads every written item once more, even if the write's outcome
--- is unknown. If nodes answer differently, they are asked again. The first answers alone prove
--- nothing, because the write may have taken effect between them.

local answers = require "sim.record.answers"
local final_reads = require "sim.run.ending.final_reads"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local read_back = require "sim.run.load.read_back"
local requests = require "sim.run.requests"
local timeline = require "sim.record.timeline"
local value = require "sim.base.value"

local LAST_READS = 400 -- the approximate limit on reads; every written item still gets at least one
local RETRIES, PAUSE = 4, 0.5 -- the retries that each worker has, and the seconds before each retry
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

-- Returns one read for each item that the history may have changed.
---@param run sim.Driver
---@return sim.Read[]
local function all_reads(run)
  local reads, is_listed = {}, {}
  for _, op in ipairs(run.history) do
    local read = read_back.read_of(run, op)
    local text = read and value.text(read)
    if text and not is_listed[text] then
      reads[#reads + 1], is_listed[text] = read, true
    end
  end
  return reads
end

-- Returns the reads to which the nodes gave different answers, in `run.history[first]` and later.
---@param run sim.Driver
---@param first integer
---@return sim.Read[]
local function disputed_reads(run, first)
  local reads, seen = {}, {}
  for at = first, #run.history do
    local op = run.history[at]
    if op.outcome and answers.of(run, op.f, op.error) == "done" then
      local read = { f = op.f, value = op.value }
      local text = value.text(read)
      ---@type string|false the answer, or false to mark a read that is already in `reads`
      local answer = op.error and op.error.name or value.text(op.result)
      if seen[text] and seen[text] ~= answer then
        reads[#reads + 1], answer = read, false
      end
      if seen[text] ~= false then
        seen[text] = answer
      end
    end
  end
  return reads
end

-- Assigns the reads to nodes, round-robin. Each read goes to at least one node, and to more while
-- the total stays within LAST_READS.
---@param reads sim.Read[]
---@param nodes string[]
---@return table<string, sim.Read[]>
local function distribute(reads, nodes)
  local by_node, place = {}, 0
  for _, read in ipairs(reads) do
    for _ = 1, math.max(1, math.min(#nodes, LAST_READS // #reads)) do
      place = place % #nodes + 1
      lists.add(by_node, nodes[place], read)
    end
  end
  return by_node
end

-- Sends the reads to the nodes. Returns true if some were sent and none was answered.
---@param run sim.Driver
---@param reads sim.Read[]
---@return boolean
local function read_everywhere(run, reads)
  local by_node, on_end, last = distribute(reads, run.opts.client_nodes), {}, nil
  local has_asked, has_answer = false, false
  run.observe = function(op) last = op end
  run.when_free = function(worker) on_end[worker](assert(last)) end

  -- The workers of a node share one queue of reads. A failed read goes back into the queue.
  local function read_all(worker, done)
    local retries = { pause = PAUSE * run.opts.fault_scale, left = RETRIES }
    local function question(finish)
      local read = read_back.has_room(run) and table.remove(by_node[worker.node] or {})
      if not read then
        return done()
      end
      on_end[worker] = function(op)
        if answers.of(run, op.f, op.error) ~= "done" then
          table.insert(by_node[worker.node], read)
        end
        finish(op.f, op.error)
      end
      has_asked = true
      run:invoke(worker, read.f, read.value)
    end
    local function ask()
      requests.until_answered(run, retries, question, function(err)
        if err then
          by_node[worker.node] = {}
          return run.world:after(retries.pause, ask)
        end
        has_answer = true
        read_back.soon(run, ask)
      end)
    end
    read_back.soon(run, ask)
  end

  run:await(LIMIT, function(done) requests.all(run.workers, read_all, done) end)
  return has_asked and not has_answer
end

---@param run sim.Driver
---@return true? has_no_answer
return function(run)
  if not run.opts.read_back or run.opts.load then
    return nil
  end
  local first, is_unanswered = #run.history + 1, false
  loop.until_good(run, { seconds = timeline.effective(run)[1] and final_reads.grace(run) or 0,
    pause = 1, look = function()
      is_unanswered = read_everywhere(run, all_reads(run))
      return not (is_unanswered and read_back.has_room(run))
    end })
  local disputed = disputed_reads(run, first)
  if disputed[1] then
    read_everywhere(run, disputed)
  end
  return is_unanswered or nil
end
