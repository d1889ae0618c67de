--- Generates the operations of probes, the requests that test recovery after the load. They come
--- from the load's own generator, because a workload may promise never to send a value twice and a
--- node may rely on that.

local value = require "sim.base.value"

-- To get an operation of a given kind, we call the generator up to this many times, plus once for
-- each operation in the history.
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

-- Returns a function that says whether an operation repeats a value from --load. The generator did
-- not produce those values, so it cannot avoid them itself.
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

--- Returns a function that generates the operations of one probe. The probe tests whether a node
--- can still perform operations like `sample`, such as writes. The function returns nil if the
--- workload generates no more operations of that kind.
---@param run sim.Driver a run whose load has ended
---@return fun(sample: {f: string, value: any}, place: integer): sim.Step[]? # `place` is the index
---   of the probed node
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
        -- kept as a fallback: if all values repeat those of --load, they need not be unique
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
