-- Reads a hearsay.raft.map from a snapshot in version 2 of Raft's disk format, which stores the
-- whole snapshot in one line: {"origins":{..},"state":{..}}. Decoding a large map at once would
-- take twice the map's memory, so this module splits the line into several JSON objects.

local json = require "hearsay.json"
local raft_origins = require "hearsay.raft.origins"

local START, BORDER = '{"origins":', ',"state":{'
local PART_BYTES = 64 << 10
local TRIES = 8 -- how many commas to try as a split point before doubling the part's size

---@class raft.OldMapText
---@field snapshots raft.Snapshots
---@field snapshot raft.Snapshot
---@field position integer The number of bytes read from the snapshot.
---@field text string The bytes that have been read but not yet returned in a line.
local Text = {}
Text.__index = Text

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
  local rest = self.text ~= "" and "{" .. self.text:sub(1, -2) or nil
  self.text = ""
  return rest
end

--- Returns an iterator over the lines of a version 2 snapshot, converted to the current format.
--- Returns nil if it does not recognize the snapshot.
---@param snapshots raft.Snapshots
---@param snapshot raft.Snapshot
---@return (fun(): string?)?
return function(snapshots, snapshot)
  local self = setmetatable({ snapshots = snapshots, snapshot = snapshot, position = 0, text = "" },
    Text)
  self:fill(PART_BYTES)
  local border = self.text:sub(1, #START) == START and self.text:find(BORDER, 1, true)
  local origins = border and json.decode(self.text:sub(#START + 1, border - 1))
  if not origins then
    return nil
  end
  local head = json.encode({ sessions = json.array(raft_origins(origins)) }) ---@type string?
  self.text = self.text:sub(border + #BORDER)
  return function()
    local line = head or self:next_part()
    head = nil
    return line
  end
end
