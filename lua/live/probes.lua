--- Checks, for `status`, that requests to `any` and to the services are answered. NATS gives each
-- such request to one member of a queue group, even if that member or its server is frozen. So a
-- single answer proves little, and we send many requests. It also checks that the services can use
-- their store. Only they can tell, since their NATS user may have other permissions than ours.
-- @module live.probes

local clusters = require "live.cluster"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local token = require "live.token"

local COUNT = 24 -- requests; if a third are lost, all 24 are answered once in 17,000 tries
local REQUEST = '{"type":"live_status"}'
local STORE_SECONDS = 5 -- the time in which the services give up on a store that does not answer

local probes = {}

-- Returns whether some requests to a subject time out. Returns false if the subject has no
-- subscriber, or if this user has no permission to use it.
---@param connection table
---@param subject string
---@param seconds number
---@return boolean loses
---@return boolean has_answered whether any request was answered
local function loses_requests(connection, subject, seconds)
  local answer, _, is_nobody, is_denied = connection:ask(subject, REQUEST, seconds)
  if not answer then
    return not (is_nobody or is_denied), false
  end
  local inbox, missing, deadline = "_INBOX." .. token(), COUNT, machine.now() + seconds
  connection:subscribe(inbox)
  for _ = 1, COUNT do
    connection:send(subject, REQUEST, inbox)
  end
  while missing > 0 and machine.now() < deadline and connection:wait(1) do
    for _, _, to in connection.next, connection do
      missing = missing - (to == inbox and 1 or 0)
    end
  end
  return missing > 0, true
end

-- Returns a problem if the services cannot write to their store. We ask lin-tso for a timestamp,
-- since that changes no stored value.
---@param cluster table
---@param seconds number
---@return string?
local function store_problem(cluster, seconds)
  local text, why = cluster.connection:ask(cluster:subject("lin-tso"),
    '{"type":"ts","is_probe":true}', seconds + STORE_SECONDS)
  local answer = text and json.decode(text)
  if type(answer) == "table" and answer.type == "error" then
    why = answer.text
  end
  return why and ("the services fail (%s): check JetStream in the hosts' account, and the "
    .. "permissions of their NATS user"):format(why)
end

---@param cluster table see live.cluster
---@param seconds number how long to wait for an answer
---@return string[] problems
function probes.problems(cluster, seconds)
  local names = {}
  if loses_requests(cluster.connection, cluster:subject(clusters.ANY), seconds) then
    table.insert(names, "`any`")
  end
  local services = cluster:subject("lin-tso")
  local loses, has_answered = loses_requests(cluster.connection, services, seconds)
  if loses then
    table.insert(names, "the services") -- one process answers for all of them
  end
  if names[1] then
    return { ("requests to %s go unanswered for %g s: a NATS server may be frozen (see its "
      .. "ping_interval), or a host overloaded"):format(table.concat(names, " and "), seconds) }
  end
  return { has_answered and store_problem(cluster, seconds) or nil }
end

return probes
