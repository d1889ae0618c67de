--- Remembers the requests that a program has sent to outside services.
--
-- A program matches a reply to its request by `in_reply_to` alone. So a client could answer in
-- place of a node or of lin-kv, if the host passed on every reply from the public subject.
-- @module live.calls

local MOST = 250000 -- we remember at least this many calls; a script can wait for as many

---@class live.Calls
---@field recent table<any, true> by msg_id
---@field earlier table<any, true> the calls before those in `recent`
---@field count integer the number of calls in `recent`
local Calls = {}
Calls.__index = Calls

local calls = {}

---@return live.Calls
function calls.new()
  return setmetatable({ recent = {}, earlier = {}, count = 0 }, Calls)
end

---@param msg_id number|string
function Calls:add(msg_id)
  if self.count == MOST then
    self.recent, self.earlier, self.count = {}, self.recent, 0
  end
  self.recent[msg_id], self.count = true, self.count + 1
end

---@param in_reply_to any
---@return boolean
function Calls:has(in_reply_to)
  return self.recent[in_reply_to] or self.earlier[in_reply_to] or false
end

return calls
