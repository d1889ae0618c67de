--- What a search knows of a program. sim.calibration finds it out, and everything that draws a
--- run reads it here, never from the kind of the program. Traits are plain data, so that each
--- thread can get a copy.

local clocks = require "sim.calibration.clock"
local json = require "hearsay.json"
local scales = require "sim.calibration.scales"

--- What a run costs: milliseconds for a script, more for a program, seconds for real servers.
---@alias sim.Cost "cheap"|"moderate"|"costly"

--- Nodes that run the same program. A program without roles is one role.
---@class sim.RoleTraits
---@field name string? nil: the only one
---@field nodes string[] in the survey
---@field is_spared boolean? from faults of nodes
---@field has_traffic boolean it talks to other nodes during a load
---@field has_connections boolean of TCP
---@field callers string[]? the roles that connect to it, also during their start
---@field timeouts number[]? seconds after which they give up on it, see sim.calibration.timeouts
---@field capacity sim.Capacity? of its callers
---@field writes_data boolean? it has files, so a power failure may take more than a kill
---@field synced_files string[]? a pattern for each kind of file that it syncs during a load

---@class sim.Choice
---@field name string of a parameter
---@field values string[] that the script finds worth trying
---@field changes_disk table<string, boolean> the values with which it differs in having a disk

---@class sim.Traits
---@field cost sim.Cost
---@field is_virtual boolean long waits cost nothing
---@field has_sockets boolean its clients connect to it, and may have a latency
---@field is_known boolean the survey's first run has ended in time
---@field failing sim.Changes? the options of a run of the survey that failed
---@field is_wrong boolean? its first run failed, and more time to recover cannot change that
---@field is_unfinished boolean? the time ended during the survey
---@field doubt string? says that most requests fail even without faults
---@field roles sim.RoleTraits[]
---@field client_nodes integer how many nodes have clients
---@field has_peers boolean its nodes send each other messages
---@field has_leader boolean
---@field has_disk boolean
---@field state_file string? the file that shows the disk
---@field may_refuse boolean some nodes refuse operations by design, like followers that do not
--- forward
---@field sample sim.Sample? for servers with a built-in workload
---@field steps integer? the round trips between roles that a change takes
---@field connections integer? the most that one node had open to another before the load
---@field clock sim.Clock
---@field scales sim.Scales
---@field load_styles string[] those of its workload
---@field unsupported string? an optional operation that its nodes lack
---@field ignores_probes boolean? its checker cannot judge the probes of --recovery
---@field is_maelstroms boolean? it is a node in one of Maelstrom's workloads, and no server
---@field has_final_reads boolean? its workload has them
---@field reads_back boolean its workload takes --read-back
---@field needs_converge boolean only --converge would compare the data of its nodes
---@field faults string[] beyond the usual ones: those that its workload needs, or that it says it
--- survives
---@field needs_outages boolean its workload wants long faults
---@field warnings string[]? those of sim.diagnosis.fidelity, and the first that a node logged
---@field unused_topology string? the warning if its values do not follow an explicit --topology
---@field slow_start string? a hint on how its nodes could start faster
---@field choices sim.Choice[]
---@field sometimes string[] the situations that the source code names

local traits = {}

--- What a run on an engine costs.
---@param engine sim.Engine
---@return sim.Cost
function traits.cost_of(engine)
  if engine.server then
    return "costly"
  end
  return engine.is_script and "cheap" or "moderate"
end

--- The traits of a program that has not run yet. Its nodes may well talk to each other.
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
    client_nodes = #opts.client_nodes,
    has_leader = false, has_disk = false, may_refuse = false, clock = clocks.usual(),
    load_styles = json.array(), reads_back = false, needs_converge = false, faults = json.array(),
    needs_outages = false, choices = json.array(), sometimes = json.array(),
    scales = scales.none() }
end

return traits
