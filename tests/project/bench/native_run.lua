-- One run for native.lua: ./node --lua native_run.lua --real-time|--virtual-time COMMAND
-- and for servers.lua: ./node --lua native_run.lua FILE.lua OPTIONS
--
-- Prints the operations, the memory of the largest supervisor, the stops and each call, as JSON.

local description = require "sim.options.description"
local verdicts = require "sim.show.verdict"
local json = require "hearsay.json"
local options = require "sim.options"
local runs = require "sim.run"

local opts = options.describe(arg[1]:find("%.lua$") and { table.unpack(arg) } or { "-w",
  "broadcast", "--node-count", "5", "--time-limit", "10", "--rate", "50", arg[1], "--bin", arg[2] })
local profile = os.tmpname()
if opts.engine.is_virtual then
  local usual = opts.engine.launcher()
  local words = { usual[1], "--profile", profile, table.unpack(usual, 2) }
  opts = description.vary(opts, {
    engine = setmetatable({ launcher = function() return words end }, { __index = opts.engine }),
  })
end

local figures = {}
do
  local run = assert(runs.make(opts))
  local _ <close> = run.world -- the supervisors write their profiles when it closes
  assert(run.results["valid?"] == true, arg[2] .. ": " .. verdicts.line(verdicts.of(run))
    .. (run.problems[1] and ": " .. run.problems[1].text or ""))
  figures.operations = #run.history
end
for line in io.lines(profile) do
  for name, count in line:gmatch("(%S+)=(%d+)") do
    local before, number = figures[name] or 0, tonumber(count)
    figures[name] = name == "supervisor_kb" and math.max(before, number) or before + number
  end
end
os.remove(profile)
print(json.encode(figures))
