--- Says how to run a script that needs a C module, which the sandbox does not load.

local c_module = require "sim.program.c_module"
local description = require "sim.options.description"
local engines = require "sim.engines"
local format = require "sim.base.format"
local groups = require "sim.options.groups"
local lists = require "sim.base.lists"
local printer = require "sim.options.printer"

--- If a script failed to load a C module because of the sandbox, this returns an explanation and
--- the command that runs it without the sandbox. Otherwise it returns nil.
---@param missing string[] the modules that the sandbox did not find
---@param opts sim.Description
---@param command string? the command to suggest; by default "test"
---@return string? reason
---@return string? command
return function(missing, opts, command)
  local name = c_module(missing,
    lists.map(groups.programs(opts), function(one) return one.program.words[1] end))
  if not name then
    return nil
  end
  local flag = engines.supervised.find() and "no-sandbox" or "real-time"
  return ("%s is a C module, which the sandbox does not load. To run without the sandbox:")
    :format(format.clean(name)),
    printer.command(description.vary(opts, { [flag] = true, ["virtual-time"] = false }),
      { command = command, any_seed = true })
end
