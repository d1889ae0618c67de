--- Carries messages between NATS and a host's program.
--
-- From NATS come whole messages, which have an envelope, and requests of NATS clients, which have
-- only a body and an inbox for the reply. The relay adds an envelope to such a request, so the
-- program sees only Maelstrom's protocol.
--
-- The program's messages pass, in either direction, only while the host's lease is valid (invariant
-- 3 of live.host). If the program cannot take a client's request, the client gets an error. Other
-- messages that cannot pass are dropped and counted, as on a lossy network.
--
-- Only a message on the private subject can come from a node or a service (see live.cluster). On
-- the public subject, the relay drops a message that claims to, or that answers a request to one.
--
-- A message whose type begins with `live_` is for the host, and not for its program. These are
-- `live_status`, the greeting of live.peers, and the requests of live.faults.
--
-- While nothing stands in their way, the usual messages take the lane (core/live/lane.h), and never
-- reach this module. `Relay:may_open_lane` must know each state in which one of them needs more
-- than to be passed on and counted.
-- @module live.relay

local clusters = require "live.cluster"
local drops = require "live.drops"
local errors = require "hearsay.errors"
local faults = require "live.faults"
local json = require "hearsay.json"
local live = require "live.core"
local machine = require "hearsay.machine"
local programs = require "live.program"
local report = require "live.report"
local services = require "sim.services"
local standby = require "live.standby"

local UNSENT_BYTES = 32 << 20 -- clients are refused while more than this waits to be sent to NATS
local LONG_SECONDS = 60 -- the time for which the status shows a message that was too long
local NOT_CHECKED = "the node has not yet checked that it still has its id"
local NO_MESSAGE = "it is not a message, and has no inbox for a reply"

---@class live.Relay
---@field host table see live.host
---@field cluster table see live.cluster
---@field is_server table<string, boolean> the nodes and services; all others are clients
---@field drops live.Drops
---@field counts table<string, integer> messages and bytes of the program, and refused requests
---@field unanswered integer an estimate of the clients' requests that the program has yet to answer
---@field is_congested boolean whether more than UNSENT_BYTES wait to be sent to NATS
---@field private_subject string the subject on which the other members reach this node
---@field any_subject string the subject of requests that any ready node may serve
---@field takes_any boolean whether the host is subscribed to `any_subject`
---@field standby live.Standby
---@field lane table the argument of `connection:carry`; see core/live/lane.c
---@field long_line? {bytes: integer, at: number} the latest message that NATS could not carry
local Relay = {}
Relay.__index = Relay

local relays = {}

---@param host table
---@return live.Relay
function relays.new(host)
  local self = setmetatable({ host = host, cluster = host.cluster, is_server = {},
    any_subject = host.cluster:subject(clusters.ANY), takes_any = false,
    private_subject = host.cluster:private_subject(host.id),
    standby = standby.new(host.cluster, host.id, host.ids),
    drops = drops.new(), unanswered = 0, is_congested = false, counts = { received = 0,
      received_bytes = 0, sent = 0, sent_bytes = 0, refused = 0 } }, Relay)
  for _, names in ipairs({ host.ids, services.names }) do
    self.cluster:remember(names)
    for _, name in ipairs(names) do
      self.is_server[name] = true
    end
  end
  self.lane = { id = host.id, private_subject = self.private_subject, counts = self.counts,
    members = self.cluster.subjects, services = services.names }
  return self
end

-- Subscribes to `any` or unsubscribes, according to the node's state. The ready nodes form a queue
-- group, so NATS gives each request to one of them. An overloaded node stays in the group, because
-- that state changes quickly, and leaving the group loses the requests that are under way.
function Relay:follow_state()
  local connection, state = self.cluster.connection, report.state_of(self.host)
  local is_up = state == "ready" or state == "overloaded"
  local stands_by = self.standby:update(machine.now(), is_up and self.host.program:is_catching_up())
  local is_wanted = is_up and not stands_by
  if is_wanted and not self.takes_any then
    self.takes_any = connection:subscribe(self.any_subject, clusters.ANY) == true
  elseif self.takes_any and not is_wanted then
    connection:unsubscribe(self.any_subject)
    self.takes_any = false
  end
end

function Relay:watch()
  self.is_congested = self.cluster.connection:unsent() > UNSENT_BYTES
  self:follow_state()
end

-- Sends a line, or counts it as dropped. As on any network, a lost message does not stop the node.
---@param dest string
---@param line string
---@param body string
---@return boolean? ok
function Relay:send(dest, line, body)
  local ok, why, is_too_long = self.cluster:send(dest, line, body)
  if not ok then
    self.drops:add(dest, why)
  end
  if is_too_long then
    self.long_line = { bytes = #line, at = machine.now() }
  end
  return ok
end

--- Returns the length of a recent message that NATS could not carry, unless it could carry it now.
---@return integer?
function Relay:long_message_bytes()
  local long = self.long_line
  return long and machine.now() < long.at + LONG_SECONDS
    and long.bytes > self.cluster.connection:max_payload() and long.bytes or nil
end

--- Sends a message that comes from the host itself, and not from its program.
---@param dest string
---@param body table
function Relay:send_own(dest, body)
  self:send(dest, json.encode({ src = self.host.id, dest = dest, body = body }), json.encode(body))
end

-- Returns the error for a client if the program cannot take its request, or else nil. The error
-- temporarily_unavailable promises that the request had no effect. A host without a lease cannot
-- promise that, since a successor may have received the request too. So it answers with a timeout.
---@return table?
function Relay:refusal()
  local host = self.host
  if not host.lease.is_valid then
    return errors.new("timeout", NOT_CHECKED)
  end
  local why
  if host.drain then
    why = host.id .. " is stopping"
  elseif self.is_congested then
    why = "the server takes the messages of " .. host.id .. " too slowly"
  else
    why = host.program:why_not(true)
  end
  return why and errors.new("temporarily_unavailable", why) or nil
end

-- Whether each usual message would now simply be passed on.
---@return boolean
function Relay:may_open_lane()
  local host, program = self.host, self.host.program
  return program.has_answered and not program.setup.held and not self:refusal()
    and not next(host.cuts) and not program.strangers:has_suspects()
end

--- Waits until the host has something to do. Meanwhile the lane carries the usual messages, if it
--- may.
---@param next_tick number when the host must run again, even if messages keep coming
---@return boolean goes_on false when this program was asked to end
---@return integer? epoch nil while there is no connection
function Relay:wait(next_tick)
  local host, connection, lane = self.host, self.cluster.connection, self.lane
  local program, lease = host.program, host.lease
  if not self:may_open_lane() then
    return connection:wait(next_tick == 0 and 0 or 1, program.child.process, host.services.process)
  end
  lane.epoch, lane.ends_by = lease.epoch, lease.ends_by
  lane.ends_at = math.min(next_tick, lease.ends_at)
  lane.unanswered, lane.has_other_traffic = self.unanswered, program.has_other_traffic
  local goes_on, epoch = connection:carry(lane, program.child.process, host.services.process)
  self.unanswered, program.has_other_traffic = lane.unanswered, lane.has_other_traffic
  return goes_on, epoch
end

---@param line string
function Relay:count_received(line)
  local counts = self.counts
  counts.received, counts.received_bytes = counts.received + 1, counts.received_bytes + #line
end

-- Passes a client's request to the program, or refuses it with an error.
---@param line string
---@param client string
---@param body string? the text of the body, if the client sent a whole message with its own msg_id
function Relay:admit(line, client, body)
  local err = self:refusal()
  if not err then
    self.unanswered = self.unanswered + 1
    self:count_received(line)
    self.host.program:feed_request(line, true)
    return
  end
  self.counts.refused = self.counts.refused + 1
  local answer = errors.body(err)
  local msg_id = body and (json.decode(body, false, true) or {}).msg_id
  answer.in_reply_to = math.type(msg_id) == "integer" and msg_id or nil
  if answer.in_reply_to or not body then
    self:send_own(client, answer)
  end
end

-- Handles a request to the host itself.
---@param body table
---@param client string?
---@return table? answer nil if the answer is sent later
function Relay:obey(body, client)
  if body.type == "live_status" then
    self:follow_state() -- so that a client can rely on the answer
    return report.for_clients(self.host)
  elseif not self.host.lease.is_valid then
    return errors.body(errors.new("timeout", NOT_CHECKED))
  end
  return faults.obey(self.host, body, client)
end

-- Handles a request of a NATS client that the fast path, live.wrap, has declined. The request is a
-- body without an envelope.
---@param text string
---@param client string
function Relay:take_request(text, client)
  local body = json.decode(text)
  local answer
  if type(body) ~= "table" or type(body.type) ~= "string" then
    answer = errors.body(errors.new("malformed_request",
      'expected the body of a message, as in {"type": "read"}'))
  elseif body.type:find("^live_") then
    answer = self:obey(body, client)
  else
    body.msg_id, body.in_reply_to = 1, nil
    local ok, line = pcall(json.encode, { src = client, dest = self.host.id, body = body })
    if ok then
      self:admit(line, client)
      return
    end
    answer = errors.body(errors.new("malformed_request", line))
  end
  if answer then
    self:send_own(client, answer)
  end
end

-- Whether a body has a field at its top level. Only a body that mentions the name is decoded.
---@param body string
---@param name string
---@return boolean
local function has_field(body, name)
  return body:find(name, 1, true) ~= nil and (json.decode(body, false, true) or {})[name] ~= nil
end

-- Returns a body as a table if it may be for the host, or else an empty table.
---@param body string
---@return table
local function for_host(body)
  return live.may_be_for_host(body) and json.decode(body, false, true) or {}
end

-- Passes a message that is no client's request to the program, or drops it.
---@param line string
---@param body string
function Relay:pass_on(line, body)
  local host = self.host
  local why = not host.lease.is_valid and NOT_CHECKED or host.program:why_not(false)
  if why then
    self.drops:add(host.id, why)
    return
  end
  self:count_received(line)
  if host.program.setup.held and not has_field(body, "in_reply_to") then
    host.program:feed_request(line, false)
  else
    host.program:feed(line) -- its setup may wait for a reply
  end
end

--- Handles a message on the private subject: a member's message, a greeting or a heartbeat.
---@param text string
function Relay:take_private(text)
  local host = self.host
  local src, _, body = live.envelope(text)
  if not src then
    if text ~= "" and not host.lease:receive_heartbeat(text) then
      self.drops:add(host.id, NO_MESSAGE)
    end
  elseif not host.cuts[src] then
    local request = for_host(body)
    if request.type == "live_here" then
      host.peers:receive_greeting(src, request)
    else
      host.program.strangers:note_message(src, body)
      self:pass_on(text, body)
    end
  end
end

-- Returns a body's `in_reply_to`, even if escapes hide that name.
---@param body string
---@return any # nil if the body is no reply
local function in_reply_to(body)
  if not (body:find("in_reply_to", 1, true) or body:find("\\u", 1, true)) then
    return nil
  end
  local value = (json.decode(body, false, true) or {}).in_reply_to
  return value ~= json.null and value or nil
end

--- Handles a whole message on the public subject, from a client or an outside service.
---@param text string
function Relay:take_public(text)
  local host = self.host
  local src, _, body = live.envelope(text)
  if not src then
    self.drops:add(host.id, NO_MESSAGE)
    return
  elseif clusters.is_member(src) or src == programs.INIT then
    self.drops:add(host.id, "a message on the public subject claims to come from " .. src)
    return
  elseif host.cuts[src] then
    return
  end
  local request, answered = for_host(body), in_reply_to(body)
  -- We write the envelope anew, since the program might read a second `src` in the client's.
  local line = ('{"src":%s,"dest":"%s","body":%s}'):format(json.encode(src), host.id, body)
  if type(request.type) == "string" and request.type:find("^live_") then
    self:obey(request)
  elseif not answered then
    self:admit(line, src, body)
  elseif host.program.calls:has(answered) then -- a draining node still gets such a reply
    self:pass_on(line, body)
  else
    self.drops:add(host.id, "it is a reply, but to no request that went to an outside service")
  end
end

--- Handles the messages that have come from NATS.
function Relay:take_messages()
  local connection, id = self.cluster.connection, self.host.id
  for text, inbox, subject in connection.next, connection do
    local is_private = subject == self.private_subject
    local line = inbox and not is_private and live.wrap(text, inbox, id)
    if self.host.lease.successor then
      return
    elseif line then
      self:admit(line, live.client(inbox))
    elseif inbox and live.is_private(subject) then -- a probe, live.status, a backup or a restore
      connection:send(inbox, live.is_private(inbox) and self.host.agent:answer(text)
        or json.encode(report.of(self.host)))
    elseif is_private then
      self:take_private(text)
    elseif not inbox and subject == self.standby.inbox then
      self.standby:take_answer(machine.now(), text)
      self:follow_state()
    elseif not inbox and subject == self.any_subject then
      self.drops:add(clusters.ANY, "it has no inbox for a reply")
    elseif not inbox and not live.is_private(subject) then -- else it is live.claim's echo
      self:take_public(text)
    elseif inbox and inbox:find("[^!-~]") then
      self.drops:add(inbox, "an inbox has printable ASCII characters only")
    elseif inbox then
      self:take_request(text, live.client(inbox))
    end
  end
end

-- Finds a field in a line of which we have only the start and the end. Programs write such a field
-- either before or after their large value.
---@param first string text from the start of the line, in which the first match counts
---@param last string the end of the line, in which the last match counts if `first` has none
---@param pattern string
---@return string?
local function find_field(first, last, pattern)
  local found = first:match(pattern)
  if not found then
    for match in last:gmatch(pattern) do
      found = match
    end
  end
  return found
end

-- Drops a line of the program that is too long to buffer. If the line is a reply, its receiver gets
-- an error instead.
---@param head string
---@param tail string
---@param length integer
function Relay:take_long_line(head, tail, length)
  local dest = find_field(head:match('^(.-)"body"') or "", tail,
    '"dest"%s*:%s*"([^"\\\x80-\xff]+)"')
  local request = find_field(head:match('"body"%s*:%s*{([^{[]*)') or "", tail,
    '"in_reply_to"%s*:%s*(%-?%d+)')
  local why = ("%d bytes are more than the server allows: max_payload is %d"):format(length,
    self.cluster.connection:max_payload())
  self.drops:add(dest or "an unknown receiver", why)
  self.long_line = { bytes = length, at = machine.now() }
  if dest and self.host.lease.is_valid and (request or live.is_client(dest)) then
    local answer = clusters.long_reply_error(why)
    answer.in_reply_to = math.tointeger(tonumber(request or "1"))
    self:send_own(dest, answer)
  end
end

-- Handles a line that the program writes before it has answered init, including that answer.
---@param line string
---@return string? why the reason to end the program, if there is one
function Relay:take_early_line(line)
  local host = self.host
  local src, dest, body = live.envelope(line)
  if not src then
    return ("wrote a line that is not a message (%s): %s"):format(dest, line:sub(1, 200))
  elseif dest ~= programs.INIT then
    return self:take_line(line)
  end
  local ok, why = host.program:take_answer(body)
  if ok and host.reset_reply then
    self:send_own(host.reset_reply, { type = "live_reset_ok" })
    host.reset_reply = nil
  end
  return why
end

-- Returns whether a message to a receiver outside the cluster is a request to an outside service,
-- and not a reply to a client.
---@param dest string
---@param body string
---@return boolean
local function is_call(dest, body)
  if live.is_client(dest) and body:find('"in_reply_to"', 1, true) then
    return false -- the usual reply, which we need not decode
  end
  return has_field(body, "msg_id") and not in_reply_to(body)
end

--- Sends a line that the program has written to its receiver.
---@param line string
function Relay:take_line(line)
  local src, dest, body = live.envelope(line)
  local lease, counts = self.host.lease, self.counts
  if not src then
    self.drops:add("an unknown receiver", "the program wrote a line that is not a message",
      ("%s: %s"):format(dest, line:sub(1, 200)))
    return
  elseif self.is_server[dest] then
    self.host.program:note_sent(body)
  elseif dest == programs.INIT and self.host.program:take_reply(body) then
    return
  elseif is_call(dest, body) then
    self.host.program.calls:add(json.decode(body, false, true).msg_id)
  elseif self.unanswered > 0 then
    self.unanswered = self.unanswered - 1
  end
  if not lease.is_valid then
    self.drops:add(dest, lease.epoch and NOT_CHECKED or "there is no server")
  elseif self:send(dest, line, body) then
    counts.sent, counts.sent_bytes = counts.sent + 1, counts.sent_bytes + #line
  end
end

--- Handles the output of the running program.
---@return string? why how the program has ended, or the reason to end it
function Relay:take_output()
  local program = self.host.program
  local process = program.child.process
  local refusal = program:take_diagnostics()
  if refusal then
    return refusal
  end
  for line, tail, length in process.out, process do
    if tail then
      self:take_long_line(line, tail, length)
    elseif program.has_answered then
      self:take_line(line)
    else
      local why = self:take_early_line(line)
      if why then
        return why
      end
    end
  end
  return process:ended()
end

return relays
