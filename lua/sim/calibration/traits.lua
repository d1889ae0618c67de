--- The traits are what a search knows about a program. sim.calibration measures them. Code that
--- generates a run reads the traits, and never looks at the kind of program. Traits are plain data,
--- so that each thread can get a copy.

local clocks = require "sim.calibration.clock"
local json = require "hearsay.json"
local scales = require "sim.calibration.scales"

--- The cost of one run: milliseconds for a script, more for other programs, seconds for servers.
---@alias sim.Cost "cheap"|"moderate"|"costly"

--- Nodes that run the same program. A program without roles is one role.
---@class sim.RoleTraits
---@field name string? the role's name; nil if the program has no roles
---@field nodes string[] the role's nodes during calibration
---@field is_spared boolean? the role gets only faults of links and messages
---@field has_traffic boolean the role talks to other nodes during a load
---@field has_connections boolean the role uses TCP connections
---@field callers string[]? the roles that connect to this role, even if only while they start
---@field timeouts number[]? the time-outs of those callers, in seconds (sim.calibration.timeouts)
---@field capacity sim.Capacity? the pool and queue limits of those callers
---@field writes_data boolean? the role has files, so a power failure may lose more than a kill
---@field synced_files string[]? a pattern for each kind of file that the role syncs during a load,
---   such as "pg_wal/*"

---@class sim.Choice
---@field name string the name of a script parameter
---@field values string[] the values that the script suggests trying
---@field changes_disk table<string, boolean> the values that turn the script's use of a disk on or
---   off

---@class sim.Traits
---@field cost sim.Cost
---@field is_virtual boolean the program runs in virtual time, so long waits are cheap
---@field has_sockets boolean clients connect over sockets, and may have a latency
---@field is_known boolean the first calibration run finished in time
---@field failing sim.Changes? the options of a calibration run that failed
---@field is_wrong boolean? the first run failed, and more time to recover would not change that
---@field is_unfinished boolean? time ran out during calibration
---@field doubt string? a message, set if most requests fail even without faults
---@field roles sim.RoleTraits[]
---@field services sim.ServiceTraits[] the services that the workload declares
---@field client_nodes integer how many nodes have clients
---@field has_peers boolean the nodes send each other messages
---@field has_leader boolean
---@field has_disk boolean
---@field state_file string? a file in which the nodes keep state, as evidence for `has_disk`
---@field may_refuse boolean some nodes refuse operations by design, like followers that do not
---   forward requests to their leader
---@field sample sim.Sample? sample reads and writes; set only for servers with a built-in workload
---@field steps integer? how many round trips between roles a write takes
---@field connections integer? the most connections from one node to another before the load
---@field clock sim.Clock
---@field scales sim.Scales
---@field load_styles string[] the values of --load-style that the workload supports
---@field unsupported string? an optional operation that the nodes do not support
---@field ignores_probes boolean? the checker cannot judge the values that nodes return when
---   --recovery tests them after the load
---@field is_maelstroms boolean? the program is a node for one of Maelstrom's workloads, not a
---   server
---@field has_own_workload boolean? the workload is a file of the user
---@field has_model boolean? the workload has a `model`
---@field has_final_reads boolean? the workload ends with final reads
---@field reads_back boolean the workload supports --read-back
---@field needs_converge boolean without --converge, nothing checks that the nodes end with the same
---   data
---@field unshared string? the name of a stored object that only --converge would compare
---@field faults string[] extra faults to try: those that the workload asks for, and those that the
---   script declares that it survives
---@field needs_outages boolean the workload asks for long faults
---@field warnings string[]? warnings that the simulation may differ from a real run, and the first
---   warning that a node logged
---@field unused_topology string? a warning if values do not travel along an explicit --topology
---@field slow_start string? a hint on how the nodes could start faster
---@field choices sim.Choice[]
---@field sometimes string[] the names in the script's calls of node.sometimes

local traits = {}

--- Returns the cost of one run on an engine.
---@param engine sim.Engine
---@return sim.Cost
function traits.cost_of(engine)
  if engine.server then
    return "costly"
  end
  return engine.is_script and "cheap" or "moderate"
end

--- Returns the traits to assume for a program that has not run yet. If it has several nodes, they
--- are assumed to talk to each other.
---@param opts sim.Description
---@return sim.Traits
function traits.blank(opts)
  local has_sockets, has_peers, roles = opts.engine.server ~= nil, opts.nodes[2] ~= nil, {}
  for i, role in ipairs(opts.roles or { { nodes = opts.nodes } }) do
    roles[i] = { name = role.name, nodes = role.nodes, is_spared = role.spared,
      has_traffic = has_peers, has_connections = has_sockets }
  end
  return { cost = traits.cost_of(opts.engine), is_virtual = opts.engine.is_virtual,
    has_sockets = has_sockets, is_known = false, roles = roles, has_peers = has_peers,
    services = json.array(), client_nodes = #opts.client_nodes,
    has_leader = false, has_disk = false, may_refuse = false, clock = clocks.usual(),
    load_styles = json.array(), reads_back = false, needs_converge = false, faults = json.array(),
    needs_outages = false, choices = json.array(), sometimes = json.array(),
    scales = scales.none() }
end

return traits
