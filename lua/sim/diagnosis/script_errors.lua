--- Records the uncaught errors that nodes have logged, as the incident "script error".

local crashes = require "sim.program.crashes"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

local script_errors = {}

local SOURCE_LINE = "[%w_.-]+%.%a+:%d+"

--- Splits the text of an error into its located message and its origin. There is an origin if a
--- graph's function raised the error, since hearsay.gossip then puts the name of the graph first.
---@param text string
---@return string? located the error as "file:line: message"; nil if it names no line
---@return string? origin such as "the topology function"
function script_errors.split(text)
  if text:find("^%S+:%d+: ") then
    return text
  end
  local origin, located = text:match("^(.-): (%S+:%d+: .*)$")
  if origin and (origin:find("^the topology ") or origin:find("^topology ")) then
    return located, origin
  end
  return nil
end

-- Quotes the source line of an error that the library has caught and raised again, so that the
-- traceback lacks that line. This reads only files that the nodes have loaded. It matches the end
-- of the path, since Lua shortens a long path with "...".
---@param run sim.Run
---@param text string
---@return string[]?
local function excerpt_of_text(run, text)
  local located = run.opts.engine.is_script and script_errors.split(text) or ""
  local name, rest = located:gsub("^%.%.%.", ""):match("^(%S+%.lua)(:%d+: .*)$")
  local path = name and lists.find(lists.append({ run.opts.program.words[1] },
    (run.world:modules())), function(file) return file:sub(-#name) == name end)
  local lines = path and lists.matches(require "hearsay.excerpt"(path .. rest), "\t> ([^\n]*)")
  return lines and lines[1] and lines or nil
end

--- Records the errors in the log of one node.
---@param run sim.Run a run whose world has not been closed yet
---@param id string
---@param first string the first error in that log
---@param count integer the number of errors in that log
function script_errors.add(run, id, first, count)
  local earlier = incidents.first(run, "script error")
  if earlier and (first:match(SOURCE_LINE) or first)
    == (earlier.text:match(SOURCE_LINE) or earlier.text) then
    earlier.node_count = (earlier.node_count or 1) + 1
  end
  incidents.add(run, { kind = "script error", node = id, text = first, count = count,
    node_count = 1, excerpt = not earlier
      and (crashes.excerpt(run.world:unexcused_log(id)) or excerpt_of_text(run, first)) or nil })
end

return script_errors
