--- The format of the store's file, which is a log of hearsay.log.
---
--- Each object has its own key, "NAME KIND", and writes *pieces* there, which are JSON texts. A
--- *commit* writes the pieces of any number of keys. An entry holds a piece, or a part of one:
---
---     [number of the commit, whether this entry ends it, bytes before, bytes of the piece, text]
---
--- A crash keeps the entries up to some point of the file, so only the highest commit can be
--- incomplete. Its number goes under the key "void" before the next commit begins, and readers skip
--- the entries of such commits. The committed offset of the key "format" is the format's version.

local folder = require "hearsay.internal.folder"
local log = require "hearsay.log"
local text_parts = require "hearsay.internal.text_parts"

local host = package.loaded["hearsay.host"] -- nil in `hearsay data`, which has no node

local FORMAT, VOID = 1, "void"
local READ_BYTES = 256 << 10

---@class hearsay.durable.file.File
---@field logs hearsay.log.log
---@field number integer of the last commit that has begun
---@field is_torn boolean whether that commit is incomplete, and not yet marked as void
---@field void table<integer, true?> the numbers of the incomplete commits
local File = {}
File.__index = File

local file = {
  NAME = folder.STORE,
  --- The key of the notes of hearsay.durable.names. No object has it, since a name cannot be empty.
  NOTES = " notes",
  --- The max bytes of text in one entry. Escaping can double them, and the encoder takes twice
  --- --max-line.
  PART_BYTES = math.min(64 << 10, host and host.max_line // 2 or math.huge),
}

--- Returns the key of a map's chunks. It has no space, since chunks are no pieces.
---@param name string
---@return string
function file.chunks_key(name)
  return name .. "/cells"
end

--- Returns the keys that have pieces, or have had some.
---@return string[]
function File:keys()
  local keys = {}
  for _, key in ipairs(self.logs:keys()) do
    if key:find(" ", 1, true) then
      table.insert(keys, key)
    end
  end
  return keys
end

---@param self hearsay.durable.file.File
local function find_last_commit(self)
  for _, entry in ipairs(self.logs:entries(VOID)) do
    self.void[entry[2]] = true
    self.number = math.max(self.number, entry[2])
  end
  local is_ended = {}
  for _, key in ipairs(self:keys()) do
    local last = self.logs:entries(key, self.logs:last(key) or 0)[1]
    if last then
      local number, is_end = last[2][1], last[2][2]
      self.number, is_ended[number] = math.max(self.number, number), is_ended[number] or is_end
    end
  end
  self.is_torn = self.number > 0 and not is_ended[self.number] and not self.void[self.number]
  self.void[self.number] = self.void[self.number] or self.is_torn or nil
end

--- Reads the file from logs that are open, and changes nothing. Raises if its format is newer.
---@param logs hearsay.log.log
---@return hearsay.durable.file.File
function file.read(logs)
  if (logs:committed("format") or FORMAT) > FORMAT then
    error(file.NAME .. " was written by a newer release of Hearsay. Install that release", 0)
  end
  local self = setmetatable({ logs = logs, number = 0, void = {} }, File)
  find_last_commit(self)
  return self
end

--- Opens the file, or makes it. Raises if it cannot be used.
---@return hearsay.durable.file.File
function file.open()
  local logs, why = log.open(file.NAME, { gate = false })
  if not logs then
    error(why, 0)
  end
  local self = file.read(logs)
  logs:commit("format", FORMAT)
  return self
end

--- Returns the offset that the next entry of a key gets.
---@param key string
---@return integer
function File:next_offset(key)
  return (self.logs:last(key) or -1) + 1
end

-- Returns an iterator over the offsets and entries of a key.
---@param self hearsay.durable.file.File
---@param key string
---@return fun(): integer?, any[]
local function entries_of(self, key)
  local batch, place, from = {}, 0, 0
  return function()
    place = place + 1
    if not batch[place] then
      if host then
        host.next_slice()
      end
      batch, place = self.logs:entries(key, from, nil, nil, READ_BYTES), 1
    end
    local found = batch[place]
    if not found then
      return nil, {}
    end
    from = found[1] + 1
    return found[1], found[2]
  end
end

--- Returns an iterator over the committed pieces of a key. It also returns the offset at which each
--- piece ends.
---@param key string
---@param on_gap? fun(count: integer): boolean? is called where a salvage has left out so many
---   entries, and returns whether to go on with the pieces after them
---@return fun(): string?, integer?
function File:pieces(key, on_gap)
  local next_entry, expected = entries_of(self, key), self.logs:start(key)
  return function()
    local parts, done = {}, 0
    for offset, entry in next_entry do
      local number, before, total, text = entry[1], entry[3], entry[4], entry[5]
      if offset > expected and on_gap and not on_gap(offset - expected) then
        return nil
      elseif offset > expected or before == 0 then
        parts, done = {}, 0
      end
      expected = offset + 1
      if before == done and not self.void[number] then
        parts[#parts + 1], done = text, done + #text
        if done == total then
          return parts[2] and text_parts.join(parts) or text, offset
        end
      end
    end
  end
end

--- Whether a key has a committed piece.
---@param key string
---@return boolean
function File:has_pieces(key)
  return self:pieces(key)() ~= nil
end

--- Writes one commit. If this raises, none of its pieces count.
---@param fill fun(add: fun(key: string, piece: string)) passes each piece to `add`; must not wait
function File:commit(fill)
  local held_key, held -- the last entry waits until we know whether it ends the commit
  local function add(key, piece)
    if not held then
      if self.is_torn then
        self.logs:append(VOID, self.number)
      end
      self.void[self.number + 1] = true
      self.number, self.is_torn = self.number + 1, true
    end
    local done = 0
    repeat
      if held then
        self.logs:append(held_key, held)
      end
      local part = piece
      if #piece > file.PART_BYTES then
        part = text_parts.at(piece, done, file.PART_BYTES)
      end
      held_key, held, done = key, { self.number, false, done, #piece, part }, done + #part
    until done == #piece
  end
  fill(add)
  if held then
    held[2] = true
    self.logs:append(held_key, held)
    self.is_torn, self.void[self.number] = false, nil
  end
end

return file
