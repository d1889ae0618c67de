-- Checks that a native program behaves the same in two runs of one seed. The supervisor cannot
-- guarantee that: a program may read a real file that changes, or use the CPU's random numbers.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local runs = require "sim.run"
local value = require "sim.base.value"

local BEFORE, WIDTH = 30, 90 -- bytes shown before the first difference, and in all

--- The first point at which two runs of one seed diverge.
---@class sim.Parting
---@field time integer the microseconds since the load began; negative during the set-up
---@field first string a description of what happens there in the first run
---@field second string

local repetition = {}

--- Whether a run uses virtual time on an engine that cannot guarantee determinism.
---@param opts sim.Description
---@return boolean
function repetition.needs_check(opts)
  return opts.engine.is_virtual and not opts.engine.is_exact
end

--- An `on_start` hook for sim.run.runner. If the program may be nondeterministic, it records the
--- run's messages, so that they can be compared with those of a second run.
---@param world table
---@param opts sim.Description
function repetition.record(world, opts)
  if repetition.needs_check(opts) then
    world:journal() -- the first call enables the journal
  end
end

local function first_difference(a, b)
  local at = 1
  while at <= #a and a:byte(at) == b:byte(at) do
    at = at + 1
  end
  return at
end

-- Parses one line of a message log. Returns nil if `line` is nil, as at the end of the log.
local function read_event(line, start_us)
  local step = line and value.decode(line)
  return step and { time = step.time - start_us, body = line:match('"body":(.*)}}$') or "",
    what = step.event == "send" and ("%s sends %s"):format(step.message.src, step.message.dest)
      or ("%s gets from %s"):format(step.message.dest, step.message.src) }
end

-- Describes a message event. A long body is cut to the part where it first differs from `other`.
local function describe(event, other)
  if not event then
    return "no more messages"
  end
  local at = other and other.body ~= event.body and first_difference(event.body, other.body) or 1
  local from = #event.body > WIDTH and math.max(1, at - BEFORE) or 1
  return format.clean(("at %.6f s %s %s%s%s"):format(event.time / 1e6, event.what,
    from > 1 and ".." or "", event.body:sub(from, from + WIDTH - 1),
    from + WIDTH <= #event.body and ".." or ""))
end

--- Finds where two runs of one command diverge. Both must have recorded their messages.
---@param first table see sim.run.runner
---@param second table
---@return sim.Parting? # nil if the runs are the same
function repetition.compare(first, second)
  if first.fingerprint == second.fingerprint then
    return nil
  end
  local next_a, next_b = first.journal:gmatch("[^\n]+"), second.journal:gmatch("[^\n]+")
  local line_a, line_b, last
  repeat
    last, line_a, line_b = line_a, next_a(), next_b()
  until line_a ~= line_b or not line_a
  local a, b = read_event(line_a, first.start_us), read_event(line_b, first.start_us)
  if not a and not b then
    local text = "the message log is full, and the runs diverge later"
    return { time = last and read_event(last, first.start_us).time or 0, first = text,
      second = text }
  end
  return { time = math.min((a or b).time, (b or a).time), first = describe(a, b),
    second = describe(b, a) }
end

--- Repeats a run of a native program in virtual time, and compares the two runs.
---@param run table the first run, started with the hook repetition.record; its world must be closed
---@return sim.Parting? parting # nil if no difference was found
---@return boolean is_known # false if the second run did not finish
function repetition.check(run)
  if not repetition.needs_check(run.opts) then
    return nil, true
  end
  local again = runs.again(run, { on_start = repetition.record })
  if not again then
    return nil, false
  end
  return repetition.compare(run, again), true
end

--- Returns the lines that tell the user that the program is not deterministic.
---@param parting sim.Parting
---@return string[] lines
function repetition.lines(parting)
  return lists.map({
    "This program is not deterministic: two runs of one seed differ, so it may not fail again.",
    "  first run:  " .. parting.first,
    "  second run: " .. parting.second,
    "Does it read a file that changes, or the processor's own random bits (rdrand)?",
  }, format.clean)
end

return repetition
