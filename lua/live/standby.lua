--- Keeps a node that is still catching up out of the queue group `any`, as long as another node can
-- serve. Otherwise clients would wait for this node, although another node could answer at once.
--
-- While the node catches up, its host sends `live_status` to the other hosts four times a second.
-- The node stands by during the first round, and for a second after each answer from a node that is
-- up and has caught up. If no other node serves, this node takes requests after all. It then holds
-- them until a leader is elected, or answers with an error that says why.
-- @module live.standby

local json = require "hearsay.json"
local token = require "live.token"

local INTERVAL = 0.25 -- seconds between two rounds of requests
local TRUST = 1 -- seconds for which we assume that a node still serves after its answer
local REQUEST = '{"type":"live_status"}'

---@class live.Standby
---@field cluster table see live.cluster
---@field peers string[]
---@field inbox string the subject on which the answers arrive
---@field is_asking boolean whether the host is subscribed to `inbox`
---@field ask_at number when the next round is due
---@field missing integer how many answers of the first round are still awaited
---@field needless_until number until this time, clients do not need this node
local Standby = {}
Standby.__index = Standby

local standby = {}

---@param cluster table
---@param id string
---@param ids string[] the ids of all nodes
---@return live.Standby
function standby.new(cluster, id, ids)
  local peers = {}
  for _, other in ipairs(ids) do
    if other ~= id then
      table.insert(peers, other)
    end
  end
  return setmetatable({ cluster = cluster, peers = peers, inbox = "_INBOX." .. token(),
    is_asking = false, ask_at = 0, missing = 0, needless_until = 0 }, Standby)
end

--- Asks the other hosts for their status when that is due, and decides whether to stand by.
---@param now number
---@param is_catching_up boolean
---@return boolean # true to leave the requests for `any` to the other nodes
function Standby:update(now, is_catching_up)
  local connection = self.cluster.connection
  if not (is_catching_up and self.peers[1]) then
    if self.is_asking then
      connection:unsubscribe(self.inbox)
      self.is_asking = false
    end
    return false
  elseif not self.is_asking then
    if not connection:subscribe(self.inbox) then
      return false
    end
    self.is_asking, self.ask_at, self.missing = true, now, #self.peers
    self.needless_until = now + INTERVAL -- unless all hosts answer sooner that they do not serve
  end
  if now >= self.ask_at then
    self.ask_at = now + INTERVAL
    for _, id in ipairs(self.peers) do
      connection:send(self.cluster:subject(id), REQUEST, self.inbox)
    end
  end
  return now < self.needless_until
end

--- Handles another host's answer to `live_status`.
---@param now number
---@param text string
function Standby:take_answer(now, text)
  local status = json.decode(text, false, true)
  local is_up = type(status) == "table" and (status.is_ready or status.state == "overloaded")
  if is_up and not status.is_catching_up then
    self.missing, self.needless_until = 0, now + TRUST
  elseif self.missing > 0 then
    self.missing = self.missing - 1
    if self.missing == 0 then
      self.needless_until = now
    end
  end
end

return standby
