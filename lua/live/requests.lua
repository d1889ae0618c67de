--- The queue of requests for the services. The services process serves one request at a time, and
-- waits for JetStream each time. Without this queue, a backlog would build up in NATS, where we
-- could not refuse requests and clients would get no error.
-- @module live.requests

local machine = require "hearsay.machine"

local MOST_BYTES = 16 << 20 -- requests are refused while the queue is larger than this
local REQUEST_BYTES = 256 -- the memory that we count for each request, besides its text
local MOST_SECONDS = 4 -- a request that has waited longer than this is refused
local MOST_READS = 100 -- the most reads of the socket between two requests that are served

---@class live.Request
---@field text string
---@field inbox? string
---@field subject string
---@field came_at number

---@class live.Requests
---@field connection table
---@field items table<integer, live.Request>
---@field first integer
---@field last integer
---@field bytes integer
local Requests = {}
Requests.__index = Requests

local requests = {}

---@param connection table see live.connection
---@return live.Requests
function requests.new(connection)
  return setmetatable({ connection = connection, items = {}, first = 1, last = 0, bytes = 0 },
    Requests)
end

--- Queues the requests that have arrived. If the queue is empty, it waits up to a second for a
--- request.
---@return boolean goes_on false when this program was asked to end
function Requests:read()
  local connection = self.connection
  for _ = 1, MOST_READS do
    local last = self.last
    if not connection:wait(self.first > last and 1 or 0) then
      return false
    end
    for text, inbox, subject in connection.next, connection do
      self.last, self.bytes = self.last + 1, self.bytes + #text + REQUEST_BYTES
      self.items[self.last] = { text = text, inbox = inbox, subject = subject,
        came_at = machine.now() }
    end
    if self.last == last or self.bytes > MOST_BYTES then
      break
    end
  end
  return true
end

--- Takes the oldest request.
---@return live.Request?
---@return boolean? is_too_much true if the caller should refuse the request, because it has waited
---   too long or the queue is too large
function Requests:take()
  local request = self.items[self.first]
  if not request then
    return nil
  end
  local is_too_much = self.bytes > MOST_BYTES or machine.now() > request.came_at + MOST_SECONDS
  self.items[self.first], self.first = nil, self.first + 1
  self.bytes = self.bytes - #request.text - REQUEST_BYTES
  return request, is_too_much
end

return requests
