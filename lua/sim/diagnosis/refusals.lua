--- Reports the messages that a script refused because it had no handler for them, or because a
--- declared field was missing or wrong. Such refusals are easy to miss if the sender is another
--- node, or expects no reply. hearsay.internal.refusals tells the simulator about them.

local command_line = require "hearsay.command_line"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

---@class sim.Refusal the messages of one type that were refused for one reason
---@field type string
---@field field string? the declared field that was missing or wrong; nil if there is no handler
---@field expected string? the declared type of that field
---@field got string? the start of the field's value, if the value has the wrong type
---@field names string[] the message types that the node handles; or, if `field` is set, the fields
---   that the first message has
---@field src string the sender of the first message
---@field node string the node that refused the first message
---@field time_us integer when the first message was refused, by the clock of the world
---@field count integer

local refusals = {
  ---@type sim.IncidentKind[]
  KINDS = { "no handler", "bad field" },
}

local SHOWN = 3 -- the maximum number of refusals that a warning describes
local NAMES = 12 -- the maximum number of known names that a warning lists

local ENVELOPE = { "type", "msg_id" }

--- Returns the messages that scripts have refused so far, grouped by type and reason, oldest first.
---@param world table
---@return sim.Refusal[]
function refusals.find(world)
  return world:declarations("refused message")
end

---@param word string
---@param names string[]
---@param lead string
---@return string
local function advice(word, names, lead)
  local meant = command_line.nearest(word, names)
  if meant then
    return ('the most similar name is "%s"'):format(meant)
  end
  return ("%s %s"):format(lead, names[1] and format.list(names, NAMES) or "none")
end

--- Summarizes a refusal for the headline.
---@param of sim.Refusal
---@return string
function refusals.summarize(of)
  local messages = ('%s of the type "%s"'):format(format.count(of.count, "message"), of.type)
  if not of.field then
    return format.clean(messages .. " had no handler")
  end
  return format.clean((of.got and '%s had a wrong "%s"' or '%s lacked the field "%s"'):format(
    messages, of.field))
end

--- Describes a refusal in full. For a wrong value, it gives the expected type. For an unknown
--- message type or a missing field, it suggests a similar name, or else lists the known names.
---@param of sim.Refusal
---@return string
function refusals.describe(of)
  local more
  if not of.field then
    more = advice(of.type, of.names, "the node handles")
  elseif of.got then
    more = ("expected the type %s, got %s"):format(of.expected, of.got)
  else
    more = advice(of.field, lists.filter(of.names, function(name)
      return not lists.contains(ENVELOPE, name)
    end), "its fields are")
  end
  return format.clean(("%s, the first from %s; %s"):format(refusals.summarize(of), of.src, more))
end

--- Returns whether the first node is a running script that handles no type of message.
---@param run sim.Run a run whose world has not been closed yet
---@return boolean
function refusals.has_no_handlers(run)
  local is_running, types = pcall(run.world.types, run.world, run.opts.nodes[1])
  return is_running and not types[1]
end

--- Adds the incidents "no handler" and "bad field" to a run that has ended, where they apply.
---@param run sim.Run
function refusals.collect(run)
  local by_kind = {}
  for _, of in ipairs(refusals.find(run.world)) do
    lists.add(by_kind, of.field and "bad field" or "no handler", of)
  end
  for _, kind in ipairs(refusals.KINDS) do
    local first = (by_kind[kind] or {})[1]
    if first then
      incidents.add(run, { kind = kind, node = first.node,
        time = (first.time_us - run.start_us) * 1000, summary = refusals.summarize(first),
        text = table.concat(lists.map(by_kind[kind], refusals.describe, SHOWN), ". ") })
    end
  end
end

return refusals
