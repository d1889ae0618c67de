-- Takes the arguments of `test`. Fails if the run changes while each of its lines is recorded.
--- Under `low-memory` the hook changes which allocation fails, so that run may lack its lines.

local lists = require "sim.base.lists"
local options = require "sim.options"
local recording = require "sim.run.recording"
local runs = require "sim.run"

local opts = options.describe({ ... })
if recording.has_scripts(opts) then
  local plain = assert(runs.make(opts))
  local recorded = assert(recording.repeat_run(plain))
  local _, limits = recorded.world:steps()
  local low_memory = lists.find(plain.faults, function(one) return one.fault == "low-memory" end)
  os.exit(recorded.fingerprint == plain.fingerprint and (limits.has_lines or low_memory ~= nil))
end
