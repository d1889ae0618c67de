-- Reports facts to the simulator, so that it can check the Raft invariants that span several
-- servers (figure 3 of the paper). A run fails if two servers call node.claim with the same subject
-- and different values.
--
-- Election Safety is claimed in hearsay.raft.server, and Log Matching in log.lua. This module
-- covers Leader Completeness and, with hearsay.raft.guards.agreement, State Machine Safety.

local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local log = require "hearsay.raft.protocol.log"
local node = require "hearsay"

local SKIPPED_TERMS = 16 -- a new leader makes claims about at most this many skipped terms

local facts = {}

local is_replaceable = false -- the simulator was told that this server's disk may be replaced
local stated_term, stated_index -- the last stored entry that was reported to the simulator

---@param term integer
---@return string
local function entries_of(term)
  return "the entries of term " .. term
end

--- Declares that a durable server survives a lost file and running out of memory, so that the
--- simulator may inject these faults: see sim.nemesis.tolerances.
function facts.survives()
  host.declare("survived fault", "new-disk")
  host.declare("survived fault", "low-memory")
end

--- Tells the simulator the last entry that this server has synced to disk. Call it only if this
--- server's acks count toward a majority. Once the server has all its data (see
--- hearsay.raft.protocol.rejoin), this also tells the simulator that it may replace the server's
--- log file. The simulator injects the fault `new-disk` only after every server has allowed that.
---@param server raft.Server
---@param term integer
---@param index integer
function facts.stored(server, term, index)
  if node.is_checked and not is_replaceable and server.rejoin:has_recovered() then
    is_replaceable = true
    host.declare("replaceable file", { id = server.id, name = log.FILE })
  end
  if node.is_checked and (term ~= stated_term or index ~= stated_index) then
    host.stored(entries_of(term), index)
  end
  stated_term, stated_index = term, index
end

--- Reports that the leader counts server `id` as having stored the entries up to an index. The
--- simulator checks this against what that server reported with `stored`.
---@param server raft.Server
---@param id string
---@param index integer
function facts.counted(server, id, index)
  if server.options.durable and server.log:term_at(index) == server.term then
    host.counted(entries_of(server.term), index, id)
  end
end

--- Checks that a majority has the entries up to `last`, and tells the simulator that this leader
--- commits them. The run fails if a later leader lacks one of these entries.
---@param replication raft.Replication
---@param last integer
function facts.commits(replication, last)
  local server, count = replication.server, replication.match >= last and 1 or 0
  for _, peer in ipairs(replication.peers) do
    count = count + (peer.match >= last and 1 or 0)
  end
  node.always(2 * count > #cluster.ids, "raft: a committed entry is on a majority of the servers",
    "entry", last, "is on", count)
  if server.commit < replication.first then
    node.claim("whether the leader of term", server.term, "commits anything", true)
  end
  for index = math.max(server.commit + 1, replication.first), last do
    node.claim("whether the leader of term", server.term, "commits entry", index, true)
  end
end

--- Checks Leader Completeness: a new leader must have every committed entry. The new leader tells
--- the simulator which entries it lacks. The run fails if an earlier leader commits one of those
--- entries, either before this election or after it.
---@param server raft.Server
function facts.elected(server)
  local last = server.log:last()
  local last_term = server.log:term_at(last)
  node.claim("whether the leader of term", last_term, "commits entry", last + 1, false)
  for term = math.max(last_term + 1, server.term - SKIPPED_TERMS), server.term - 1 do
    node.claim("whether the leader of term", term, "commits anything", false)
  end
end

--- Checks State Machine Safety: all servers must apply the same entry at each index, and each
--- request at only one index.
---@param index integer
---@param term integer
---@param command {origin: string, session: integer, number: integer}|false false if the entry has
---  no command, or repeats an applied request
function facts.applied(index, term, command)
  node.claim("the term of committed entry", index, term)
  node.claim("the request applied at entry", index, command and command.number)
  if command then
    node.claim("the entry that applies request", command.number, "of", command.origin,
      command.session, index)
  end
end

return facts
