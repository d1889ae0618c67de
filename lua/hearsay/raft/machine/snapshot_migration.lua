-- Migrates a snapshot's text from version 2 of Raft's disk format, which releases up to 0.8.0
-- wrote. The text is converted each time it is loaded, until the next snapshot replaces it.
--
-- Version 2 stores the whole snapshot in one line: {"origins":{..},"state":..}. Decoding a large
-- hearsay.dict at once would take twice the map's memory, so a map is split into several parts.
--
-- Version 2 has no sessions. Instead `origins` maps each server to {floor, applied = {["number"] =
-- true}}. We treat all of its requests as belonging to session 0.

local json = require "hearsay.json"

local BORDER = ',"state":'
local PART_BYTES = 64 << 10
local TRIES = 8 -- how many commas to try as a split point before doubling the part's size

---@class raft.OldText
---@field snapshots raft.Snapshots
---@field snapshot raft.Snapshot
---@field position integer The number of bytes read from the snapshot.
---@field text string The bytes that have been read but not yet returned in a line.
local Text = {}
Text.__index = Text

local snapshot_migration = {}

--- Reads until `text` has at least this many bytes, or the snapshot ends. Returns whether the
--- snapshot has unread bytes.
---@param bytes integer
---@return boolean
function Text:fill(bytes)
  local pieces, size = { self.text }, #self.text
  while size < bytes and self.position < self.snapshot.size do
    local piece = self.snapshots:read(self.snapshot, self.position)
    table.insert(pieces, piece)
    self.position, size = self.position + #piece, size + #piece
  end
  self.text = table.concat(pieces)
  return self.position < self.snapshot.size
end

--- Splits the leading key-value pairs off `text`, and returns them as a JSON object. It tries to
--- split at the first few commas from position `from` on, and returns nil if none of them works. A
--- comma works if the text before it decodes as an object, which proves that the comma is not
--- inside a string or a nested value.
---@param from integer
---@return string?
function Text:cut(from)
  for _ = 1, TRIES do
    local comma = self.text:find(',"[^,]-":', from)
    if not comma then
      return nil
    end
    local line = "{" .. self.text:sub(1, comma - 1) .. "}"
    if json.decode(line) then
      self.text = self.text:sub(comma + 1)
      return line
    end
    from = comma + 1
  end
end

--- Returns the rest of the state, without the brace that closes the snapshot.
---@return string? text nil if nothing is left
function Text:rest()
  self:fill(self.snapshot.size)
  local rest = self.text:match("^(.*)}")
  self.text = ""
  return rest
end

--- Returns the next members of a map as a JSON object. `text` must begin with a member.
---@return string? line
function Text:next_part()
  local bytes = PART_BYTES
  while self:fill(2 * bytes) do
    local line = self:cut(bytes)
    if line then
      return line
    end
    bytes = 2 * bytes
  end
  local rest = self:rest()
  return rest and "{" .. rest
end

--- Takes everything before the state off `text`, and returns the origins. A snapshot has no state
--- if `save` returned nil.
---@return table<string, {floor: integer, applied: table<string, true>}>
function Text:take_origins()
  local has_more, border
  repeat
    has_more = self:fill(#self.text + PART_BYTES)
    border = self.text:find(BORDER, 1, true)
  until border or not has_more
  local head = border and self.text:sub(1, border - 1) .. "}" or self.text
  self.text = border and self.text:sub(border + #BORDER) or ""
  return assert(json.decode(head)).origins
end

--- Converts `origins` to the rows that sessions.new in hearsay.raft.machine.sessions takes.
---@param origins table<string, {floor: integer, applied: table<string, true>}>
---@return any[][]
local function sessions_of(origins)
  local rows = {}
  for origin, known in pairs(origins) do
    local numbers = {}
    for number in pairs(known.applied) do
      table.insert(numbers, tonumber(number))
    end
    table.insert(rows, { origin, 0, 0, known.floor, numbers })
  end
  return rows
end

--- Opens a snapshot of version 2, and returns its contents in today's form.
---@param snapshots raft.Snapshots
---@param snapshot raft.Snapshot
---@param is_map boolean whether the script's state is a hearsay.dict
---@return raft.SnapshotHead head
---@return fun(): string? next_line returns each part of the state as JSON
---@return boolean has_parts
function snapshot_migration.open(snapshots, snapshot, is_map)
  local self = setmetatable({ snapshots = snapshots, snapshot = snapshot, position = 0, text = "" },
    Text)
  local head = { sessions = sessions_of(self:take_origins()), is_migrated = true }
  self:fill(1)
  if is_map and self.text:find("^{") then
    self.text = self.text:sub(2)
    return head, function() return self:next_part() end, true
  end
  return head, function() return self:rest() end, self.text ~= ""
end

return snapshot_migration
