--- Runs specs again at each save, for `watch`.
---
--- Busted can run only once in a process, so each run is a child process of `test`. Only that child
--- learns which scripts the specs start. It lists them in a file before it ends.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local inputs = require "hearsay.inputs"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local program = require "cli.program"
local saves = require "sim.run.saves"
local scope = require "hearsay.scope"
local spec_inputs = require "sim.program.spec_inputs"
local system = require "sim.base.system"

local spec_runs = {}

-- Runs the specs once, and watches the files that they have read. Returns the files that were saved
-- while the specs ran.
---@param words string[] the arguments of `test`
---@return string[]
local function run_once(words)
  local known, list = inputs.all(), os.tmpname()
  local _ <close> = scope.on_exit(function() os.remove(list) end)
  local command = lists.append(lists.append(assert(program.words("sim")), { "test" }), words)
  inputs.begin()
  for _, path in ipairs(known) do -- a spec that fails early may not reach all of its files
    inputs.note(path)
  end
  -- The child writes to our own output. Unlike os.execute, io.popen lets Ctrl-C reach us too.
  failure.need(io.popen(("%s=%s exec %s"):format(spec_inputs.VARIABLE, escape.path(list),
    escape.command(command)), "w")):close()
  local read = json.decode(system.read(list) or "") or { all = {}, changed = {} }
  for _, path in ipairs(read.all) do
    inputs.note(path)
  end
  return read.changed
end

--- Runs specs until the user presses Ctrl-C.
---@param paths string[] the files of the specs
---@param words string[] the arguments with which `test` runs them
---@return integer status
function spec_runs.watch(paths, words)
  inputs.begin()
  for _, path in ipairs(paths) do
    inputs.note(path)
  end
  local occasion = words[1] ---@type string?
  while occasion do
    io.stdout:write(("%s  %s\n"):format(os.date("%H:%M:%S"), format.clean(occasion))):flush()
    local saved = run_once(words) ---@type string[]?
    if not machine.wait(0) then
      break
    end
    io.stdout:write(("Watching %s. Press Ctrl-C to stop.\n\n"):format(
      format.count(#saves.files(), "file"))):flush()
    saved = saved and saved[1] and saved or saves.await()
    occasion = saved and table.concat(saved, ", ") .. " saved"
  end
  return 0
end

return spec_runs
