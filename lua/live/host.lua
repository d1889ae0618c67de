--- Runs a program as a node, with the services beside it, until it is asked to end.
--
-- **The problem.** A host is the process that runs one node's program, and carries its messages
-- over NATS. Every machine runs the same command, and machines reboot, freeze, lose their
-- connection, or are replaced. Still, each node id must have one active host, and a node must not
-- come back with old data or without its data, unless an operator asks for that.
--
-- **Terms.**
--
--     bucket     the cluster's key-value store in NATS (live.bucket)
--     claim      the record in the bucket that names the holder of an id: a host, and its disk id
--     disk id    a random name for one copy of a node's data. The claim file beside the data has it
--     lease      the 2 s in which a host may act as the holder without further proof
--     keeps data a program keeps data if its command names a folder, or if it has written a file in
--                the folder that every program is offered (live.keepers)
--     epoch      the number of a host's connection to NATS. Each reconnect begins a new one
--     formed     a cluster is formed once all its hosts have met. The bucket records that
--
-- **States.** For a running host, `hearsay live status` shows the state of its program instead.
--
--     choosing     The host looks for an id, and writes its claim (live.choice, live.claim).
--     unconfirmed  It has no valid lease, and checks its claim in the bucket (live.lease). It comes
--                  back here whenever the lease ends. If the claim names another host, it exits.
--     waiting      It has a lease, and the cluster has not formed yet (live.peers), or it lacks the
--                  regions of other nodes (live.regions).
--     running      It runs the program (live.program), and carries its messages (live.relay).
--     held         A restore replaces its data, so it runs no program (live.backups.hold).
--     draining     It got SIGTERM or SIGHUP. It refuses clients, and ends when the node is idle
--                  (live.drain), or when Raft has handed over (live.program).
--
-- **Messages.**
--
--     probe      `live_status`, from a host that wants an id to its holder. The holder answers; or
--                is silent, if it is frozen or cut off; or is gone, if NATS has no subscriber.
--     heartbeat  `{holder, at}`, which a host sends to its own id twice a second. NATS keeps the
--                order, so when a heartbeat comes back, the host has answered all earlier probes.
--                That renews the lease. A heartbeat of another host makes it check its claim.
--     greeting   `live_here`, between hosts. It has the sender's release, region and graph, and
--                says whether the cluster has formed: by the bucket, or by the sender's data if
--                the bucket was lost. Hosts repeat it, to find peers that they cannot hear.
--
-- **Invariants.** Each has a spec in tests/live/units. 4, 5 and 9 hold only while NATS keeps the
-- bucket. 5, 6 and 10 need a place for the claim file. A host that has none warns unless it has
-- --id.
--
-- 1. If several hosts claim an id at the same time, only one succeeds, since a claim is written
--    only if the record has not changed since it was read.
-- 2. A host never takes an id from a holder that answers. It takes one from a silent holder only if
--    it has --id or the holder's disk id, or if a wildcard subscriber hides who is gone; and only
--    after a timeout that is longer than the lease.
-- 3. A host carries its program's messages only while its lease is valid. The lease ends with the
--    epoch, or 2 s after the host sent the last check or heartbeat that succeeded.
-- 4. A host that has found a newer claim of another host on its id never gets a lease again.
-- 5. Once another disk has held an id, a program that keeps data never starts on the old data,
--    unless the operator deletes the claim file and gives --id.
-- 6. A program that keeps data gets an id of a formed cluster only with that id's folder, with
--    --id, or once an operator has released the id. If NATS has lost the bucket, a host without a
--    folder takes an id provisionally, and gives it up when a greeting shows that the cluster has
--    run before.
-- 7. No program starts before the cluster has formed. After that, a host waits for no other host,
--    unless it has a region, and the bucket has none for that host.
-- 8. A drain closes the program's input within --drain seconds, and kills the program 1 s later.
-- 9. If a node has had data, a host without that data claims its id only while at least half of the
--    nodes that have had data run with theirs, or after `hearsay live start-empty` (live.history).
-- 10. The services serve from no other bucket than the one that has their data, unless that command
--    has accepted it. Neither 9 nor 10 guards the start of a host with --allow-faults.
-- @module live.host

local agents = require "live.backups.agent"
local children = require "live.child"
local clusters = require "live.cluster"
local drains = require "live.drain"
local history = require "live.history"
local holds = require "live.backups.hold"
local json = require "hearsay.json"
local keepers = require "live.keepers"
local leases = require "live.lease"
local live = require "live.core"
local machine = require "hearsay.machine"
local peers = require "live.peers"
local programs = require "live.program"
local relays = require "live.relay"
local urls = require "sim.base.urls"

local TICK = 0.05 -- seconds between two looks at all that is not a message
local SAVE = 1 -- seconds that a program gets after ^C to save its state, if it takes live_stop
local FLUSH = 1 -- seconds for the last messages to leave
local SERVICES_START = 3 -- seconds for which the program waits for the services

local Host = {}
Host.__index = Host

local host = {}

--- Makes a host, whose program does not run yet.
-- @tparam table parts
-- @tparam claim parts.claim which has the id, see live.claim
-- @tparam folder parts.folder see live.folders
-- @tparam history parts.history see live.history
-- @tparam log parts.log
-- @tparam {string,...} parts.ids of all nodes
-- @tparam {string,...} parts.command
-- @tparam table parts.opts of `./live node`
function host.new(parts)
  local claim, log, opts = parts.claim, parts.log, parts.opts
  local services = clusters.command("services", opts)
  if opts.allow_unsynced then
    table.insert(services, "--allow-unsynced")
  end
  local self = setmetatable({ claim = claim, cluster = claim.cluster, id = claim.id,
    ids = parts.ids, folder = parts.folder, log = log, opts = opts, started_at = machine.now(),
    lease = leases.new(claim, log), keeper = keepers.new(claim), history = parts.history,
    program = programs.new(parts.command, parts.folder, claim, parts.ids, log, opts.topology),
    services = children.new(services, { NATS_URL = opts.nats }),
    cuts = {}, -- node to how many cuts drop its messages
    traffic = 0, active_at = -math.huge, reconnects = 0 }, Host)
  self.relay, self.agent = relays.new(self), agents.new(self)
  self.hold = holds.new(parts.folder, claim.bucket, log, { self.program.child, self.services })
  self.peers = peers.new(claim, parts.ids, log, function(...) self.relay:send_own(...) end,
    opts.region)
  return self
end

function Host:watch_server()
  local server, trouble = self.cluster.connection:server()
  if trouble and trouble ~= self.trouble then
    self.log:say("NATS: " .. trouble)
  end
  if server ~= self.server then
    self.log:say(server and "connected to " .. urls.hide(server)
      or "the server is gone; looking for one")
  end
  local reconnects = self.cluster.connection:reconnects()
  if reconnects ~= self.reconnects then -- a server that takes us back at once leaves no other trace
    self.log:say("lost its connection to NATS, and has a new one; messages may have been lost")
  end
  self.server, self.trouble, self.reconnects = server, trouble, reconnects
  for _, line in ipairs(self.relay.drops:take(os.time())) do
    self.log:say(line)
  end
end

--- Returns what the services refuse, and why. That is a problem only if a node needs them.
-- @treturn ?string
function Host:services_problem()
  local state = self.services_state
  if not (state and (state.is_needed or self.program.uses_services)) then
    return nil
  elseif state.is_lost then
    return history.loss(self.cluster.name)
  end
  return state.write_refusal and "writes: " .. state.write_refusal
end

function Host:log_services_problem()
  local problem = self:services_problem()
  if problem and problem ~= self.logged_problem then
    self.log:say("the services refuse " .. problem)
  elseif self.logged_problem and not problem and self.services_state then
    self.log:say("the services write again")
  end
  self.logged_problem = problem
end

function Host:tend_services(now)
  local services, why = self.services, nil
  if services.process then
    for line in services.process.err, services.process do
      self.log:say(line)
    end
    for line in services.process.out, services.process do
      self.services_state = json.decode(line)
    end
    why = services.process:ended()
  elseif services:is_due(now) and self.hold:allows_start() then
    self.services_state = nil
    why = select(2, services:start())
  end
  if why then
    self.services_state = nil
    self.log:say(("the services: %s; they start again in %d s"):format(why, services:start_later()))
  end
  self:log_services_problem()
end

-- Handles the end of the program. Without --restart, that is the end of the host.
function Host:lose_program(why)
  local child = self.program.child
  self.relay.unanswered = 0
  local unwritable = self.folder:why_unwritable() -- the program only sees that it has no folder
  if unwritable then
    self.log:say(unwritable .. ". A node that keeps data needs a writable working directory")
  end
  if self.drain then
    child:kill()
  elseif self.opts.restart then
    self.log:say(("%s; it starts again in %d s"):format(why, child:start_later()))
  else
    self.failure = self.id .. " " .. why
  end
end

-- Ends a host whose provisional id may have data on another machine: see invariant 6.
function Host:give_up_id()
  self.folder:give_up()
  self.failure = ("the cluster %s has run before, as the data of %s shows, and this machine has no "
    .. "folder of it. To replace a machine and its data, give --id"):format(self.cluster.name,
    self.peers.earlier_member)
end

-- NATS drops a request that nobody has subscribed to, and a script may call the services as soon as
-- it starts. A script that does not use them must not wait for services that fail.
function Host:awaits_services(now)
  return self.services.process and not self.services_state
    and now < self.services.started_at + SERVICES_START
end

function Host:tend_program(now)
  local program, why = self.program, nil
  if self.peers.earlier_member and self.folder.is_provisional then
    self:give_up_id()
  elseif program.child.process then
    why = program:watch(now)
  elseif self.peers:are_known() and self.lease.is_valid and not self.drain
    and self.hold:allows_start() and program.child:is_due(now)
    and not self:awaits_services(now) then
    why = select(2, program:start(self.peers:earlier_count(), self.peers.regions:all()))
  end
  if why then
    self:lose_program(why)
  end
end

function Host:take_signals(now)
  local is_term, is_int, is_usr1, is_hup = live.signals()
  if is_usr1 then
    self.program:pass_on_usr1()
  end
  if is_int and self.program.takes_stop and not self.drain then
    self.drain = drains.new(now, math.min(self.opts.drain, SAVE))
  elseif is_int then
    self.is_over = true
  elseif is_term and self.drain then
    self.drain:hurry(now)
  elseif (is_term or is_hup) and not self.drain then -- a terminal that closes may send two SIGHUPs
    self.log:say(("drains, for up to %g s"):format(self.opts.drain))
    self.drain = drains.new(now, self.opts.drain)
  end
end

function Host:tend_drain(now)
  local counts = self.relay.counts
  -- Without a lease no message passes, so silence does not show that all is handed over.
  if counts.received + counts.sent ~= self.traffic or not self.lease.is_valid then
    self.traffic, self.active_at = counts.received + counts.sent, now
  end
  if self.drain then
    self.program:announce_stop()
    local has_nobody_to_tell = (#self.ids == 1 and not self.program.is_stopping
      or self.program:may_end()) and self.relay.unanswered == 0
    self.is_over = self.is_over or self.drain:advance(now, self.program.child.process,
      has_nobody_to_tell and -math.huge or self.active_at)
  end
end

-- Returns the origin for the claim file, once the node has had to do with the services. So the
-- folder of a mere try, or of a test, does not stop the services of a later cluster.
function Host:origin()
  local has_served = self.services_state and self.services_state.has_served
  local is_user = (self.program.uses_services or has_served) and not self.opts.allow_faults
  return (self.folder.origin or is_user) and self.history.origin or nil
end

-- Does all that is not a message.
function Host:tick(now)
  self:watch_server()
  self:take_signals(now)
  self.relay:watch()
  self.agent:tick(now)
  if self.lease.is_valid then
    self.hold:tick(now)
  end
  self:tend_services(now)
  if self.lease.is_valid then
    self.history:follow()
    self.keeper:tick(now, self.folder,
      self.program:state() == "ready" and not self.program:is_catching_up())
    self.peers:set_graph(self.program:graph())
    self.peers:tick(now, self.lease.epoch, self.folder)
    self.folder:lock() -- a host that wanted the same id may have had the lock when we claimed it
    local _, why = self.folder:write_claim(self.claim.disk, self.claim.bucket_id, self:origin())
    if why then
      self.log:say(why)
    end
  end
  self:tend_program(now)
  self:tend_drain(now)
end

-- Carries the messages that have come. A fault of ours costs one message, and not the node.
function Host:carry()
  local relay = self.relay
  local ok, why = pcall(relay.take_messages, relay)
  while not ok do
    relay.drops:add(self.id, "the host cannot handle it", tostring(why))
    ok, why = pcall(relay.take_messages, relay)
  end
  why = self.program.child.process and relay:take_output()
  if why then
    self:lose_program(why)
  end
end

function Host:finish()
  local connection, deadline = self.cluster.connection, machine.now() + FLUSH
  self.program.child:kill()
  self.services:kill()
  self.folder:unlock()
  if self.drain then -- closing the connection takes a while, in which clients would get no answer
    connection:unsubscribe(self.cluster:subject(self.id))
  end
  while self.lease.is_valid and connection:unsent() > 0 and machine.now() < deadline do
    connection:wait(TICK)
  end
  self:watch_server()
end

--- Runs the node until this program is asked to end, its own program ends, or it is replaced.
-- @treturn[1] boolean true it was asked to end
-- @treturn[2] nil
-- @treturn[2] string why the node ended
function Host:run()
  local connection, lease, next_tick = self.cluster.connection, self.lease, 0
  self.failure = select(2, connection:subscribe(self.cluster:private_subject(self.id)))
    or select(2, connection:subscribe(self.cluster:subject(self.id)))
  live.catch_signals()
  while not (self.is_over or self.failure) do
    local goes_on, epoch = self.relay:wait(next_tick)
    local now = machine.now()
    self.is_over = not goes_on -- a signal came before we caught them
    lease:update(now, epoch)
    self:carry()
    if lease.successor then
      self.failure = ("%s was replaced, by %s, and stops"):format(self.id, lease.successor)
    elseif not self.failure and (now >= next_tick or not self.program.has_run) then
      next_tick = now + TICK
      self:tick(now)
    end
  end
  self:finish()
  return not self.failure or nil, self.failure
end

return host
