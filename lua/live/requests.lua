--- The queue of requests for the services. Without it, a backlog would build up in NATS, where we
-- could not refuse requests and clients would get no error.
--
-- Requests for different keys are served at the same time. Two for the same key would only make
-- each other's writes fail. So a request holds its key while it is served, and the other requests
-- for that key wait until it is released.
-- @module live.requests

local machine = require "hearsay.machine"

local MOST_BYTES = 16 << 20 -- requests are refused while the queue is larger than this
local REQUEST_BYTES = 256 -- the memory that we count for each request, besides its text
local MOST_SECONDS = 4 -- a request that has waited longer than this is refused

---@class live.Request
---@field text string
---@field inbox? string
---@field subject string
---@field came_at number
---@field key? string the key that it holds

---@class live.Line requests in the order of their turns
---@field first integer
---@field last integer
---@field [integer] live.Request?

---@class live.Requests
---@field line live.Line
---@field deferred table<string, live.Line> for each key that is held, the requests that wait for it
---@field bytes integer the size of all waiting requests
local Requests = {}
Requests.__index = Requests

local requests = {}

---@return live.Line
local function new_line()
  return { first = 1, last = 0 }
end

---@param line live.Line
---@return live.Request?
local function pop(line)
  local request = line[line.first]
  if request then
    line[line.first], line.first = nil, line.first + 1
  end
  return request
end

---@return live.Requests
function requests.new()
  return setmetatable({ line = new_line(), deferred = {}, bytes = 0 }, Requests)
end

---@param line live.Line
---@param request live.Request
function Requests:push(line, request)
  line.last = line.last + 1
  line[line.last], self.bytes = request, self.bytes + #request.text + REQUEST_BYTES
end

---@param text string
---@param inbox string?
---@param subject string
function Requests:add(text, inbox, subject)
  self:push(self.line, { text = text, inbox = inbox, subject = subject, came_at = machine.now() })
end

---@return boolean
function Requests:is_full()
  return self.bytes > MOST_BYTES
end

--- Takes the next request.
---@param has_room boolean false if the caller can only refuse a request now
---@return live.Request?
---@return boolean? is_too_much true if the caller should refuse the request, because it has waited
---   too long or the queue is too large
function Requests:take(has_room)
  local request = self.line[self.line.first]
  if not request then
    return nil
  end
  local is_too_much = self:is_full() or machine.now() > request.came_at + MOST_SECONDS
  if not (has_room or is_too_much) then
    return nil
  end
  self.bytes = self.bytes - #request.text - REQUEST_BYTES
  return pop(self.line), is_too_much
end

--- Lets a request hold a key. If another request holds it, this defers the request, and `take`
--- returns it again in its turn.
---@param request live.Request
---@param key string
---@return boolean is_held false if the request was deferred
function Requests:hold(request, key)
  if request.key then
    return true
  elseif self.deferred[key] then
    self:push(self.deferred[key], request)
    return false
  end
  request.key, self.deferred[key] = key, new_line()
  return true
end

--- Call this once a request has been answered. Its key passes to the next request that waits for
--- it, which goes to the front of the queue.
---@param request live.Request
function Requests:release(request)
  local key, line = request.key, self.line
  if not key then
    return
  end
  local successor = pop(self.deferred[key])
  if successor then
    successor.key, line.first = key, line.first - 1
    line[line.first] = successor
  else
    self.deferred[key] = nil
  end
end

return requests
