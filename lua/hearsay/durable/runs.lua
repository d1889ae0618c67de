--- Recognises a rollback, so that the store need not refuse an object which a later script added.
---
--- A script that ignores a stored object may have lost its `durable.keep`, and would then serve an
--- empty state. But a script that has already run on this store, unchanged, has lost nothing. So
--- the store notes each script that it has served, with the objects that the script keeps.

local lists = require "hearsay.internal.lists"
local script_hash = require "hearsay.internal.script_hash"
local sorted = require "hearsay.sorted"

--- Says that a script has loaded its objects from the store.
---@class hearsay.durable.runs.Run
---@field script string its hash, without comments
---@field keeps string[] the names of its objects

local runs = {}

--- Describes the script that runs now.
---@param by_name table<string, any> the objects that it keeps
---@return hearsay.durable.runs.Run
function runs.own(by_name)
  return { script = script_hash.running_code(), keeps = sorted.keys(by_name) }
end

--- Whether a script has run before, and the last one to keep an object has only added it to those
--- of that script. Otherwise the object may hold that script's data under another name.
---@param earlier hearsay.durable.runs.Run[] the oldest first
---@param own hearsay.durable.runs.Run
---@param name string an object that `own` does not keep
---@return boolean
function runs.is_later_addition(earlier, own, name)
  local has_run, keeper = false, nil
  for _, run in ipairs(earlier) do
    has_run = has_run or run.script == own.script
    keeper = lists.contains(run.keeps, name) and run or keeper
  end
  if not has_run or not keeper then
    return false
  end
  return not lists.find(own.keeps, function(kept) return not lists.contains(keeper.keeps, kept) end)
end

return runs
