--- Generates the operations of probes, which follow the load. A workload may promise never to send
--- a value twice, and a node may rely on that. So the probes continue with the run's own generator.

local value = require "sim.base.value"

-- attempts to generate an operation of a given kind, plus one for each operation in the history
local DRAWS = 2000

local continued = {}

-- Returns the parts of a value that the workload never repeats, as strings. By default the whole
-- value is one such part.
---@param rules table
---@param f string
---@param v any
---@return string[]
local function marks_of(rules, f, v)
  local marks = rules.operations[f].marks
  return marks and marks(v) or { f .. " " .. value.text(v) }
end

-- Returns a test for operations that repeat a value of --load, which the generator does not know.
---@param run sim.Driver
---@return fun(f: string, v: any): boolean
local function repeats_load(run)
  local is_used = {}
  for _, request in ipairs(run.opts.load or {}) do
    for _, mark in ipairs(marks_of(run.rules, request.f, request.value)) do
      is_used[mark] = true
    end
  end
  return function(f, v)
    for _, mark in ipairs(next(is_used) and marks_of(run.rules, f, v) or {}) do
      if is_used[mark] then
        return true
      end
    end
    return false
  end
end

---@alias sim.Step {f: string, value: any, process: table?}

--- Returns a function that generates the steps of one probe, which tests whether a node can still
--- perform the sample's kind of operation. That function returns nil if the workload generates no
--- more operations of that kind.
---@param run sim.Driver whose load has ended
---@return fun(sample: {f: string, value: any}, place: integer): sim.Step[]? `place` is that of the
--- node
function continued.generator(run)
  local repeats, count = repeats_load(run), 0
  return function(sample, place)
    local operation = run.rules.operations[sample.f]
    count = count + 1
    if operation.probe then
      return operation.probe(run.history, count)
    elseif sample.value == nil or operation.is_read then
      return { { f = sample.f, value = sample.value } }
    end
    local found
    for i = place - 1, place + DRAWS + #run.history do
      local f, v = run.generate(run.workers[i % #run.workers + 1], run:time_us())
      if f == sample.f then
        -- if every value repeats one of --load, the workload does not promise unique values
        found = { { f = f, value = v } }
        if not repeats(f, v) then
          break
        end
      end
    end
    return found
  end
end

return continued
