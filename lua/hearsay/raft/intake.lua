-- Decides which requests a leader takes in its term, and which it refuses.
--
-- It decides once for each change, and gives a retry the same answer. So the log has a change at
-- most once in a term, and a refused one never.

local admission = require "hearsay.raft.admission"
local codec = require "hearsay.raft.codec"
local json = require "hearsay.json"
local node = require "hearsay"
local sessions = require "hearsay.raft.sessions"

local SHARE = 0.5 -- of the deadline, for the commit
local ENTRY_BYTES = 64 -- of an entry besides its origin and its operation, roughly

---@class raft.Sender
---@field session integer The run of the server that forwards requests.
---@field floor integer That session waits for no request with a lower number.

---@class raft.Read
---@field origin string The server whose client asks.
---@field name integer[] The read's session and number, from codec.encode_read.
---@field expires number The origin gives the read up at this time.
---@field round integer The read is confirmed once a majority has acked this round.

---@class raft.Appended
---@field bytes integer The size of the entry.
---@field in_flight integer The uncommitted bytes with this entry. It is 0 after a failed append.
---@field at? number The entry was appended at this time, if it is of this term.

---@class raft.Intake
---@field server raft.Server
---@field decided raft.Sessions It marks each change as appended (true) or refused (false).
---@field changes raft.Admission It bounds the bytes of uncommitted entries.
---@field appended table<integer, raft.Appended> The uncommitted entries, by index.
---@field reads table<integer, raft.Read> The queue of the reads that wait for a round.
---@field first_read integer The position of the oldest read in that queue.
---@field last_read integer The position of the newest.
local Intake = {}
Intake.__index = Intake

local intake = {}

---@param server raft.Server
---@return raft.Intake
function intake.new(server)
  local self = setmetatable({ server = server, decided = sessions.new(),
    changes = admission.new(server, SHARE), appended = {}, reads = {}, first_read = 1,
    last_read = 0,
  }, Intake)
  for index = server.log:last(), server.commit + 1, -1 do -- of earlier terms
    local bytes = server.log:size_at(index)
    if not self.changes:has_room(bytes) then
      break
    end
    self.appended[index] = { bytes = bytes, in_flight = self.changes:enter(bytes) }
  end
  return self
end

--- Appends a change, unless it was appended before.
---@param origin string
---@param sender raft.Sender
---@param request raft.Forwarded
---@return boolean is_taken false if it is refused
function Intake:take_change(origin, sender, request)
  local number, operation, now = request.number, request.operation, node.now()
  local log, session = self.server.log, nil
  if origin ~= self.server.id then -- the leader never retries its own
    session = self.decided:get(origin, sender.session, sender.floor)
    if number < session.floor then
      return true -- nobody waits for an answer
    elseif session.marks[number] ~= nil then
      return session.marks[number]
    end
  end
  local bytes = (request.bytes or #json.encode(operation)) + #origin + ENTRY_BYTES
  local is_taken = now <= request.deadline and self.changes:has_room(bytes)
  if session then
    session:mark(number, is_taken) -- first: an error below must not let a retry be refused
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

--- Notes that the entry at an index is committed.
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

--- Queues a read.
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

--- Takes the oldest read off the queue, if a round has confirmed it. Drops those that have expired.
---@param round integer the last one that a majority has acked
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
