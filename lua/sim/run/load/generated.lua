--- Runs the operations that the workload generates.
---
--- The gaps between the operations of all workers are uniformly random, from 0 to about 2/rate. If
--- no worker is free, the operation waits. With --contention, some operations are followed by a
--- competing operation, at the same moment or a few message delays later. It goes to another node,
--- if there is one.

local idle = require "sim.options.idle"
local kinds = require "sim.base.kinds"
local leader_load = require "sim.run.load.leader"
local lists = require "sim.base.lists"
local mistakes = require "sim.workloads.mistakes"
local randoms = require "hearsay.random"
local sorted = require "hearsay.sorted"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

local generated_load = {}

local WAKING = 0.00015 -- seconds that Maelstrom needs to wake up for an operation
local FASTEST = 1000 -- operations/s, Maelstrom's top rate; at higher rates WAKING is scaled down
local DRAWS = 100 -- attempts to generate an operation that --leave-out does not exclude
local CONTENTION_LATENCIES = 4 -- a competing operation starts at most this many latencies later

---@param opts sim.Description
---@return string[] # the operations of --leave-out
local function left_out_by(opts)
  return lists.matches(opts.leave_out or "", "[^,]+")
end

--- Returns an error message if the workload does not support the load that the options ask for.
---@param opts sim.Description
---@param name string the name of the workload
---@return string?
function generated_load.why_not(opts, name)
  local rules = workloads.get(name)
  local styles = sorted.keys(rules.styles or {})
  -- Like --load, --operations describes a shrunk run, which may lack any kind of operation.
  local needed = lists.find(left_out_by(opts), function(f)
    return not (rules.operations[f] and (rules.operations[f].is_optional or opts.operations))
  end)
  if opts.read_back and not rules.read_back then
    return ("--read-back: the workload %s cannot read back a single write"):format(name)
  elseif needed then
    return ("--leave-out %s: the workload %s has no such optional operation")
      :format(kinds.quote(needed), name)
  elseif opts.load_style and not (rules.styles or {})[opts.load_style] then
    return ("--load-style %s: %s"):format(kinds.quote(opts.load_style), styles[1]
      and kinds.suggest(opts.load_style, styles) or ("the workload %s has none"):format(name))
  end
end

--- Returns the name of an optional operation that got the error not_supported every time, if any.
---@param run sim.Run
---@return string?
function generated_load.unsupported(run)
  local is_refused = {}
  for _, op in ipairs(run.history) do
    is_refused[op.f] = is_refused[op.f] ~= false and (op.error or {}).name == "not_supported"
  end
  return lists.find(sorted.keys(is_refused), function(f)
    return is_refused[f] and run.rules.operations[f].is_optional
  end)
end

--- Creates the function that generates a run's operations, obeying --load-style and --leave-out.
---@param run sim.Driver
---@return function generate
---@return function? observe
function generated_load.generator(run)
  local style = run.opts.load_style
  local generator = style and run.rules.styles[style] or run.rules.generator
  local generate, observe = mistakes.call_generator(run.rules, style or "generator", generator,
    run.workload_opts, randoms.stream(run.opts.seed, "operations"))
  local left_out = left_out_by(run.opts)
  if not left_out[1] then
    return generate, observe
  end
  warnings.add(run.warnings, "checks off", table.concat(left_out, ", "), nil,
    ("the load leaves %s out"):format(left_out[2] and "these operations" or "this operation"))
  return function(...)
    for _ = 1, DRAWS do
      local f, value = generate(...)
      if not lists.contains(left_out, f) then
        return f, value
      end
    end
  end, observe
end

-- Returns a function that begins the next operation, at any node except `excluded`, and returns its
-- worker. Free workers take turns, unless the workload sets `at_random`. As in Jepsen, the nemesis
-- gets a turn too, so a full cycle has one more turn than there are workers.
---@param run sim.Driver
---@return fun(spared: string?): table?
local function round_robin(run)
  local choice, next_position = randoms.stream(run.opts.seed, "workers"), 0
  return function(excluded)
    local workers, position = run.workers, next_position
    if run.rules.at_random then
      local free = {}
      for i = position, position + #workers - 1 do
        local worker = workers[i % #workers + 1]
        if not worker.busy then
          free[#free + 1] = worker
        end
      end
      workers, position = choice:shuffle(free), 0
    end
    for i = position, position + #workers - 1 do
      local worker = workers[i % #workers + 1]
      if not worker.busy and worker.node ~= excluded then
        local f, value = run.generate(worker, run:time_us())
        if f then
          next_position = (next_position + 1) % (#run.workers + 1)
          run:invoke(worker, f, value)
          return worker
        end
      end
    end
  end
end

---@param run sim.Driver
---@param is_over fun(): boolean
---@param is_resumed boolean
---@return fun() issue
local function start(run, is_over, is_resumed)
  local world, opts, begin_next, is_due = run.world, run.opts, round_robin(run), true
  local pace = randoms.stream(opts.seed, "pace")
  local contention = randoms.stream(opts.seed, "contention")
  local mean_gap = 1 / opts.rate + WAKING * math.min(1, FASTEST / opts.rate) ^ 2

  local function may_begin()
    if is_resumed then
      return not is_over()
    end
    return not is_over() and #run.history ~= opts.operations
      and not (opts.idle and idle.is_resting(opts, run:time_us() / 1e6))
  end
  local avoided = is_resumed and function() end or leader_load.start(run, may_begin)

  local function begin(excluded)
    return may_begin() and begin_next(excluded or avoided())
  end

  local function add_competing(node)
    local latencies = contention:unit() < 0.3 and 0 or contention:unit() * CONTENTION_LATENCIES
    local is_alone = not opts.client_nodes[2]
    local latency = (opts.nodes[2] and run.layout.max_latency or 0) + (opts.client_latency or 0)
    world:after(latencies * latency / 1000, function() begin(not is_alone and node or nil) end)
  end

  local function issue()
    if not is_due then
      return
    end
    is_due = false -- an operation may end at once, and then this is called again
    local worker = begin()
    is_due = not worker
    if worker then
      world:after(pace:unit() * 2 * mean_gap, function()
        is_due = true
        issue()
      end)
      if opts.contention and contention:unit() < opts.contention then
        add_competing(worker.node)
      end
    end
  end
  for _, time in ipairs(opts.idle or {}) do
    world:after(time.to + WAKING, issue)
  end
  return issue
end

--- Starts the generated load, at the rate that --rate sets.
---@param run sim.Driver a run whose load is about to start
---@param is_over fun(): boolean
---@return fun() # a function that begins the operation that is due, if a client is free
function generated_load.start(run, is_over)
  return start(run, is_over, false)
end

--- Like `start`, for the extra load after the faults. It ignores --operations and --idle.
---@param run sim.Driver
---@param is_over fun(): boolean
---@return fun() # a function that begins the operation that is due, if a client is free
function generated_load.resume(run, is_over)
  return start(run, is_over, true)
end

return generated_load
