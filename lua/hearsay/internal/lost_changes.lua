--- Warns in the simulator of a handler that changes a copy which then goes nowhere, as in
--- `table.insert(carts:get(user), item)`. That change is acknowledged and lost.
---
--- A copy is also a good place to sort, filter or add up values. So the warning comes only if the
--- handler has no other use for it: after the read, the node has encoded nothing, and so has stored
--- and sent nothing; the reply has no data that could come from the copy; and no variable keeps it.
--- A change of a list's order never counts.
---
--- The copies are ordinary tables, so a script behaves as on a real node. Only the messages that
--- internal.watch chooses are examined.

local host = require "hearsay.host"
local misuse = require "hearsay.internal.misuse"
local node = require "hearsay.core"
local watch = require "hearsay.internal.watch"

local MAX_COPIES, MAX_VALUES = 8, 200 -- that are examined for one message, and in one copy

-- The methods that return a copy, and those whose iterator does.
local READS = {
  ["hearsay.dict"] = { get = "value", scan = "iterator", __pairs = "iterator" },
  ["hearsay.lww_register"] = { value = "value" },
  ["hearsay.map"] = { get = "value", __pairs = "iterator" },
  ["hearsay.registers"] = { get = "value" },
}

---@class hearsay.internal.lost_changes.Copy
---@field value? table
---@field contents string as `contents_of` gave them after the read
---@field tables table<table, true> the tables that it had then, as weak keys
---@field place string the file and line of the read
---@field advice string the call that would store it
---@field encodings integer the host's count after the read

local copies_of = setmetatable({}, { __mode = "k" }) -- the list of each handler that is watched
local is_reported = {} ---@type table<string, true?> by place

-- Returns a text that two values share if they differ only in the order of their lists.
---@param value any
---@param tables table<table, true> gets the tables in the value
---@return string? # nil if the value is too large
local function contents_of(value, tables)
  local count = 0
  local function describe(part)
    count = count + 1
    if type(part) ~= "table" or count > MAX_VALUES then
      return type(part) == "string" and ("%q"):format(part) or tostring(part)
    end
    tables[part] = true
    local fields = {}
    for key, inner in next, part do
      table.insert(fields, (type(key) == "string" and key or "") .. "=" .. describe(inner))
      if count > MAX_VALUES then
        break
      end
    end
    table.sort(fields)
    return "{" .. table.concat(fields, ",") .. "}"
  end
  local text = describe(value)
  return count <= MAX_VALUES and text or nil
end

---@param copies hearsay.internal.lost_changes.Copy[]
---@param value table
---@param advice string
local function note(copies, value, advice)
  local tables = setmetatable({}, { __mode = "k" })
  table.insert(copies, { value = value, contents = contents_of(value, tables), tables = tables,
    place = misuse.caller(), advice = advice, encodings = host.encodings() })
end

-- Notes a value that the script is about to get. Like all hints, this must not fail the script.
---@param value any
---@param advice string
local function note_read(value, advice)
  local copies = type(value) == "table" and copies_of[coroutine.running()]
  if copies and #copies < MAX_COPIES and misuse.is_users_call(3) then
    pcall(note, copies, value, advice)
  end
end

-- Whether each field of a reply is its type, a field of the request, or a copy that is unchanged.
---@param reply table
---@param request table
---@param is_unchanged table<table, true?>
---@return boolean
local function has_no_news(reply, request, is_unchanged)
  for name, value in next, reply do
    if name ~= "type" and not is_unchanged[value] and value ~= rawget(request, name) then
      return false
    end
  end
  return true
end

-- Returns the copies that have changed and were not encoded, and the set of the unchanged ones.
---@param copies hearsay.internal.lost_changes.Copy[]
---@return hearsay.internal.lost_changes.Copy[], table<table, true?>
local function compare(copies)
  local changed, is_unchanged = {}, {}
  for _, copy in ipairs(copies) do
    if copy.contents and copy.contents == contents_of(copy.value, {}) then
      is_unchanged[copy.value] = true
    elseif copy.contents and copy.encodings == host.encodings() and not is_reported[copy.place] then
      table.insert(changed, copy)
    end
    copy.value = nil
  end
  return changed, is_unchanged
end

---@param copies hearsay.internal.lost_changes.Copy[]
---@param request table
---@param reply? table
local function examine(copies, request, reply)
  local changed, is_unchanged = compare(copies)
  if not changed[1] or not has_no_news(reply or {}, request, is_unchanged) then
    return
  end
  collectgarbage()
  for _, copy in ipairs(changed) do
    if not next(copy.tables) and not is_reported[copy.place] then
      is_reported[copy.place] = true
      node.log("hearsay: warning %s: this read returns a copy, which the handler changes and then "
        .. "drops. To keep the change, pass the copy to %s", copy.place, copy.advice)
    end
  end
end

---@param handler function
---@param msg table
---@return table? reply
---@return any err
local function run_handler(handler, msg)
  local task, copies = coroutine.running(), {}
  copies_of[task] = copies
  local reply, err = handler(msg)
  copies_of[task] = nil
  if copies[1] and not err then
    pcall(examine, copies, msg.body, reply)
  end
  return reply, err
end

-- A wrapper names its `self`, and makes no tail call, so that core/script/slips.c can still explain
-- a dot in place of a colon.
local wrappers = {}

---@param method function
---@param advice string
---@return function
function wrappers.value(method, advice)
  return function(self, ...)
    local value = method(self, ...)
    note_read(value, advice)
    return value
  end
end

---@param method function
---@param advice string
---@return function
function wrappers.iterator(method, advice)
  return function(self, ...)
    local next_item, _, _, closing = method(self, ...)
    if not copies_of[coroutine.running()] then
      return next_item, nil, nil, closing
    end
    return function()
      local key, value = next_item()
      note_read(value, advice)
      return key, value
    end, nil, nil, closing
  end
end

--- Watches the copies that the objects of a class return, if it has such methods.
---@param class table
---@param advice string the call that stores a value
return function(class, advice)
  for name, result in pairs(READS[class.__name] or {}) do
    class[name] = wrappers[result](class[name], advice)
    watch.run_handler = run_handler
  end
end
