--- The requests that wait for the services. JetStream serves one at a time, so without this queue
--- they would pile up in the server, where no client hears of it.
-- @module live.requests

local machine = require "hearsay.machine"

local MOST_BYTES = 16 << 20
local REQUEST_BYTES = 256 -- what each costs beside its text
local MOST_SECONDS = 4 -- that one may wait
local MOST_READS = 100 -- of the socket, between two requests that are served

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

--- Queues what has come. Waits a moment if there is nothing to do.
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
---@return boolean? is_too_much whether to refuse it, since it has waited too long or too many wait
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
