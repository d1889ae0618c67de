-- Well-known bugs, to plant in our own library and challenges. Each has a name, the arguments of
-- `explore`, and edits: a file, the code to find and the code to put in its place. The code to find
-- must be in the file exactly once; spaces and line breaks do not count.

local RAFT, DURABLE = "challenges/lin_kv.lua", "challenges/lin_kv.lua durable=true"
local GOSSIP, KAFKA = "challenges/broadcast_3d.lua", "challenges/kafka_5c.lua"
local TXN = "challenges/txn_6c.lua -w txn-rw-register --consistency-models causal --converge"

local PROTOCOL = "lua/hearsay/raft/protocol/"
local ELECTION, FOLLOWER = PROTOCOL .. "election.lua", PROTOCOL .. "follower.lua"
local LOG, REPLICATION = PROTOCOL .. "log.lua", PROTOCOL .. "replication.lua"
local MACHINE, PEER = "lua/hearsay/raft/machine.lua", PROTOCOL .. "peer.lua"
local LINK, OUTBOX = "lua/hearsay/gossip/link.lua", "lua/hearsay/outbox.lua"

-- A thousand seeds do not always find these, so a miss does not fail `make test-planted-bugs`.
local HARD = { r01 = true, r05 = true, r20 = true }
-- These hardly ever reach a client, so only the facts must show them.
local NEEDS_FACTS = { r02 = true, r04 = true, r14 = true, r23 = true, r24 = true, r25 = true }

local bugs = {}

local function plant(name, arguments, ...)
  bugs[#bugs + 1] = { name = name, arguments = arguments, edits = { ... },
    group = name:find("^r") and "our Raft" or "our other code", is_hard = HARD[name:match("^%w+")],
    needs_facts = NEEDS_FACTS[name:match("^%w+")] }
end

-- Raft ---------------------------------------------------------------------------------------

plant("r01 commits an old term by count", RAFT, -- figure 8 of the Raft paper
  { REPLICATION, "self:append_own(nil, self.guards:first_settings(self.first == 1))", "" },
  { REPLICATION, "self.server.log:term_at(index) == self.server.term and index or 0", "index" },
  { REPLICATION, "server.commit >= self.first", "server.commit >= self.first - 1" })

plant("r02 forgets its vote", DURABLE,
  { LOG, "self.journal = journal", "self.journal, self.vote = journal, false" })

plant("r04 counts votes of an old term", RAFT,
  { ELECTION, "self:wins(term, false) and server.term == term then",
    "self:wins(term, false) then" })

plant("r05 takes a reply of an old term", RAFT,
  { PEER, "if not replication:is_current() then return end", [[
    if not replication:is_current() then
      for _, now in ipairs(server.replication and server.replication.peers or {}) do
        if now.id == self.id and reply.match then
          now.match = reply.match
          server.replication:count()
        end
      end
      return
    end]] })

plant("r07 compares logs by term only", RAFT,
  { ELECTION, "(body.last_term == last_term and body.last_index >= last)",
    "body.last_term == last_term" })

plant("r08 a stale append truncates", RAFT,
  { LOG, "function Log:merge(prev, entries)", [[
    function Log:merge(prev, entries)
      local changed = self:merge_new(prev, entries)
      if not changed and entries[1] and prev >= self.snapshot.index
        and prev + #entries < self:last() then
        self:record("entries", prev + #entries + 1, json.array())
        return prev + #entries + 1
      end
      return changed
    end
    function Log:merge_new(prev, entries)]] })

plant("r09 the leader reads locally", RAFT,
  { REPLICATION, 'self:reached("acked_round", self.round)', "self.round" })

plant("r10 reads before its first commit", RAFT,
  { REPLICATION, "server.commit >= self.first and", "" })

plant("r12 commits past the match", RAFT,
  { FOLLOWER, "math.min(self.leader_commit, self.match or 0)",
    "math.min(self.leader_commit, server.log:last())" })

plant("r14 installs a stale snapshot", RAFT,
  { FOLLOWER, "if not self:agrees(body) then return",
    "if body.part or not self:agrees(body) then return" },
  { FOLLOWER, "if body.part and not self:agrees(body) then",
    "if body.part and self:received(body) < body.part.total then" })

plant("r15 applies a retry twice", RAFT,
  { "lua/hearsay/raft/machine/sessions.lua", "or session.marks[number] then", "then" })

plant("r16 half is a quorum", RAFT,
  { "lua/hearsay/raft/server.lua", "#cluster.ids // 2 + 1", "(#cluster.ids + 1) // 2" })

plant("r19 ignores the previous term", RAFT,
  { FOLLOWER, "prev < log.base or log:has(prev, body.prev_term, body.prev_time_us)",
    "prev <= log:last()" })

plant("r20 the leader counts unsynced entries", DURABLE,
  { REPLICATION, "if not server.status:try_sync() then",
    "node.spawn(function() server:sync() end) if false then" })

plant("r21 a follower raises at each append", RAFT,
  { FOLLOWER, "if not server.status:try_sync() then",
    "nod.spawn(function() server:sync() end) if false then" })

plant("r22 a follower answers before its sync", DURABLE,
  { FOLLOWER, "if not server.status:try_sync() then",
    'require("hearsay").spawn(function() server:sync() end) if false then' })

plant("r23 a deposed leader appends", RAFT,
  { PEER, "if not replication:is_current() then return end",
    "if not replication:is_current() then return self:fill() end" })

plant("r24 skips a change when short of memory", DURABLE,
  { MACHINE, "xpcall(self.callback, host.report_error, operation)",
    "pcall(self.callback, operation)" },
  { MACHINE, "shortage.check(shortages, not is_refusal and err)", "" })

plant("r25 counts a new disk for a late answer", DURABLE,
  { PEER, "then note_new_disk(self)", "then" },
  { PEER, "self.is_joining, self.acked_round = false,", "self.acked_round =" },
  { PEER, "then note_progress(self, body.stamp, reply)", [[then
    self.is_joining = reply.is_joining == true
    note_progress(self, body.stamp, reply)
    self.match = self.is_joining and 0 or self.stored]] })

-- Gossip and counters ------------------------------------------------------------------------

plant("g01 sends each value once", GOSSIP,
  { "lua/hearsay/gossip/link/sender.lua", "self:drop(0, its_flow.confirmed)",
    "self:drop(0, its_flow.sent)" })

plant("g02 skips unconfirmed values", GOSSIP,
  { LINK, "drop(self, before, #self.set)",
    "drop(self, self.sent == before and 0 or before, #self.set)" })

plant("g03 takes a send for a confirmation", "challenges/g_counter_4.lua -w g-counter",
  { "lua/hearsay/crdt/states.lua", "peer.is_owed, peer.sent, peer.sent_in = false,",
    "peer.known = text peer.is_owed, peer.sent, peer.sent_in = false," })

plant("c01 retries a cas after a timeout", "challenges/variants/counter_cas_key.lua -w g-counter",
  { "challenges/variants/counter_cas_key.lua", "elseif not err.definite then",
    "elseif false then" })

plant("c02 a merge overwrites", "challenges/g_counter_4.lua -w g-counter",
  { "lua/hearsay/clock/version_vector.lua", "if count > self:get(id) then",
    "if count ~= self:get(id) then" })

-- The outbox and kafka -----------------------------------------------------------------------

local ARRIVALS = "lua/hearsay/internal/arrivals.lua"

-- This edit is no bug. Without its facts, the script would take itself for a real node, and refuse
-- the disk that explore gives it.
local ALLOW_DISK = { KAFKA, "node.is_checked or not node.has_folder", "true" }

plant("o01 takes entries after a gap", KAFKA, ALLOW_DISK,
  { ARRIVALS, "if from > self.got then", "if false then" },
  { ARRIVALS, "known = self.got - from", "known = math.max(self.got - from, 0)" })

plant("o02 never sends again", KAFKA, ALLOW_DISK,
  { OUTBOX, "peer.flow.confirmed), body.echo)", "peer.flow.confirmed))" })

plant("o03 takes a message of an old session", "challenges/variants/kafka_5c_durable.lua",
  { OUTBOX, "if body.session < peer.session or body.of < self.session then",
    "if body.of == 0 then" })

plant("k01 appends a batch twice", "challenges/kafka_5b.lua",
  { "challenges/kafka_5b.lua", "if has_batch(head) then", "if false then" })

plant("k03 answers before its sync", "challenges/variants/kafka_5c_durable.lua",
  { "challenges/variants/kafka_5c_durable.lua",
    "#unsynced assert(replica.logs:sync())",
    "#unsynced node.spawn(function() assert(replica.logs:sync()) end)" })

plant("k04 the watermark is one too high", KAFKA, ALLOW_DISK,
  { "challenges/kafka_5c.lua", "(lowest + 1) * #node.ids", "(lowest + 2) * #node.ids" })

plant("k05 stalls after an error", "challenges/kafka_5b.lua",
  { "challenges/kafka_5b.lua", "if not head then", "if not head then node.condition():wait()" },
  { "challenges/kafka_5b.lua", "deadline = 6", "deadline = 2" })

-- Services -----------------------------------------------------------------------------------

local CART, REGISTRY = "challenges/examples/cart.lua", "challenges/examples/registry.lua"

plant("s01 the cart answers before its sync", CART .. " -w challenges/examples/cart_workload.lua",
  { "lua/hearsay/durable/shelf.lua", 'self.is_merging_stored and "news" or kind or "change"',
    '"news"' })

plant("s02 the registry ignores a renewal",
  REGISTRY .. " -w challenges/examples/registry_workload.lua",
  { REGISTRY, "services:add(msg.body.service,", [[
    if services:has(msg.body.service, msg.body.address) then return { type = "register_ok" } end
    services:add(msg.body.service,]] })

-- Transactions -------------------------------------------------------------------------------

plant("t01 replicates a part of a transaction", TXN,
  { "challenges/txn_6c.lua", "box:add(values:write(writes))",
    "box:add({ values:write(writes)[1] })" })

plant("t02 ignores ties between stamps", TXN,
  { "lua/hearsay/registers.lua", "lamport.compare(write[3], here[3])",
    "write[3][1] - here[3][1]" })

plant("t03 reads without the leader", "challenges/txn_list_append.lua -w txn-list-append",
  { "challenges/txn_list_append.lua", "local ok, err = group:read()", "local ok, err = true" })

-- The lock service ---------------------------------------------------------------------------

local LOCK = "challenges/examples/lock.lua"

plant("l01 the lock saves only the held tokens",
  LOCK .. " -w challenges/examples/lock_workload.lua",
  { LOCK, "save = function() return state end,",
    "save = function() return { holders = state.holders, ends = state.ends } end," },
  { LOCK, "load = function(saved) state = saved", [[load = function(saved)
    state = { holders = saved.holders, ends = saved.ends, last_token = 0 }
    for _, token in pairs(saved.holders) do
      state.last_token = math.max(state.last_token, token)
    end]] })

plant("l02 a late renewal shortens a lease", LOCK .. " -w challenges/examples/lock_workload.lua",
  { LOCK, "ends_at >= (ends[op.name] or 0)", "true" })

return bugs
