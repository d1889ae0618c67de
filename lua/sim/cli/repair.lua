--- Lets `watch` wait for a fix when a custom workload, fault, graph or network file has a mistake.
--- Those files are loaded while the command line is parsed, so the mistake would otherwise end
--- `watch` before it begins to watch files.

local caches = require "sim.base.caches"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local inputs = require "hearsay.inputs"
local saves = require "sim.run.saves"
local sources = require "sim.base.sources"
local terminal = require "cli.terminal"

local repair = {}

--- Reads the command line. As long as one of the user's files is rejected, this prints the mistake,
--- waits for a save, and tries again. Any other failure is raised, since saving a file could not
--- fix it.
---@param read fun(): sim.CommandLine
---@return sim.CommandLine? # nil after Ctrl-C
function repair.await(read)
  repeat
    inputs.begin()
    caches.clear()
    local opts, why, status = failure.catch(read)
    if opts or not sources.has_rejected() then
      return failure.need(opts, why, status)
    end
    io.stdout:write((" %s %s\n Watching %s. Press Ctrl-C to stop.\n\n"):format(
      terminal.signs(terminal.style({})).INVALID, why, format.count(#saves.files(), "file")))
    io.stdout:flush()
  until not saves.await()
  return nil
end

return repair
