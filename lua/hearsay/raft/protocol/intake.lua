-- Decides which requests the leader accepts, and which it refuses because they are late or the
-- group is overloaded. Each term of leadership has its own Intake.
--
-- The leader decides only once about each change, and gives a retry the same answer. So it appends
-- a change at most once in its term, and never appends a change that it has refused.

local admission = require "hearsay.raft.protocol.admission"
local codec = require "hearsay.raft.protocol.codec"
local json = require "hearsay.json"
local node = require "hearsay"
local sessions = require "hearsay.raft.machine.sessions"

local SHARE = 0.5 -- a commit should take at most this fraction of the request timeout
local ENTRY_BYTES = 64 -- the approximate size of an entry without its origin and operation

---@class raft.Sender
---@field session integer Identifies the incarnation of the server that forwards the requests.
---@field floor integer All requests of that session with a lower number have ended.

---@class raft.Read
---@field origin string The server whose client sent the read.
---@field name integer[] The read's session and number, from codec.encode_read.
---@field expires number The time when the origin gives up on the read.
---@field round integer The read may be answered once a majority has acked this round of heartbeats,
---  which proves that this server was still the leader.

---@class raft.Appended
---@field bytes integer The approximate size of the entry.
---@field in_flight integer The total of uncommitted bytes just after this entry was appended. It
---  stays 0 if the append failed.
---@field at? number The time when the entry was appended; nil for an entry of an earlier term.

---@class raft.Intake
---@field server raft.Server
---@field decided raft.Sessions Records whether each forwarded change was appended (true) or refused
---  (false).
---@field changes raft.Admission Limits the bytes of uncommitted entries.
---@field appended table<integer, raft.Appended> The uncommitted entries, by index.
---@field reads table<integer, raft.Read> The queue of the reads that wait for a majority to confirm
---  this server's leadership.
---@field first_read integer The position of the oldest read in that queue.
---@field last_read integer The position of the newest read in that queue.
local Intake = {}
Intake.__index = Intake

local intake = {}

---@param server raft.Server
---@return raft.Intake
function intake.new(server)
  local self = setmetatable({ server = server, decided = sessions.new(),
    changes = admission.new(server.options, server.timing, SHARE), appended = {}, reads = {},
    first_read = 1, last_read = 0,
  }, Intake)
  for index = server.log:last(), server.commit + 1, -1 do -- uncommitted entries of earlier terms
    local bytes = server.log:size_at(index)
    if not self.changes:has_room(bytes) then
      break
    end
    self.appended[index] = { bytes = bytes, in_flight = self.changes:enter(bytes) }
  end
  return self
end

--- Appends a change to the log, or refuses it. A retry gets the same answer as the first attempt,
--- and appends nothing.
---@param origin string
---@param sender raft.Sender
---@param request raft.Forwarded
---@return boolean is_taken false if it is refused
function Intake:take_change(origin, sender, request)
  local number, operation, now = request.number, request.operation, node.now()
  local log, session = self.server.log, nil
  if origin ~= self.server.id then -- the leader never retries its own requests
    session = self.decided:get(origin, sender.session, sender.floor)
    if number < session.floor then
      return true -- the request has ended, so the answer does not matter
    elseif session.marks[number] ~= nil then
      return session.marks[number]
    end
  end
  local bytes = (request.bytes or #json.encode(operation)) + #origin + ENTRY_BYTES
  local is_taken = now <= request.deadline and self.changes:has_room(bytes)
  if session then
    -- Record the decision before appending. If the append raises, the entry may still be in the
    -- log, so a retry must not be refused.
    session:mark(number, is_taken)
  end
  if is_taken then
    local appended = { bytes = bytes, in_flight = 0, at = now }
    self.appended[log:last() + 1] = appended
    log:append(codec.change_entry(self.server.term, log.clock:now_us(), origin, sender, number,
      operation), bytes)
    appended.in_flight = self.changes:enter(bytes)
  end
  return is_taken
end

--- Releases the bytes of an entry that was committed, and adapts the limit to the time it took.
---@param index integer
function Intake:committed(index)
  local entry = self.appended[index]
  self.appended[index] = nil
  if entry and entry.in_flight > 0 then
    self.changes:leave(entry.bytes)
    if entry.at then
      self.changes:adapt(entry.in_flight, node.now() - entry.at)
    end
  end
end

--- Queues a read until a majority has acked a round of heartbeats, which confirms that this server
--- still leads. Refuses the read if it has expired, or the queue is full.
---@param read raft.Read
---@return boolean is_taken false if it is refused
function Intake:take_read(read)
  local count = self.last_read - self.first_read + 1
  if node.now() > read.expires or count * admission.OVERHEAD > self.server.options.backlog then
    return false
  end
  self.reads[self.last_read + 1] = read
  self.last_read = self.last_read + 1
  return true
end

--- Removes and returns the oldest read, if a majority has acked the round of heartbeats that the
--- read waits for. Unconfirmed reads at the front of the queue are dropped once they have expired.
---@param round integer the last round that a majority has acked
---@return raft.Read?
function Intake:next_read(round)
  local read = self.reads[self.first_read]
  while read and (read.round <= round or node.now() > read.expires) do
    self.reads[self.first_read], self.first_read = nil, self.first_read + 1
    if read.round <= round then
      return read
    end
    read = self.reads[self.first_read]
  end
end

return intake
