--- The requests of this server's clients, from the call to its result.
--
-- Each request goes to the leader, which sends no results. A change is done when this server has
-- applied it. A read is done when this server has applied all entries that were committed before
-- it.
--
-- A request without an answer is forwarded again after `retry` seconds, and at once to a new
-- leader. With `gather`, the requests of that many seconds share one message.
-- @module hearsay.raft.requests

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local node = require "hearsay"

local Requests = {}
Requests.__index = Requests

local requests = {}

--- @tparam table server see hearsay.raft
function requests.new(server)
  return setmetatable({
    server = server,
    session = node.random(1 << 52), -- see hearsay.raft.sessions
    last = 0, -- the number of the last request
    floor = 1, -- no request below this number is open
    open = {}, -- number to {number, operation, changed, is_sent, is_done, result, err, index}
    gathered = nil, -- {list, bytes} of the requests for the next message
  }, Requests)
end

-- Forgets a request, however its handler ends.
local Request = {}

function Request:__close()
  local owner = self.owner
  owner.open[self.number] = nil
  while owner.floor <= owner.last and not owner.open[owner.floor] do
    owner.floor = owner.floor + 1
  end
end

--- Sends a request to the leader and waits until it is done.
-- @param operation nil for a read
-- @return the result; or nil and an error
function Requests:ask(operation)
  local options, number = self.server.options, self.last + 1
  local request <close> = setmetatable({
    owner = self, number = number, operation = operation, changed = node.condition(),
  }, Request)
  self.last, self.open[number] = number, request
  local deadline = node.now() + options.deadline
  while not request.is_done and node.now() < deadline do
    self:forward(request)
    local patience = math.min(options.retry, deadline - node.now())
    local timer = node.after(math.max(patience, 0.001), function() request.changed:notify() end)
    if not request.is_done then
      request.changed:wait()
    end
    timer:cancel()
  end
  if request.is_done then
    return request.result, request.err
  elseif operation ~= nil and request.is_sent then
    return nil, errors.new("timeout", "the change may yet be made")
  end
  return nil, errors.new("temporarily_unavailable", "there is no leader that a majority follows")
end

function Requests:forward(request)
  local server = self.server
  if not server.leader then
    return
  end
  request.is_sent = true
  local body = { type = "raft_forward", term = server.term, session = self.session,
    number = request.number, floor = self.floor, operation = request.operation }
  if server.replication then
    server.replication:take(server.id, body)
  elseif server.options.gather > 0 then
    self:gather(request)
  else
    node.send(server.leader, body)
  end
end

-- Adds a request to the next message. If the leader changes meanwhile, `restart` sees to it.
function Requests:gather(request)
  local server, text = self.server, json.encode({ request.number, request.operation })
  if not self.gathered or self.gathered.bytes + #text > server:limit() then
    local batch = { list = json.array(), bytes = 0 }
    node.after(server.options.gather, function()
      if self.gathered == batch then
        self.gathered = nil
      end
      if server.leader and not server.replication then
        node.send(server.leader, { type = "raft_forwards", term = server.term,
          session = self.session, floor = self.floor, requests = batch.list })
      end
    end)
    self.gathered = batch
  end
  table.insert(self.gathered.list, json.raw(text))
  self.gathered.bytes = self.gathered.bytes + #text + 1
end

--- Forwards all requests again, to a new leader.
function Requests:restart()
  for number = self.floor, self.last do
    if self.open[number] then
      self.open[number].changed:notify()
    end
  end
end

local function finish(request, result, err)
  request.is_done, request.result, request.err = true, result, err
  request.changed:notify()
end

--- Ends the change of a client here, once its command is applied.
function Requests:applied(command, is_new, result, err)
  local request = command[1] == self.server.id and command[5] == self.session
    and self.open[command[2]]
  if is_new and request then
    finish(request, result, err)
  end
end

--- Notes reads that may be answered once the state here has reached an index.
function Requests:confirm(reads, index)
  for _, read in ipairs(reads) do
    if read[1] == self.session and self.open[read[2]] then
      self.open[read[2]].index = index
    end
  end
  self:answer_reads()
end

--- Answers the reads whose index the state has reached.
function Requests:answer_reads()
  for number = self.floor, self.last do
    local request = self.open[number]
    if request and request.index and request.index <= self.server.commit then
      finish(request, true)
    end
  end
end

return requests
