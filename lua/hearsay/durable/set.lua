--- The form of a set of hearsay.seen in the store. A piece is a list of values. A set only grows,
--- so its pieces need no compaction.

local backlog = require "hearsay.backlog"
local file = require "hearsay.durable.file"
local gate = require "hearsay.gate"
local host = require "hearsay.host"
local json = require "hearsay.json"

-- About the most values per call of `on_load`, so that a call stays within the node's limit on Lua
-- instructions.
local VALUES_AT_ONCE = 50000

---@class hearsay.durable.set.Form: hearsay.durable.Form
---@field shelf hearsay.durable.shelf.Shelf
---@field values hearsay.seen.seen
---@field saved integer the shelf has had all values up to this version
---@field insert? fun(value: any): boolean see durable.set
---@field on_load? fun(before: integer) see durable.set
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

---@param source hearsay.durable.Source
function Form:load(source)
  local values, on_load = self.values, self.on_load
  self:collect() -- the values from before the load
  local before = #values
  for piece in source.pieces do
    local list = json.decode(piece, false, true)
    if not json.is_array(list) then
      error(source.name .. " has the state of another type than a set", 0)
    elseif self.insert and not on_load then
      for _, value in ipairs(list) do
        host.next_slice()
        self.insert(value)
      end
    else
      backlog.merge(values, list)
    end
    if on_load and #values - before >= VALUES_AT_ONCE then
      on_load(before)
      before = #values
    end
  end
  self.saved = #values
  gate.keep_set(values, self.shelf.is_gated)
  if on_load then
    on_load(before)
  end
end

---@param shelf hearsay.durable.shelf.Shelf
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean
---@param on_load? fun(before: integer)
---@return hearsay.durable.set.Form
return function(shelf, values, insert, on_load)
  return setmetatable({ shelf = shelf, values = values, saved = 0, insert = insert,
    on_load = on_load }, Form)
end
