--- Runs several tests at the same time, on all processors.
-- @module sim.run.batch

local json = require "hearsay.json"
local progress = require "sim.cli.progress"
local source = require "sim.wasm.source"
local machine = require "hearsay.machine"
local trial = require "sim.run.trial"

local INTERRUPTED, BAD_OPTIONS, COULD_NOT_RUN = 2, 254, 255

local batch = {}

--- Runs tests, and shows the progress. Processes in real time run one after the other, since they
-- would slow each other down.
-- @tparam {{string,...},...} lines the arguments of ./sim test, a list for each run
-- @return the outcomes, see sim.run.worker; or nil, why one could not run, and the exit status
function batch.run(lines)
  local is_real = false
  for _, line in ipairs(lines) do
    local opts, message = trial.options(line, "test")
    if not opts then
      return nil, message, BAD_OPTIONS
    end
    is_real = is_real or opts.real_time
  end
  local outcomes, last, shown = {}, nil, progress.new("runs", #lines)
  shown:step(0)
  machine.sweep({
    module = "sim.run.worker", argument = json.encode({ lines = lines, built = source.built }),
    first = 1, count = #lines, threads = is_real and 1 or machine.processors(),
  }, function(number, text)
    last = json.decode(text)
    outcomes[number] = last
    shown:step(number)
    return last.problem ~= nil or last.interrupted
  end)
  shown:clear()
  if last and last.problem then
    return nil, last.problem, COULD_NOT_RUN
  elseif #outcomes < #lines or last and last.interrupted then
    return nil, "interrupted", INTERRUPTED
  end
  return outcomes
end

--- Reads the results of several machines, which --merge puts together: files that a command wrote
-- with --json. is_part tells from a table whether it did. Returns the tables; or nil and which file
-- is not as expected.
function batch.read_parts(paths, command, is_part)
  local list = {}
  for i, path in ipairs(paths) do
    local file <close>, why = io.open(path)
    list[i] = file and json.decode(file:read("a"))
    if type(list[i]) ~= "table" or not is_part(list[i]) then
      return nil, why or ("%s: expected what ./sim %s --json wrote"):format(path, command)
    end
  end
  if not list[1] then
    return nil, ("--merge: expected files that ./sim %s --json wrote"):format(command)
  end
  return list
end

return batch
