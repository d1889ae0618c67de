--- Adds the next command to the error of a script that does not load. Such a script has no run, and
--- so no account.

local item_lines = require "sim.show.item_lines"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local probe = require "sim.program.probe"

--- Returns the message of a failure. The command `watch` follows it if the script does not load.
---@param message string
---@param opts sim.Description?
---@param challenge string? the name of the challenge that the user has asked for
---@param style table see cli.terminal
---@return string
return function(message, opts, challenge, style)
  if not (opts and opts.engine.is_script and select(2, probe(opts.program.words))) then
    return message
  end
  local page = pages.new({ width = style.width }, { margin = 0 })
  item_lines.step(page, assert(next_step.of("watch", opts, { challenge = challenge })))
  return message .. "\n" .. page:text():gsub("\n$", "")
end
