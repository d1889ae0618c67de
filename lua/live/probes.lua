--- Checks, for `status`, that requests to `any` and to the services are answered. NATS gives each
-- such request to one member of a queue group, even if that member or its server is frozen. So a
-- single answer proves little, and we send many requests.
-- @module live.probes

local clusters = require "live.cluster"
local machine = require "hearsay.machine"
local token = require "live.token"

local COUNT = 24 -- requests; if a third are lost, all 24 are answered once in 17,000 tries
local REQUEST = '{"type":"live_status"}'

local probes = {}

-- Returns whether some requests to a subject time out. Returns false if the subject has no
-- subscriber, or if this user has no permission to use it.
---@param connection table
---@param subject string
---@param seconds number
---@return boolean
local function loses_requests(connection, subject, seconds)
  local answer, _, is_nobody, is_denied = connection:ask(subject, REQUEST, seconds)
  if not answer then
    return not (is_nobody or is_denied)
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
  return missing > 0
end

---@param cluster table see live.cluster
---@param seconds number how long to wait for an answer
---@return string[] problems
function probes.problems(cluster, seconds)
  local names = {}
  if loses_requests(cluster.connection, cluster:subject(clusters.ANY), seconds) then
    table.insert(names, "`any`")
  end
  if loses_requests(cluster.connection, cluster:subject("lin-tso"), seconds) then
    table.insert(names, "the services") -- one process answers for all of them
  end
  return { names[1] and ("requests to %s go unanswered for %g s: a NATS server may be frozen (see "
    .. "its ping_interval), or a host overloaded"):format(table.concat(names, " and "), seconds) }
end

return probes
