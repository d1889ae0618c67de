--- Tells of the messages that scripts have refused without anybody hearing of it, or from each
--- other: those that had no handler, and those that lacked a declared field.
--- See hearsay.internal.refusals.

local command_line = require "hearsay.command_line"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Refusal the messages of one type that were refused for one reason
---@field type string
---@field field string? the declared one; nil if there is no handler
---@field kind string? of that field
---@field got string? the start of its value, if it is of another kind
---@field names string[] the types that the node handles, or the fields that the first message has
---@field src string who sent the first
---@field node string who refused it
---@field time_us integer by the clock of the world
---@field count integer

local refusals = {
  ---@type sim.IncidentKind[]
  KINDS = { "no handler", "bad field" },
}

local SHOWN = 3 -- kinds of messages in a warning
local NAMES = 12 -- that are listed

local ENVELOPE = { "type", "msg_id" }

---@param found any any program can make a statement
---@return boolean
local function is_refusal(found)
  return type(found) == "table" and type(found.type) == "string" and type(found.src) == "string"
    and json.is_array(found.names)
    and not lists.find(found.names, function(name) return type(name) ~= "string" end)
end

--- The refusals so far, oldest first.
---@param world table
---@return sim.Refusal[]
function refusals.find(world)
  return lists.map(world:facts("has"), function(statement)
    local found = statement.subject:find("^refused ") and json.decode(statement.value)
    if is_refusal(found) then
      found.node, found.time_us, found.count = statement.node, statement.time_us, statement.count
      return found
    end
  end)
end

---@param word string
---@param names string[]
---@param lead string
---@return string
local function advice(word, names, lead)
  local meant = command_line.nearest(word, names)
  if meant then
    return ('the nearest name is "%s"'):format(meant)
  end
  return ("%s %s"):format(lead, names[1] and format.list(names, NAMES) or "none")
end

--- A refusal in a few words.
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

--- A refusal with the names that were known.
---@param of sim.Refusal
---@return string
function refusals.describe(of)
  local more
  if not of.field then
    more = advice(of.type, of.names, "the node handles")
  elseif of.got then
    more = ("expected the type %s, got %s"):format(of.kind, of.got)
  else
    more = advice(of.field, lists.filter(of.names, function(name)
      return not lists.contains(ENVELOPE, name)
    end), "its fields are")
  end
  return format.clean(("%s, the first from %s; %s"):format(refusals.summarize(of), of.src, more))
end

--- Adds an incident for each of the two reasons to a run that has ended.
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
