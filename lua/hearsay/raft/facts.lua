-- The invariants of Raft that span several servers (figure 3), as facts for the simulator. Election
-- Safety and Log Matching are stated in hearsay.raft.server and hearsay.raft.log, and State
-- Machine Safety here and in hearsay.raft.agreement.

local dispatch = require "hearsay.dispatch"
local log = require "hearsay.raft.log"
local node = require "hearsay"

local SKIPPED_TERMS = 16 -- of which a new leader says that they commit nothing

local facts = {}

local is_replaceable = false -- the simulator was told that this server's disk may be replaced
local stated_term, stated_index -- it was last told that the stored log ends there

---@param term integer
---@return string
local function entries_of(term)
  return "the entries of term " .. term
end

--- States the rare faults that a durable server survives: see sim.nemesis.tolerances.
function facts.survives()
  dispatch.declare("replaceable files", "true")
  dispatch.declare("recovery from low memory", "true")
end

--- States the last entry on this server's disk, and that the leader may count that disk.
--- Once it has also caught up, another server may lose its disk.
---@param server raft.Server
---@param term integer
---@param index integer
function facts.stored(server, term, index)
  if node.is_checked and not is_replaceable and server.rejoin:has_recovered() then
    is_replaceable = true
    dispatch.declare("a replaceable file at " .. server.id, log.FILE)
  end
  if node.is_checked and (term ~= stated_term or index ~= stated_index) then
    dispatch.stored(entries_of(term), index)
  end
  stated_term, stated_index = term, index
end

--- States that the leader counts a server's disk for the entries up to an index.
---@param server raft.Server
---@param id string
---@param index integer
function facts.counted(server, id, index)
  if server.options.durable and server.log:term_at(index) == server.term then
    dispatch.counted(entries_of(server.term), index, id)
  end
end

--- States that the leader commits the entries up to an index.
---@param replication raft.Replication
---@param last integer
function facts.commits(replication, last)
  local server, count = replication.server, replication.match >= last and 1 or 0
  for _, peer in ipairs(replication.peers) do
    count = count + (peer.match >= last and 1 or 0)
  end
  node.always(2 * count > #node.ids, "raft: a committed entry is on a majority of the servers",
    "entry", last, "is on", count)
  if server.commit < replication.first then
    node.claim("whether the leader of term", server.term, "commits anything", true)
  end
  for index = math.max(server.commit + 1, replication.first), last do
    node.claim("whether the leader of term", server.term, "commits entry", index, true)
  end
end

--- Leader Completeness: no earlier leader commits an entry that a new leader lacks, not even later.
---@param server raft.Server
function facts.elected(server)
  local last = server.log:last()
  local last_term = server.log:term_at(last)
  node.claim("whether the leader of term", last_term, "commits entry", last + 1, false)
  for term = math.max(last_term + 1, server.term - SKIPPED_TERMS), server.term - 1 do
    node.claim("whether the leader of term", term, "commits anything", false)
  end
end

--- State Machine Safety: all servers apply the same entry at an index, and each request once.
---@param index integer
---@param term integer
---@param command raft.Command|false false if the entry changes nothing
function facts.applied(index, term, command)
  node.claim("the term of committed entry", index, term)
  node.claim("the request applied at entry", index, command and command.number)
  if command then
    node.claim("the entry that applies request", command.number, "of", command.origin,
      command.session, index)
  end
end

return facts
