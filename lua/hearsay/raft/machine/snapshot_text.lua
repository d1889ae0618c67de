-- Writes the state into a snapshot, and reads it back. Both work in steps, and pause between the
-- steps so that the server can answer messages.
--
-- A snapshot's text has one JSON value per line: first a header (raft.SnapshotHead), and then each
-- part of the state. The header omits the schedule if it is empty.

local host = require "hearsay.host"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local long_json = require "hearsay.internal.long_json"
local node = require "hearsay"
local text_parts = require "hearsay.internal.text_parts"

local STEP_BYTES = 512 << 10
local OLD_START = '{"origins":'
local MIN_PIECE = 4096 -- bytes
local PAUSE = 0.001 -- seconds between two steps

---@class raft.SnapshotHead
---@field sessions any[][] The result of Sessions:save.
---@field schedule? raft.Scheduled[]
---@field ties? raft.Ties The schedule's tie-breaking rule; omitted means "call".
---@field version? integer The version of the group's data; omitted if it is 0.
---@field script? string The hash of the script that wrote the snapshot, if the server is durable.
---@field rules? raft.Rules The rules in force, unless the log names none.
---@field is_migrated? true The stored text has an older format. This field is never stored.

local snapshot_text = {}

--- Wraps an iterator over strings so that it pauses after every STEP_BYTES. The new iterator raises
--- if `goes_on` returns false after a pause.
---@param next_text fun(): string?
---@param goes_on fun(): boolean returns whether to continue
---@return fun(): string?
function snapshot_text.in_steps(next_text, goes_on)
  local bytes = 0
  return function()
    if bytes >= STEP_BYTES then
      bytes = 0
      node.sleep(PAUSE)
      assert(goes_on(), "a snapshot has replaced the state")
    end
    host.next_slice(true)
    local text = next_text()
    bytes = bytes + #(text or "")
    return text
  end
end

-- Adds a line to an unfinished snapshot, in pieces. Returns false if the snapshot was abandoned.
---@param server raft.Server
---@param draft raft.Snapshot
---@param line string
---@return boolean
local function add_line(server, draft, line)
  local snapshots = server.log.snapshots
  local limit, offset = math.max(server:limit(), math.min(MIN_PIECE, flow.limit())), 0
  while offset < #line and snapshots.draft == draft do
    local piece, steps = text_parts.at(line, offset, limit), draft.size // STEP_BYTES
    snapshots:add(piece)
    offset = offset + #piece
    if draft.size // STEP_BYTES > steps then
      server.log:sync() -- sync as we go, so that the next sync of an entry stays fast
      node.sleep(PAUSE)
    end
  end
  return snapshots.draft == draft
end

--- Writes the header and the current state into an unfinished snapshot.
---@param server raft.Server
---@param draft raft.Snapshot
---@param head raft.SnapshotHead
---@param state raft.State
---@return boolean is_complete false if the draft was abandoned
function snapshot_text.write(server, draft, head, state)
  local next_line = state:lines()
  local first = next_line()
  local line = long_json(head) .. (first or "") ---@type string?
  server.status:note_part(#line)
  while line do
    if not add_line(server, draft, line) then
      return false
    end
    line = first and next_line()
  end
  return true
end

-- Whether a snapshot needs hearsay.raft.machine.snapshot_migration. The version of our own log does
-- not tell us, because the snapshot may come from another server. But the keys are sorted, so such
-- a snapshot begins with "origins", a key that today's header does not have.
---@param snapshots raft.Snapshots
---@param snapshot raft.Snapshot
---@return boolean
local function is_old(snapshots, snapshot)
  local start = ""
  for piece in snapshots:pieces_of(snapshot) do
    start = start .. piece:sub(1, #OLD_START - #start)
    if #start == #OLD_START then
      break
    end
  end
  return start == OLD_START
end

---@param snapshots raft.Snapshots
---@param snapshot raft.Snapshot
---@param is_map boolean whether the script's state is a hearsay.dict
---@return raft.SnapshotHead head
---@return fun(): string? next_line returns each part of the state as JSON
---@return boolean has_parts
local function open(snapshots, snapshot, is_map)
  if is_old(snapshots, snapshot) then
    return require("hearsay.raft.machine.snapshot_migration").open(snapshots, snapshot, is_map)
  end
  local next_line = snapshots:lines(snapshot)
  local first = assert(next_line())
  return assert(json.decode(first)), next_line, #first < snapshot.size
end

--- Returns the header of the log's snapshot, or an empty table if the log has none.
---@param log raft.Log
---@return raft.SnapshotHead|{}
function snapshot_text.head(log)
  return log.snapshot.index > 0 and open(log.snapshots, log.snapshot, false) or {}
end

--- Replaces the script's state with the contents of a snapshot.
---@param snapshots raft.Snapshots
---@param snapshot raft.Snapshot
---@param state raft.State
---@param goes_on fun(): boolean is called after each pause, and returns whether to continue
---@return raft.SnapshotHead? head the header; nil if `goes_on` stopped the load
function snapshot_text.read(snapshots, snapshot, state, goes_on)
  local head, next_line, has_parts = open(snapshots, snapshot, state.is_map)
  local bytes = 0
  state:clear(has_parts)
  for line in next_line do
    state:add(line)
    bytes = bytes + #line
    if bytes >= STEP_BYTES then
      bytes = 0
      node.sleep(PAUSE)
      if not goes_on() then
        return nil
      end
    end
  end
  return head
end

return snapshot_text
