-- Stores the text of snapshots in pieces, under one key of a hearsay.log. A whole snapshot is
-- therefore never in memory, unless the server has no disk and that log is in memory itself.
--
-- The texts of all snapshots form one sequence of bytes. A piece's offset in the log is the
-- position of its last byte in that sequence, so a single lookup finds the piece that contains a
-- given byte. A snapshot that is still being written is called a draft. Only the newest draft can
-- grow.

local KEY = "snapshots"

---@class raft.Snapshot
---@field index integer The index of the last entry that the snapshot covers.
---@field term integer The term of that entry.
---@field time_us integer The timestamp of that entry.
---@field offset integer The number of bytes before this snapshot in the sequence of all texts.
---@field size integer The length of the snapshot's text in bytes.

---@class raft.Snapshots
---@field journal hearsay.log.log
---@field pieces integer The number of pieces added since the server started.
---@field draft? raft.Snapshot
local Snapshots = {}
Snapshots.__index = Snapshots

local snapshots = {}

---@param journal hearsay.log.log
---@return raft.Snapshots
function snapshots.new(journal)
  return setmetatable({ journal = journal, pieces = 0 }, Snapshots)
end

--- Starts to write a new snapshot (the draft), and abandons any earlier snapshot that is still
--- unfinished.
---@param index integer
---@param term integer
---@param time_us integer
---@return raft.Snapshot
function Snapshots:begin(index, term, time_us)
  self.draft = { index = index, term = term, time_us = time_us,
    offset = self.journal:last(KEY) or 0, size = 0 }
  return self.draft
end

--- Appends a piece of text to the snapshot that is being written.
---@param text string must not be empty
function Snapshots:add(text)
  local draft = assert(self.draft)
  assert(self.journal:insert(KEY, draft.offset + draft.size + #text, text))
  draft.size, self.pieces = draft.size + #text, self.pieces + 1
end

--- Returns a snapshot's text from a position to the end of the piece that contains the position.
---@param snapshot raft.Snapshot
---@param position integer how many bytes to skip; must be less than the snapshot's size
---@return string
function Snapshots:read(snapshot, position)
  local from = snapshot.offset + position + 1
  local last, text = table.unpack(self.journal:entries(KEY, from, 1)[1])
  return last - from + 1 == #text and text or text:sub(from - last - 1)
end

--- Returns an iterator over the pieces of a snapshot.
---@param snapshot raft.Snapshot
---@return fun(): string?
function Snapshots:pieces_of(snapshot)
  local position = 0
  return function()
    if position < snapshot.size then
      local piece = self:read(snapshot, position)
      position = position + #piece
      return piece
    end
  end
end

-- Joins the texts from `first` to `last`, and removes them from the list. A line can be the whole
-- state, and this needs twice its size. table.concat needs up to four times, and fails at the limit
-- of memory without collecting garbage first, so a full node could not restart.
---@param texts table<integer, string?>
---@param first integer
---@param last integer
---@return string
local function join(texts, first, last)
  if first == last then
    local text = texts[first]
    texts[first] = nil
    return text --[[@as string]]
  end
  local middle = (first + last) // 2
  return join(texts, first, middle) .. join(texts, middle + 1, last)
end

--- Returns an iterator over the lines of a snapshot.
---@param snapshot raft.Snapshot
---@return fun(): string?
function Snapshots:lines(snapshot)
  local position, piece, at = 0, "", 1
  return function()
    local texts = {}
    while at <= #piece or position < snapshot.size do
      if at > #piece then
        piece, at = self:read(snapshot, position), 1
        position = position + #piece
      end
      local stop = piece:find("\n", at, true)
      table.insert(texts, piece:sub(at, stop))
      at = (stop or #piece) + 1
      if stop then
        break
      end
    end
    return texts[1] and join(texts, 1, #texts)
  end
end

--- Drops all snapshots, finished or not, that were begun before the given snapshot.
---@param snapshot raft.Snapshot
function Snapshots:drop_before(snapshot)
  self.journal:retain(KEY, snapshot.offset + 1)
end

return snapshots
