--- Tracks the other hosts of a cluster: whether all have met, which releases they run,
-- whether their scripts have built the same graph, and whether we still hear them (live.hearing).
--
-- On a cluster's first start, no program may run until all hosts are there. On later starts, a host
-- must not wait for the others, since some may be down. See invariant 7 of live.host.
--
-- So a new host sends the greeting `live_here` to each missing host until that host greets it too.
-- The cluster has formed once a host has heard from all others, or a greeting says so. Each host
-- then writes the number of nodes to the key `formed` in the bucket, where later starts find it.
-- @module live.peers

local command_line = require "hearsay.command_line"
local hearing = require "live.hearing"
local regions = require "live.regions"
local releases = require "live.releases"

local GREETING = 1 -- seconds between two greetings to a missing host

local peers = { RELEASE = command_line.node().version }

---@class live.Peers
---@field claim live.Claim
---@field ids string[]
---@field log live.Log
---@field send fun(dest: string, body: table)
---@field releases table<string, string|false> each node's release; false until it has greeted us
---@field regions live.Regions
---@field hearing live.Hearing
---@field graph? string names the graph that our script has built; see live.program
---@field graphs table<string, string?> the same for the other nodes, as their greetings say
---@field is_formed boolean
---@field is_forgotten? boolean true if our data shows that the cluster has run before, but the
---   bucket has no record of that
---@field earlier_member? string a node whose greeting had `is_forgotten`, while we were still
---   waiting for the cluster to form
---@field recorded_in? string the id of the bucket to which we have tried to write `formed`
---@field found_size? integer the result of peers.formed_size, once that call has succeeded
---@field greeted_in? integer the epoch in which we last greeted all hosts
---@field next_greeting number
---@field said? string the last line in the log about missing hosts
local Peers = {}
Peers.__index = Peers

-- Migrates a bucket of release 0.8.0 or earlier, which has no key `formed`, and claims without a
-- disk id. Its cluster has formed if every id has a claim. Peers:tick then writes the key.
---@param claim live.Claim
---@param count integer the value of --nodes
---@return integer? size 0 if the cluster has not formed
---@return string? why
local function migrate_formed(claim, count)
  local has_old_claim = false
  for i = 0, count - 1 do
    local holder, why = claim:holder("n" .. i)
    if not holder or not holder.name then
      return holder and 0, why
    end
    has_old_claim = has_old_claim or not holder.disk
  end
  return has_old_claim and count or 0
end

--- Returns the number of nodes with which the cluster has formed, or 0 if it has not formed.
---
--- If a minority of the nodes was started as a smaller cluster, `formed` holds the smaller size and
--- `left.N` records the full size. A host that is started with the full size again gets that size,
--- so it does not wait for the minority.
---@param claim live.Claim
---@param count integer the value of --nodes
---@return integer?
---@return string? why
function peers.formed_size(claim, count)
  local text, why = claim.bucket:get("formed")
  if text then
    local size = math.tointeger(tonumber(text)) or 0
    if 2 * size > count then
      return size
    end
    text, why = claim.bucket:get("left." .. count)
    if why and not text then
      return nil, why
    end
    return text and count or size
  elseif why then
    return nil, why
  end
  return migrate_formed(claim, count)
end

---@param claim live.Claim
---@param ids string[] the ids of all nodes
---@param log live.Log
---@param send fun(dest: string, body: table)
---@param region? string the value of --region
---@return live.Peers
function peers.new(claim, ids, log, send, region)
  local self = setmetatable({ claim = claim, ids = ids, log = log, send = send, releases = {},
    regions = regions.new(claim, ids, log, region), graphs = {}, is_formed = false,
    next_greeting = 0, hearing = hearing.new(claim.id, ids) }, Peers)
  for _, id in ipairs(ids) do
    self.releases[id] = id == claim.id and peers.RELEASE
  end
  return self
end

---@param id string
---@param is_answer? boolean
function Peers:greet(id, is_answer)
  self.send(id, { type = "live_here", is_answer = is_answer or false, release = peers.RELEASE,
    formed = self.is_formed and #self.ids or nil, is_forgotten = self.is_forgotten,
    region = self.regions.own, graph = self.graph })
end

--- Notes which graph our script has built. The next tick greets the other hosts with that news.
---@param graph string?
function Peers:set_graph(graph)
  if graph and graph ~= self.graph then
    self.graph, self.graphs, self.greeted_in = graph, {}, nil
  end
end

---@param src string
---@param graph any the field of a greeting
function Peers:compare_graph(src, graph)
  if type(graph) ~= "string" or not self.graph or graph == self.graphs[src] then
    return
  elseif graph ~= self.graph then
    self.log:say(("warning: %s has built the graph %s, and this node %s. See hearsay help "
      .. "gossip#regions-on-real-nodes"):format(src, graph:sub(1, 200), self.graph))
  end
  self.graphs[src] = graph
end

--- Handles the greeting `live_here` from another host, and answers it unless it is itself an
--- answer.
---@param src string
---@param body table
function Peers:receive_greeting(src, body)
  if self.releases[src] == nil or type(body.release) ~= "string" then
    return
  end
  local release = body.release:sub(1, 40)
  if release ~= peers.RELEASE and release ~= self.releases[src] then
    local news = releases.can_mix({ release, peers.RELEASE }) and "an upgrade is under way"
      or "warning: mixed releases may lose data"
    self.log:say(("%s: %s runs %s, and this node %s"):format(news, src, release, peers.RELEASE))
  end
  self.releases[src] = release
  if self.hearing:is_unheard(src) then
    self.log:say(("hears %s again"):format(src))
  end
  self.hearing:hear(src)
  self.regions:learn(src, body.region)
  self:compare_graph(src, body.graph)
  if body.is_forgotten == true and not self.is_formed then
    self.earlier_member = src
  end
  if body.formed == #self.ids and self:missing()[1] then
    self:form("the cluster has formed")
  end
  if not body.is_answer then
    self:greet(src, true)
  end
end

---@return string[] ids the nodes that have not greeted us
function Peers:missing()
  local list = {}
  for _, id in ipairs(self.ids) do
    if not self.releases[id] then
      list[#list + 1] = id
    end
  end
  return list
end

---@param why string
function Peers:form(why)
  if not self.is_formed then
    self.is_formed = true
    self.log:say("starts: " .. why)
  end
end

-- Finds out from the bucket whether the cluster has run before. If the bucket has no record, data
-- in our own folder proves it too.
---@param folder live.Folder
function Peers:look_up(folder)
  local size = peers.formed_size(self.claim, #self.ids)
  self.found_size = size
  if size == #self.ids or size == 0 and folder:has_data() then
    self.is_forgotten = size == 0 or nil
    self:form("the cluster has run before")
  end
end

--- Whether the host knows enough of the other nodes to start its program.
---@return boolean
function Peers:are_known()
  return self.is_formed and not self.regions:unknown()[1]
end

--- Returns the number of nodes with which the cluster last ran, if the current nodes are not a
--- majority of that number. Raft gets it with init.
---@return integer?
function Peers:earlier_count()
  return 2 * #self.ids <= (self.found_size or 0) and self.found_size or nil
end

-- Greets the missing hosts, or forms the cluster if none is missing.
---@param now number
function Peers:gather(now)
  local missing = self:missing()
  if not missing[1] then
    self:form("all nodes are here")
  elseif now >= self.next_greeting then
    self.next_greeting = now + GREETING
    for _, id in ipairs(missing) do
      self:greet(id)
    end
    local text = "waits for " .. table.concat(missing, " ")
    if text ~= self.said then
      self.log:say(text)
      self.said = text
    end
  end
end

-- Greets the hosts that have been silent, and logs those that we no longer hear.
---@param now number
function Peers:greet_silent(now)
  for _, id in ipairs(self.hearing:begin_round(now) or {}) do
    self:greet(id)
    if self.hearing:has_fallen_silent(id) then
      self.log:say("cannot hear " .. id)
    end
  end
end

--- Sends the greetings that are due, and writes `formed`. Call it only while the lease is valid.
---@param now number
---@param epoch integer?
---@param folder live.Folder
function Peers:tick(now, epoch, folder)
  if not self.found_size then
    self:look_up(folder)
  end
  if not self.is_formed then
    self:gather(now)
  elseif epoch ~= self.greeted_in then
    self.greeted_in = epoch
    for _, id in ipairs(self.ids) do
      if id ~= self.claim.id then
        self:greet(id)
      end
    end
  else
    self:greet_silent(now)
  end
  if self.is_formed then
    self.regions:tick(now)
  end
  local bucket = self.claim.bucket
  if self.is_formed and self.found_size and self.recorded_in ~= bucket.id then
    self.recorded_in = bucket.id -- no retry: the write blocks, and every host makes it
    if self:earlier_count() then
      self.log:say(("warning: the cluster had %d nodes, and --nodes %d is not a majority")
        :format(self.found_size, #self.ids))
      bucket:put("left." .. self.found_size, "true")
    end
    bucket:put("formed", tostring(#self.ids))
  end
end

return peers
