--- Collects the regions of all nodes, which a script gets with init to build its graph.
--
-- Each host declares only its own region. It sends that in its greetings (live.peers), and writes
-- it to the key `region.ID` in the bucket, so that a node can start while others are down. A
-- greeting is newer than the key, so it takes precedence.
--
-- A host with a region starts its program only when it knows of each node which region it has, or
-- that it has none. As in the simulator, either all nodes have a region, or none has.
-- @module live.regions

local RETRY = 2 -- seconds until a failed read or write is repeated; each blocks the host
local MAX_BYTES = 100

---@class live.Regions
---@field claim live.Claim
---@field ids string[]
---@field log live.Log
---@field own? string
---@field known table<string, string|false> by id; false for a node that runs without a region
---@field is_read table<string, true?> the ids whose key we have read
---@field recorded_in? string the id of the bucket whose key matches our region
---@field next_try number
---@field waiting? string says for whose regions the host waits, as the log does
local Regions = {}
Regions.__index = Regions

local regions = {}

--- Parses the value of --region.
---@param text any
---@return string? region
---@return string? hint
function regions.parse(text)
  if type(text) == "string" and #text <= MAX_BYTES and text:find("^[^%c]+$") and utf8.len(text) then
    return text
  end
  return nil, ("expected a name of 1 to %d bytes"):format(MAX_BYTES)
end

---@param claim live.Claim
---@param ids string[] the ids of all nodes
---@param log live.Log
---@param own? string the value of --region
---@return live.Regions
function regions.new(claim, ids, log, own)
  return setmetatable({ claim = claim, ids = ids, log = log, own = own,
    known = { [claim.id] = own or false }, is_read = {}, next_try = 0 }, Regions)
end

--- Takes the region in a host's greeting.
---@param id string
---@param region any nil if that host has none
function Regions:learn(id, region)
  self.known[id] = regions.parse(region) or false
end

-- Makes our key in the bucket match our region. An empty value stands for none.
---@return boolean is_done
function Regions:record()
  local bucket, key, text = self.claim.bucket, "region." .. self.claim.id, self.own or ""
  if self.recorded_in ~= bucket.id then
    local stored, why = bucket:get(key)
    if (stored or not why) and ((stored or "") == text or bucket:put(key, text)) then
      self.recorded_in = bucket.id
    end
  end
  return self.recorded_in == bucket.id
end

-- Reads the keys of the nodes that have not greeted us. An empty key tells us nothing, since that
-- node may be about to start with a region.
---@return boolean is_done
function Regions:look_up()
  for _, id in ipairs(self:unknown()) do
    if not self.is_read[id] then
      local stored, why = self.claim.bucket:get("region." .. id)
      if why and not stored then
        return false
      end
      self.is_read[id], self.known[id] = true, regions.parse(stored)
    end
  end
  return true
end

--- Returns the nodes for whose regions this host must wait before it starts its program.
---@return string[]
function Regions:unknown()
  local ids = {}
  for _, id in ipairs(self.own and self.ids or {}) do
    if self.known[id] == nil then
      table.insert(ids, id)
    end
  end
  return ids
end

--- Writes our region and reads those of the others. Call it only while the lease is valid, and the
--- cluster has formed.
---@param now number
function Regions:tick(now)
  if now >= self.next_try and not (self:look_up() and self:record()) then
    self.next_try = now + RETRY
  end
  local unknown = self:unknown()
  local text = unknown[1] and "waits for the regions of " .. table.concat(unknown, " ")
  if text and text ~= self.waiting then
    self.log:say(text)
  end
  self.waiting = text
end

--- Whether a script that has started with these regions would get others now.
---@param given table<string, string>? an earlier result of `all`
---@return boolean
function Regions:have_changed(given)
  local now = self:all()
  for _, id in ipairs(self.ids) do
    if (now or {})[id] ~= (given or {})[id] then
      return true
    end
  end
  return false
end

--- Returns the region of each node, or nil unless all nodes have one.
---@return table<string, string>?
function Regions:all()
  local by_id = {}
  for _, id in ipairs(self.ids) do
    if not self.known[id] then
      return nil
    end
    by_id[id] = self.known[id]
  end
  return by_id
end

return regions
