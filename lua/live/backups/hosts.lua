--- The hosts of a cluster, as one run of `live backup` or `live restore` talks to them. Each has a
--- live.backups.agent that answers. Closing this object ends the sessions there.

local announcements = require "live.announcements"
local buckets = require "live.bucket"
local clusters = require "live.cluster"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local progress = require "sim.base.progress"
local protocol = require "live.backups.protocol"
local token = require "live.token"

local SHORT, LONG = 3, 30 -- seconds to wait for a description, and for a step that uses the disk
local IS_SHORT = { describe = true, touch = true, close = true }
local PROBE_SECONDS = 0.5 -- between two checks that a host which works on a step is still there
local TOUCH_SECONDS = 30 -- between two requests that keep the sessions alive
local LISTEN_SECONDS = 1.5 -- in which each waiting host announces itself
local CHUNK_BYTES, HEAD_BYTES = 256 << 10, 8 << 10
local STATUS = '{"type":"live_status"}'
local DENIED = "this login may not back up or restore. Use that of the nodes, from node.env"

--- A host's answer to `describe`.
---@class live.backups.Description
---@field ids string[]
---@field machine string
---@field script? string
---@field words string[]
---@field is_held boolean

---@class live.backups.Hosts
---@field cluster table see live.cluster
---@field opts table the options with which we have joined it
---@field session string names this run. It begins with the time
---@field chunk_bytes integer the most bytes of a file in one message
---@field in_use table<string, true?> the ids that hold something for this run
---@field inbox? string the answer to a long step comes to this subject and the step's number
---@field asked integer the number of long steps so far
---@field next_touch number
---@field done_bytes integer for the progress display
---@field progress table see sim.base.progress
local Hosts = {}
Hosts.__index = Hosts

local hosts = {}

--- Connects to NATS. Raises a failure if that is not possible.
---@param opts table see live.cluster
---@return live.backups.Hosts
function hosts.join(opts)
  local cluster = failure.need(clusters.join(opts, clusters.PRIVATE))
  local most = cluster.connection:max_payload()
  return setmetatable({ cluster = cluster, opts = opts, in_use = {}, done_bytes = 0, asked = 0,
    session = os.date("!%Y%m%d-%H%M%S-") .. token():sub(1, 4),
    chunk_bytes = math.min(CHUNK_BYTES, math.max(most - HEAD_BYTES, most // 2)),
    next_touch = machine.now() + TOUCH_SECONDS, progress = progress.new("MiB copied") }, Hosts)
end

--- Opens the cluster's bucket.
---@return live.Bucket?
---@return string? why
function Hosts:open_bucket()
  return buckets.open(self.cluster)
end

-- Asks for a step that may take long. Unlike connection:ask, this answers the server's pings
-- meanwhile, and notices if the host ends.
---@param subject string
---@param text string
---@return string? answer
---@return string? why
---@return boolean? is_nobody
function Hosts:await(subject, text)
  local connection, deadline = self.cluster.connection, machine.now() + LONG
  if not self.inbox then
    self.inbox = ("%s.%s."):format(self.cluster.inbox_prefix, token())
    failure.need(connection:subscribe(self.inbox .. "*"))
  end
  self.asked = self.asked + 1
  local inbox, next_probe = self.inbox .. self.asked, machine.now() + PROBE_SECONDS
  local is_sent, why = connection:send(subject, text, inbox)
  while is_sent and machine.now() < deadline do
    failure.need(connection:wait(PROBE_SECONDS), "interrupted")
    for answer, _, to in connection.next, connection do
      if to == inbox then
        return answer
      end
    end
    local is_nobody = connection:had_no_receiver(self.inbox .. "*")
    if not is_nobody and machine.now() > next_probe then
      is_nobody = select(3, connection:ask(subject, STATUS, PROBE_SECONDS))
      next_probe = machine.now() + PROBE_SECONDS
    end
    if is_nobody then
      return nil, nil, true
    end
  end
  return nil, why
end

--- Asks a host for a step. Raises a failure if our login is not allowed to.
---@param id string
---@param request table
---@param bytes? string
---@return table? head
---@return string bytes or why there is no answer, as a sentence that begins with the id
---@return boolean? is_absent true if no host has that id
function Hosts:try(id, request, bytes)
  request.session = self.session
  local subject, packed = self.cluster:private_subject(id), protocol.pack(request, bytes)
  local text, _, is_nobody, is_denied
  if IS_SHORT[request.step] then
    text, _, is_nobody, is_denied = self.cluster.connection:ask(subject, packed, SHORT)
  else
    text, _, is_nobody = self:await(subject, packed)
  end
  failure.need(not is_denied, DENIED)
  if not text then
    return nil, id .. (is_nobody and " does not run" or " does not answer"), is_nobody
  end
  local head, more = protocol.unpack(text)
  if not head then
    local status = json.decode(text)
    return nil, ("%s runs release %s, which does not know this command; see hearsay help "
      .. "releases#upgrade-a-cluster"):format(id, type(status) == "table" and status.release or "?")
  elseif head.error then
    return nil, ("%s failed: %s"):format(id, head.error)
  end
  self.in_use[id] = self.in_use[id] or request.step ~= "describe" or nil
  return head, more
end

--- As `try`, but raises a failure if there is no answer, and after Ctrl-C.
---@param id string
---@param request table
---@param bytes? string
---@return table head
---@return string bytes
function Hosts:ask(id, request, bytes)
  self:advance(#(bytes or ""))
  local head, more = self:try(id, request, bytes)
  return failure.need(head, more), more
end

--- Call this often during long work. It shows the progress, keeps the sessions alive, and raises a
--- failure after Ctrl-C.
---@param bytes integer those that were copied since the last call
function Hosts:advance(bytes)
  failure.need(self.cluster.connection:wait(0), "interrupted")
  if (self.done_bytes + bytes) >> 20 > self.done_bytes >> 20 then
    self.progress:step((self.done_bytes + bytes) >> 20)
  end
  self.done_bytes = self.done_bytes + bytes
  if machine.now() > self.next_touch then
    for id in pairs(self.in_use) do
      self:try(id, { step = "touch" })
    end
    self.next_touch = machine.now() + TOUCH_SECONDS
  end
end

--- Asks a host to describe itself. Returns as `try`.
---@param id string
---@return live.backups.Description?
---@return string why
---@return boolean? is_absent
function Hosts:describe(id)
  self:advance(0)
  return self:try(id, { step = "describe" })
end

--- Whether any process answers as a service. The services do not answer to our private inbox.
---@return boolean
function Hosts:does_service_run()
  local plain = failure.need(clusters.join(self.opts))
  return plain:ask("lin-tso", { type = "live_status" }, SHORT, true) ~= nil
end

--- Finds the hosts that wait for an id, as those do that have lost their data.
---@return live.Announcement[]
function Hosts:find_waiting()
  local connection, deadline = self.cluster.connection, machine.now() + LISTEN_SECONDS
  local listener <close> = failure.need(announcements.listen(self.cluster))
  while machine.now() < deadline do
    failure.need(connection:wait(1), "interrupted")
    for text, _, subject in connection.next, connection do
      listener:take(subject, text)
    end
  end
  return listener.hosts
end

function Hosts:__close()
  self.progress:clear()
  for id in pairs(self.in_use) do
    self:try(id, { step = "close" })
  end
end

return hosts
