--- The requests of this server's clients, from the call to its result.
--
-- Each request goes to the leader, which sends no results. A change is done when this server has
-- applied it. A read is done when this server has applied all entries that were committed before
-- it.
--
-- A request goes at once to a new leader. It goes to the same leader again, after `retry` seconds
-- and then ever later, until its entry or its confirmation has come back. The requests of one
-- turn of the node share a message, or those of `gather` seconds.
--
-- The deadline of a change says until when the leader may append it. The leader either appends or
-- refuses each change that it gets, so a change that was sent waits beyond its deadline for that
-- answer, for as long as its leader stays, and for PATIENCE seconds at most.
-- @module hearsay.raft.protocol.requests

local admission = require "hearsay.raft.protocol.admission"
local codec = require "hearsay.raft.protocol.codec"
local digest = require "hearsay.digest"
local host = require "hearsay.host"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local send_window = require "hearsay.raft.protocol.send_window"

local REQUEST_BYTES = 40 -- of a request in a message, besides its operation
-- A node whose memory is full still takes operations of up to this many bytes. Only `apply` knows
-- which operations remove data, but those need little more than a key.
local SMALL_BYTES = 256
local SHARE = 0.7 -- of the deadline, that a request should take at most
local MIN_WAIT = 0.001 -- seconds
local BACKOFF = 1.5 -- factor from one wait to the next
local PATIENCE = 4 -- seconds; with the default deadline, the answer comes within Maelstrom's 5 s

---@class raft.Requests
local Requests = {}
Requests.__index = Requests

local requests = {}

-- A name for this run. The clock is mixed in, since `--seed` repeats the random numbers.
local function new_session()
  return node.random(1 << 52) ~ math.floor(node.now() * 1e6)
end

--- Answers the messages about requests, as a leader and as a follower.
-- @tparam table server see hearsay.raft.server
-- @tparam table guards see hearsay.raft.guards
function requests.start(server, guards)
  local self = setmetatable({
    server = server,
    guards = guards,
    session = new_session(), -- see hearsay.raft.machine.sessions
    last = 0, -- the number of the last request
    floor = 1, -- no request below this number is open
    open = {}, -- by number
    admission = admission.new(server.options, server.timing, SHARE), -- of the open ones
    send_window = send_window.new(), -- of the changes
    confirmed = {}, -- a list of the reads that wait for the state
    leader_clock = { term = -1 }, -- {term, stamp, echo, at} of the leader's newest append
    gathered = nil, -- {term, list, bytes, due} of the requests for the next message
  }, Requests)
  messages.on("raft_forward", function(id, body) self:take(id, body) end)
  messages.on("raft_refused", function(_, body)
    for _, number in ipairs(body.session == self.session and body.numbers or {}) do
      if self.open[number] then
        self.open[number]:refuse(body.term)
      end
    end
  end)
  return self
end

-- Takes the requests of a follower, if they are meant for this term's leader.
function Requests:take(id, body)
  local replication, refused = self.server.replication, nil
  if not replication or body.term ~= self.server.term then
    return
  end
  replication:mark_active(id)
  local is_foreign = not self.guards:is_in_force(body.fingerprint)
  for _, encoded in ipairs(body.requests) do
    local request = codec.decode_request(encoded)
    if is_foreign then
      request.deadline = -math.huge -- so the leader refuses it, and remembers that it has
    end
    if not replication:take(id, body, request) then
      refused = refused or {}
      table.insert(refused, request.number)
    end
  end
  if refused then
    node.send(id,
      { type = own.types.raft_refused, term = body.term, session = body.session,
        numbers = refused })
  end
end

-- Besides what `ask` gives it, a request has:
--
--     term          in which it was last forwarded
--     stamp         the leader's newest one at that time
--     is_in_doubt   an earlier leader may have appended it
--     is_settled    this leader has answered it, so a retry is of no use
--     index         of a confirmed read: the entry that the state must have
--     is_done, is_refused, result, err
local Request = {}
Request.__index = Request

-- Forgets a request, however its handler ends.
function Request:__close()
  local owner = self.owner
  owner.open[self.number] = nil
  owner.admission:leave(self.bytes)
  owner.send_window:leave(self, self.is_done and not self.is_refused)
  local open, floor, last = owner.open, owner.floor, owner.last
  while floor <= last and not open[floor] do
    floor = floor + 1
  end
  owner.floor = floor
end

local function finish(request, result, err)
  request.is_done, request.result, request.err = true, result, err
  request.changed:notify()
end

local function overloaded()
  return errors.new("temporarily_unavailable", "too many requests are waiting; try again later")
end

-- Ends a request that the leader of a term has refused, unless another leader may have taken it.
function Request:refuse(term)
  if self.term == term and not self.is_done and not self.index then
    self.is_settled = true
    if self.operation == nil or not self.is_in_doubt then
      self.is_refused = true
      finish(self, nil, overloaded())
    end
  end
end

-- Whether a read may look at the state now.
function Requests:is_readable(request)
  local machine = self.server.machine
  return request.index and request.index <= machine.applied and machine:is_usable()
    and not self.guards:is_outvoted()
end

-- Returns the time at which this server gives up on a request, unless the leader changes.
function Requests:last_chance(request)
  local server = self.server
  local expects_answer = request.operation ~= nil and server.leader and request.term == server.term
    and not request.is_in_doubt
  return expects_answer and request.deadline + PATIENCE or request.deadline
end

-- Forwards a request until it is done or this server gives up on it.
function Requests:await(request)
  local retry, rtt = self.server.options.retry, self.server.timing.rtt
  local timeout = retry > 2 * rtt and retry or 2 * rtt
  local wait = timeout
  while not request.is_done do
    local left = self:last_chance(request) - node.now()
    if left <= 0 then
      return
    end
    if self:is_due(request) then
      self:forward(request)
      wait, timeout = timeout, timeout * BACKOFF
    else
      wait = math.min(wait, retry / 2)
    end
    if not request.is_done then
      local seconds = (request.is_settled or left < wait) and left or wait
      request.changed:wait(seconds > MIN_WAIT and seconds or MIN_WAIT)
    end
    if request.index and self:is_readable(request) then
      finish(request, true)
    end
  end
end

-- Says why this node cannot serve. The reason may quote an error of the script or a path, so a real
-- client does not get it. The node's log and its status have it.
---@param trouble string
---@param is_waiting? boolean whether it waits for a deployment
---@return string
local function for_client(trouble, is_waiting)
  local brief = is_waiting and "waits for a deployment; ask another one, or see the status"
    or "does not serve; see its log"
  return "this node " .. (host.is_live and brief or trouble)
end

--- Sends a request to the leader and waits until it is done.
-- @param operation nil for a read
-- @tparam integer bytes of the operation
-- @return the result; or nil and an error
function Requests:ask(operation, bytes)
  host.exempt() -- this task may do work for Raft, which a full memory must not refuse
  if operation ~= nil then
    host.note_change() -- Raft's state cannot go back
  end
  self.guards:await_switch()
  local server, began = self.server, node.now()
  local trouble = self.guards:why_refuse(began + server.timing.request_timeout / 2)
  if trouble then
    return nil, errors.new("temporarily_unavailable", for_client(trouble, self.guards:is_waiting()))
  elseif not self.admission:has_room(bytes) then
    server.status:note_refusal()
    return nil, overloaded()
  end
  local no_room = bytes > SMALL_BYTES and host.memory_refusal()
  if no_room then
    return nil, no_room
  end
  local number = self.last + 1
  local request <close> = setmetatable({
    owner = self, number = number, operation = operation, bytes = bytes,
    deadline = began + server.timing.request_timeout, changed = node.condition(), sent_at = false,
    is_dropped = false, is_done = false, -- with a ninth field, the table has room for the others
  }, Request)
  local in_flight = self.admission:enter(bytes)
  self.last = number
  self.open[number] = request
  local leader, term = server.leader, server.term
  if operation == nil or self.send_window:enter(request) then
    self:await(request)
  elseif server.leader then
    server.status:note_refusal()
    return nil, overloaded()
  end
  local has_waited_for_election = not leader or server.leader ~= leader or server.term ~= term
  if not (request.is_refused or has_waited_for_election) then
    self.admission:adapt(in_flight, node.now() - began)
  end
  if request.is_done then
    return request.result, request.err
  end
  server.status:note_expiry()
  local cause = server.log.failure
    and for_client("cannot write its log: " .. tostring(server.log.failure))
  if operation ~= nil and request.term then
    return nil, errors.new("timeout",
      "the change may yet be made" .. (cause and "; " .. cause or ""))
  elseif cause then
    return nil, errors.new("temporarily_unavailable", cause)
  end
  return nil, errors.new("temporarily_unavailable", request.index
    and "this node is behind the leader" or "there is no leader that a majority follows")
end

--- Notes the leader's clock, by which it will be told when a request expires.
function Requests:set_leader_clock(term, stamp, echo)
  local clock = self.leader_clock
  if term > clock.term or stamp > clock.stamp then
    clock.term, clock.stamp, clock.echo, clock.at = term, stamp, echo, node.now()
  end
end

-- Whether the leader of this term may lack a request. If it has no answer that was sent later, the
-- request may still be queued on the way, and a retry would only make that queue longer.
function Requests:is_due(request)
  local server = self.server
  if not server.leader or request.index then
    return false
  elseif request.term ~= server.term then
    return true
  end
  return not request.is_settled
    and (not request.stamp or (self.leader_clock.echo or -math.huge) > request.stamp)
end

function Requests:forward(request)
  local server, clock = self.server, self.leader_clock
  local term = server.term
  request.is_in_doubt = request.is_in_doubt or request.term and request.term ~= term
  request.term, request.is_settled = term, server.replication ~= nil
  if server.replication then
    if not server.replication:take(server.id, self, request) then
      request:refuse(term)
    end
    return
  end
  local expires_ms = math.maxinteger
  request.stamp = clock.term == term and clock.stamp or nil
  if request.stamp then
    expires_ms = math.ceil(1000 * (clock.stamp + request.deadline - clock.at))
  end
  self:gather(codec.encode_request(request.number, expires_ms, request.operation),
    request.bytes + REQUEST_BYTES)
end

-- Adds a request to the next message. If the leader changes meanwhile, `restart` sees to it.
function Requests:gather(item, bytes)
  local server, batch = self.server, self.gathered
  if not batch or batch.term ~= server.term or batch.bytes + bytes > server:limit()
    or node.now() > batch.due + server.options.retry then -- an error has ended its timer's task
    local leader = server.leader
    batch = { term = server.term, list = json.array(), bytes = 0,
      due = node.now() + server.options.gather }
    node.after(server.options.gather, function()
      host.will_retry()
      if self.gathered == batch then
        self.gathered = nil
      end
      if batch.term == server.term then
        node.send(leader, { type = own.types.raft_forward, term = batch.term,
          session = self.session, floor = self.floor, requests = batch.list,
          fingerprint = server.options.rules.fingerprint })
      end
    end)
    self.gathered = batch
  end
  table.insert(batch.list, item)
  batch.bytes = batch.bytes + bytes
end

--- Wakes all requests after a change of leader. They go to the new one, or end if they are late.
function Requests:restart()
  for number = self.floor, self.last do
    if self.open[number] then
      self.open[number].changed:notify()
    end
  end
end

-- The open request that a command stands for, if any.
function Requests:find(origin, session, number)
  return session == self.session and origin == self.server.id and self.open[number]
end

--- Notes entries that have come from the leader: their changes need no retry.
function Requests:logged(entries)
  for _, entry in ipairs(self.floor <= self.last and entries or {}) do
    local request = self:find(codec.command(entry))
    if request and request.term == codec.term(entry) then
      request.is_settled = true
    end
  end
end

--- Ends the change of a client here, once its command is applied.
function Requests:applied(origin, session, number, result, err)
  local request = self:find(origin, session, number)
  if not request then
    return
  elseif self.guards:is_outvoted() then
    finish(request, nil,
      errors.new("timeout", "the change is in the log, but this node's result may be wrong"))
  else
    -- The result may be a part of the state. Later changes must not alter it before the caller
    -- wakes up, and the caller must not alter the state through it.
    finish(request, digest.clone(result), err)
  end
end

--- Notes reads that may be answered once the state here has reached an index.
-- @tparam table reads each [session, number]
-- @tparam integer index
function Requests:confirm(reads, index)
  for _, read in ipairs(reads) do
    local session, number = codec.decode_read(read)
    local request = session == self.session and self.open[number]
    if request and request.operation == nil and not request.index then
      request.index, request.is_settled = index, true
      table.insert(self.confirmed, request)
    end
  end
  self:answer_reads()
end

--- Wakes the reads whose index the state has reached.
function Requests:answer_reads()
  if not self.confirmed[1] then
    return
  end
  local waiting = {}
  for _, request in ipairs(self.confirmed) do
    if self.open[request.number] then
      if self:is_readable(request) then
        request.changed:notify()
      else
        table.insert(waiting, request)
      end
    end
  end
  self.confirmed = waiting
end

return requests
