-- Version 2 of Raft's state has a whole snapshot in one line: {"origins":{..},"state":{..}}. To
-- decode a large map at once would take twice its memory, so this cuts the line into several.

local json = require "hearsay.json"
local raft_origins = require "hearsay.compat.raft_origins"

local START, BORDER = '{"origins":', ',"state":{'
local PART_BYTES = 64 << 10
local TRIES = 8 -- places at which to cut a part, before it may get twice as long

---@class compat.RaftMapText
---@field snapshots raft.Snapshots
---@field snapshot raft.Snapshot
---@field position integer bytes that were read
---@field text string those of them that no line has had
local Text = {}
Text.__index = Text

--- Reads until the text has some bytes. Returns whether the snapshot has more.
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

--- Takes the members up to a comma between two of them. Only there do they make an object.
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

--- Returns an iterator over today's lines for such a snapshot; nil for any other.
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
