--- Warnings of a run: mistakes of nodes that do not change Maelstrom's verdict.
--
-- They are a list of `{kind, count, node, time, text}` with the first of each kind. The time is in
-- nanoseconds since the load began, or nil if unknown.
-- @module sim.base.warnings

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local warnings = {}

--- The kinds of warnings that point to a mistake in the user's own workload or fault.
warnings.MISTAKES = { "workload mistakes", "fault mistakes", "census" }

--- Adds a warning to a list, or counts it.
-- @tparam table list
-- @tparam string kind a few words, such as "malformed replies"
-- @tparam string node the node at fault
-- @tparam[opt] integer time_us when it happened
-- @tparam string text what happened
-- @tparam[opt=1] integer count how often
function warnings.add(list, kind, node, time_us, text, count)
  for _, warning in ipairs(list) do
    if warning.kind == kind then
      warning.count = warning.count + (count or 1)
      return
    end
  end
  list[#list + 1] = { kind = kind, count = count or 1, node = node,
    time = time_us and time_us * 1000, text = format.clean(text) }
end

--- Returns the warning of a kind, or nil.
function warnings.find(list, kind)
  return lists.find(list, function(warning) return warning.kind == kind end)
end

return warnings
