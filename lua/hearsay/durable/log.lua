--- The contents of logs from `log.new`, for hearsay.durable.keyed. hearsay.durable.log_piece has
--- the format of a piece.

local apply_piece = require "hearsay.durable.log_piece"
local host = require "hearsay.host"
local json = require "hearsay.json"
local keyed = require "hearsay.durable.keyed"
local lists = require "hearsay.internal.lists"
local undo = require "hearsay.internal.undo"

local SEPARATE = "%s is a file of log.open, and durable.keep(%q, log.new()) would ignore its "
  .. "entries. Keep the new log under another name, and copy the entries in node.on_init"

--- The entries of a key with from <= offset < below.
---@alias hearsay.durable.log.Range { key: string, from: integer, below: integer }

---@class hearsay.durable.log.Contents: hearsay.durable.keyed.Contents
---@field logs any the methods with a prefix are in core/bind/log_keep.c
---@field shelf hearsay.durable.shelf.Shelf
---@field changed hearsay.durable.log.Range[] what has changed since the last commit
local Contents = { kind = "log", is_replaced_by_load = true }
Contents.__index = Contents

---@param logs any
---@param ranges hearsay.durable.log.Range[]
---@return hearsay.durable.keyed.Writer
local function writer(logs, ranges)
  local place, next_offset = 1, nil
  return function(enough_bytes)
    local texts, bytes = {}, 0
    while ranges[place] and bytes < enough_bytes do
      local key, below = ranges[place].key, ranges[place].below
      local entries, after = logs["hearsay.text"](logs, key, next_offset or ranges[place].from,
        below, enough_bytes - bytes)
      table.insert(texts, ("[%s,%d,%s,[%s]]"):format(json.encode(key), logs:start(key),
        logs:committed(key) or "null", entries))
      bytes, next_offset = bytes + #texts[#texts], after
      if entries == "" or after >= below then
        place, next_offset = place + 1, nil
      end
    end
    return "[" .. table.concat(texts, ",") .. "]", ranges[place] == nil
  end
end

function Contents:all()
  return writer(self.logs, lists.map(self.logs:keys(), function(key)
    return { key = key, from = 0, below = (self.logs:last(key) or -1) + 1 }
  end))
end

function Contents:changes()
  return writer(self.logs, self.changed)
end

function Contents:has_changes()
  return self.changed[1] ~= nil
end

function Contents:forget_changes()
  self.changed = {}
end

function Contents:live_bytes()
  return self.logs["hearsay.text_bytes"](self.logs)
end

-- A range may include offsets that have no entry, so an undo need not shorten it.
---@param self hearsay.durable.log.Contents
---@param key string
---@param offset? integer that of a new entry
local function note_change(self, key, offset)
  local changed = self.changed
  local last = changed[#changed]
  if last and last.key == key and (not offset or offset == last.below) then
    last.below = math.max(last.below, (offset or -1) + 1)
    return
  end
  undo.note(changed, #changed + 1)
  changed[#changed + 1] = { key = key, from = offset or 0, below = (offset or -1) + 1 }
end

-- Raises if the script seems to have replaced a log of log.open by this one.
---@param shelf hearsay.durable.shelf.Shelf
local function refuse_separate_file(shelf)
  for _, name in ipairs({ shelf.name, shelf.was }) do
    for _, file in ipairs({ name, name .. ".log" }) do
      if host.has_file(file) and host.first_key(file) then
        error(SEPARATE:format(file, shelf.name), 0)
      end
    end
  end
end

---@param pieces fun(): string?
function Contents:load(pieces)
  local logs, is_first = self.logs, true
  for piece in pieces do
    if is_first or piece == keyed.START_OVER then
      logs["hearsay.reset"](logs)
    end
    is_first = false
    if piece ~= keyed.START_OVER then
      apply_piece(logs, piece)
    end
  end
  if is_first then
    refuse_separate_file(self.shelf)
  end
  logs["hearsay.watch"](logs, function(key, offset) note_change(self, key, offset) end)
end

---@param logs any
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.keyed.Form
return function(logs, shelf)
  return keyed.new(setmetatable({ logs = logs, shelf = shelf, changed = {} }, Contents), shelf)
end
