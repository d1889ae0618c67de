--- The form of a set of hearsay.seen in the store. A piece is a list of values. A set only grows,
--- so its pieces need no compaction.

local backlog = require "hearsay.backlog"
local file = require "hearsay.durable.file"
local gate = require "hearsay.gate"
local json = require "hearsay.json"
local registry = require "hearsay.durable.registry"

---@class hearsay.durable.set.Form: hearsay.durable.Form
---@field shelf hearsay.durable.shelf.Shelf
---@field values hearsay.seen.seen
---@field saved integer the shelf has had all values up to this version
---@field takes_peers_values? boolean whether the script also calls `add` for its peers' values. If
---   so, messages wait only for the values that it adds while it serves a client
---@field after_load? fun(before: integer) gets the set's version before the load
local Form = { kind = "set" }
Form.__index = Form

function Form:collect()
  local version = self.values:version()
  local has_news = self.saved < version
  while self.saved < version do
    local list, count = self.values:since(self.saved, file.PART_BYTES - 2)
    self.shelf:add(json.encode(list))
    self.saved = self.saved + count
  end
  return has_news
end

function Form:rewrite()
  self.shelf:start_over()
  self.saved = 0
  self:collect()
end

--- Adds the values of one stored piece to the set.
---@param list any[]
function Form:add_loaded(list)
  backlog.merge(self.values, list)
end

---@param source hearsay.durable.Source
function Form:load(source)
  self:collect() -- the values from before the load
  local before = #self.values
  for piece in source.pieces do
    local list = json.decode(piece, false, true)
    if not json.is_array(list) then
      error(source.name .. " has the state of another type than a set", 0)
    end
    self:add_loaded(list)
  end
  self.saved = #self.values
  registry.loaded_ranges[self.values] = { before = before, after = self.saved }
  gate.keep_set(self.values, not self.takes_peers_values)
  if self.after_load then
    self.after_load(before)
  end
end

---@param values hearsay.seen.seen
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.set.Form
return function(values, shelf)
  registry.assign(values, shelf) -- the kept object may be one that has the set inside
  return setmetatable({ shelf = shelf, values = values, saved = 0 }, Form)
end
