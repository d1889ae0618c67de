--- Parses the arguments of a stored run. This works even if the run's live cluster or working
--- folder is gone. It also accepts numbers that the current option parser would reject.
-- @module sim.store.arguments

local description = require "sim.options.description"
local extension = require "sim.base.extension"
local parser = require "sim.options.parser"
local sources = require "sim.base.sources"
local urls = require "sim.base.urls"

local ANY_FAULT = "return { begin = function() end }" -- judging a run never starts a fault
local NUMBERS = { ["time-limit"] = true, ["nemesis-interval"] = true, rate = true }
local LARGEST = 1e12 -- the most seconds whose microseconds fit an integer

local STORED = { name = "test", takes_run = true, options = {} } -- only the options of a run

local arguments = {}

--- Takes out of a command line the options that the parser might now reject: --live, and numbers
--- such as --rate. The caller applies them after parsing.
---@param words string[]
---@return string[] rest # the remaining words
---@return table<string, string> taken # the value of each removed option, by name
---@return string[] faults # the Lua files that the command line names as custom faults
local function take_apart(words)
  local rest, taken, faults, i = {}, {}, {}, 1
  while words[i] and words[i] ~= "--" do
    local name, text = words[i]:match("^%-%-([^=]+)=(.*)$")
    local count = name and 1 or 2
    name, text = name or words[i]:match("^%-%-(.+)$"), text or words[i + 1] or ""
    local number = NUMBERS[name] and tonumber(text)
    if name == "live" or number and number > 0 and number <= LARGEST then
      taken[name], i = text, i + count
    else
      for item in ((name == "nemesis" or name == "faults") and text or ""):gmatch("[^,]+") do
        local path = name == "faults" and item:match("^[^:#@]*") or item
        faults[#faults + 1] = extension.is_file(path) and path or nil
      end
      rest[#rest + 1], i = words[i], i + 1
    end
  end
  return table.move(words, i, #words, #rest + 1, rest), taken, faults
end

--- Turns a stored run's arguments into its options (a sim.Description), without locating its
--- program.
---@param run table the content of run.json
---@param copies table<string, string> the user's files stored with the run; see sim.base.sources
---@return sim.Description? opts
---@return string? why
function arguments.parse(run, copies)
  local words, taken, faults = take_apart(run.arguments)
  for _, path in ipairs(faults) do
    if not copies[path] and path ~= run.workload then
      copies[path] = ANY_FAULT
    end
  end
  if next(copies) then
    extension.forget()
    sources.reset(copies)
  end
  if taken.live then
    words = { "--bin=live", "--nodes=" .. table.concat(run.nodes, ","), table.unpack(words) }
  end
  local line, why = parser.parse(words, STORED)
  if not line then
    return nil, why
  end
  ---@type table<string, any>
  local changes = { roles = run.roles }
  for name, text in pairs(taken) do
    changes[name] = tonumber(text)
  end
  if taken.live then
    run.script = urls.hide(run.script)
    changes.live = { place = urls.hide(taken.live), nodes = run.nodes }
    changes.bin, changes.nodes = false, false
  end
  return description.vary(line.run, changes), nil
end

return arguments
