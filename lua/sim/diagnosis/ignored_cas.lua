--- Finds the handlers of scripts that acknowledge a write although the last cas of that request has
--- failed. A script may finish the write later, so that is never a finding and changes no mark.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

---@class (exact) sim.IgnoredCas the requests that were acknowledged after one line's cas had failed
---@field place string the file and line of the cas, such as "mine.lua:6"
---@field type string the type of the requests
---@field count integer

local ignored_cas = {}

-- The requests of Maelstrom's workloads that promise a change. Others may ignore a cas on purpose:
-- a read uses it to get a fresh value, and a commit may find that the offset is already higher.
local WRITES = { "add", "broadcast", "send", "write", "cas", "txn", "generate" }

ignored_cas.schema = schema.list(schema.object({ place = schema.text, type = schema.text,
  count = schema.integer }))

---@param run sim.Driver a run whose world has not been closed yet
---@return sim.IgnoredCas[]? # nil if there is no such handler
function ignored_cas.read(run)
  local found = lists.map(run.world:ignored_cas(), function(of)
    return lists.contains(WRITES, of.type) and { place = format.clean(of.place), type = of.type,
      count = of.count } or nil
  end)
  return found[1] and found or nil
end

---@param of sim.IgnoredCas
---@return string
function ignored_cas.describe(of)
  return ("%s %s %s acknowledged although %s last cas, at %s, had failed. That may be intended.")
    :format(format.whole(of.count), format.short(of.type),
      of.count == 1 and "request was" or "requests were", of.count == 1 and "its" or "their",
      of.place)
end

return ignored_cas
