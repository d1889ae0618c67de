--- The plan of a search: the options that are fixed, and the faults that the search may use. A plan
--- is plain data, so that each thread can get a copy.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local engines = require "sim.engines"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local from = require "sim.options.from"
local graph = require "sim.graph"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local options = require "sim.options"
local sources = require "sim.nemesis.sources"

--- Which strategies may use a fault. Any strategy may use a "mixed" fault. "adversary", "disks" and
--- "checklist" reserve the fault for that strategy. An "added" fault is added to a share of the
--- seeds, on top of their other faults. A "given" fault is in every seed, because the user's
--- options put it there.
---@alias sim.FaultUse "mixed"|"adversary"|"disks"|"checklist"|"added"|"given"

---@class sim.PlannedFault
---@field name string
---@field use sim.FaultUse
---@field is_asked boolean? whether --also or the server file names the fault
---@field needs "disk"|"workload"|nil the fault is used only if the nodes have a disk, or only if
---   the workload asks for it
---@field why_off string? why the fault is never used, and how to change that

---@class sim.Plan
---@field fixed table<string, true> the options that the search must not vary
---@field first_seed integer
---@field time_limit number? the user's --time-limit, if given
---@field faults sim.PlannedFault[] all faults that are relevant to the program, sorted by their
---   `rank`
---@field offers_disk boolean whether scripts get --disk, as on real machines. The nodes of a
---  challenge have none, as under Maelstrom
---@field is_challenge boolean whether --challenge was given, which limits the search to Maelstrom's
---   network
---@field adds_latency boolean? whether some seeds add latency to a challenge that has none
---@field unavailable string? a fault of --also that can keep any node from answering; the seeds
---   then do not demand the challenge's --availability
---@field why_no_others string? set if a challenge or --nemesis chooses the faults; it explains why
---   other faults are not tried
---@field node_counts integer[] the cluster sizes that the network and the topology allow, in order;
---   empty if the user has fixed the nodes
---@field large_count integer? the number of nodes in the "large cluster" variation, if the search
---   may run it
---@field rolls_back boolean whether some runs of a search with --from roll their deployment back
---@field max_rate number? the rate of the challenge
---@field traits sim.Traits

local plan = { USUAL_NODES = 3 }

-- With --challenge, the search never varies these options, even if the challenge does not set them.
local CONDITIONS = { "latency", "latency-dist", "topology", "concurrency" }

-- A node can go on answering during the faults that strike only one of these.
local SPARES_NODES = { links = true, messages = true, clocks = true }

-- Clusters stay small, since all-to-all traffic grows with the square of their size.
local MAX_NODES, LARGE_NODES = 7, 12

---@type table<string, sim.FaultUse>
local USES = { ["always"] = "mixed", ["with a disk"] = "mixed", ["by the adversary"] = "adversary",
  ["for programs with a disk"] = "disks" }

local NO_DISK = "the nodes saved nothing on a disk; to kill them anyway, add --also kill"
local ONLY_ASKED = "off by default; add them with --also"

-- Whether the options are valid with `count` nodes. A network or a graph may name particular nodes,
-- or need a certain number.
---@param opts sim.Description
---@param count integer
---@return any
local function allows_nodes(opts, count)
  return failure.catch(function()
    return options.check(description.vary(opts, { ["node-count"] = count })):neighbours()
  end)
end

---@param opts sim.Description
---@return integer[]
local function possible_node_counts(opts)
  local counts = json.array()
  for count = 1, MAX_NODES do
    if allows_nodes(opts, count) then
      table.insert(counts, count)
    end
  end
  return counts
end

--- Returns the smallest allowed cluster size of at least `wish`, or else the largest allowed size.
--- Returns nil if the user has fixed the nodes.
---@param self sim.Plan
---@param wish integer
---@return integer?
function plan.node_count(self, wish)
  if wish == self.large_count then
    return wish
  end
  local counts = self.node_counts
  return lists.find(counts, function(count) return count >= wish end) or counts[#counts]
end

--- Returns the options for calibration, which uses USUAL_NODES nodes if it may. The checklist's
--- runs have the same number, so their faults can name the nodes that calibration saw.
---@param self sim.Plan
---@param opts sim.Description
---@return sim.Description
function plan.for_calibration(self, opts)
  return description.vary(opts, { ["node-count"] = plan.node_count(self, plan.USUAL_NODES),
    disk = self.offers_disk or nil })
end

-- Whether a list names a fault. The path of a custom fault matches with or without a leading "./".
---@param names string[]
---@param name string
---@return boolean
local function has_fault(names, name)
  return lists.filter(names, function(other)
    return other:gsub("^%./", "") == name:gsub("^%./", "")
  end)[1] ~= nil
end

-- Returns the faults that a server file lists. The search treats them as if --also named them.
---@param opts sim.Description
---@return string[]
local function faults_of_server(opts)
  local file = opts.engine.server
  return file and lists.map(file.fields.faults or {}, function(name) return file:locate(name) end)
    or {}
end

-- Whether a fault can affect this kind of program. A script has no threads and no sockets, and for
-- a script a kill already acts as a power failure.
---@param fault sim.Fault
---@param opts sim.Description
---@return boolean
local function is_relevant(fault, opts)
  local only_for = fault.explore.engines or fault.strikes == "threads" and fault.engines
  return not (only_for and opts.engine.is_script or fault.needs_servers and not opts.engine.server)
    and not (fault.explore.skips_servers and opts.engine.server)
    and not (fault.why_not and not opts.network) -- the fault "region" needs --network
end

---@class sim.Wishes
---@field also string[]
---@field without string[]
---@field only string[]? the faults of a challenge, or of --nemesis
---@field why_no_others string?

-- Decides how the search uses one fault. Returns nil if the fault is irrelevant to the program, so
-- that the screen does not mention it.
---@param name string
---@param opts sim.Description
---@param wishes sim.Wishes
---@return sim.PlannedFault?
local function plan_fault(name, opts, wishes)
  local fault, is_asked = faults.get(name), has_fault(wishes.also, name)
  local how = fault.explore
  local is_added = how.own_share or how.declared_share
  local planned = { name = name, use = is_added and "added" or "mixed" }
  if not (is_asked or is_relevant(fault, opts) or has_fault(wishes.only or {}, name)) then
    return nil
  elseif has_fault(wishes.without, name)
    or not is_asked and faults.implies_any(name, wishes.without) then
    planned.why_off = "excluded by --without"
  elseif is_asked then
    planned.is_asked = true
    if how.needs_grace and has_fault(wishes.without, "kill") then
      planned.use = "checklist" -- other strategies choose short faults, which would end in a kill
    end
  elseif wishes.only and has_fault(wishes.only, name) then
    planned.use = opts.given.nemesis and not fault.ambush and "given" or planned.use
  elseif wishes.only and not (how.own_share and not opts.given.nemesis) then
    planned.why_off = wishes.why_no_others
  elseif not engines.can(opts.engine, name)
    or how.engines and not lists.contains(how.engines, opts.engine.name) then
    planned.why_off = opts.engine.is_virtual and "not supported for this kind of program"
      or "possible only in virtual time"
  elseif how.drawn then
    planned.use = USES[how.drawn]
    planned.needs = (fault.erases_memory or fault.strikes == "disks") and "disk" or nil
  elseif not how.own_share then
    planned.needs = "workload"
  end
  return planned
end

---@param opts sim.Description
---@param wishes sim.Wishes
---@return sim.PlannedFault[]
local function plan_faults(opts, wishes)
  local names = faults.ranked(function() return true end)
  for _, name in ipairs(lists.append(lists.append({}, wishes.also), wishes.only or {})) do
    if not has_fault(names, name) then
      table.insert(names, name)
    end
  end
  return lists.map(names, function(name) return plan_fault(name, opts, wishes) end)
end

--- Makes the plan of a search. The caller must add `traits`, from sim.calibration. Raises a failure
--- if the user asks for a fault that this program cannot have.
---@param opts sim.Description the user's options
---@param wanted {also: string[], without: string[], asked: table?, typed: table?, challenge: any}
---   `also` and `without` are the faults of those options. `asked` has the options of the command
---   line, if `opts.given` also contains defaults, and `typed` names those that no challenge has
---   filled in. `challenge` is the challenge's name
---@param challenge? sim.Description the challenge's run, whose conditions the search must keep
---@return sim.Plan
function plan.new(opts, wanted, challenge)
  local self = { fixed = {}, is_challenge = challenge ~= nil, first_seed = opts.seed,
    max_rate = challenge and challenge.rate,
    time_limit = opts.given["time-limit"] and opts.time_limit or nil }
  self.rolls_back = opts.from ~= nil and not from.has_steps(opts)
    and not lists.contains(wanted.without, "rollback")
  for name in pairs(opts.given) do
    self.fixed[name] = true
  end
  for _, name in ipairs(challenge and CONDITIONS or {}) do
    self.fixed[name] = true
  end
  self.offers_disk = not challenge and (opts.engine.is_script or opts.program.flags_at ~= nil)
  self.adds_latency = challenge and challenge.latency == 0
    and not (opts.given.latency or opts.network or opts.engine.server or opts.live)
  local typed = not graph.is_edge_list(opts.topology) and wanted.asked -- a file fixes the nodes
  self.fixed["node-count"] = (typed or opts.given)["node-count"] and true
  local has_own_nodes = self.fixed["node-count"] or opts.given.nodes or opts.given.faults
    or opts.load or opts.live
  self.node_counts = has_own_nodes and json.array() or possible_node_counts(opts)
  if opts.engine.is_script and not (has_own_nodes or challenge or opts.given.mix)
    and allows_nodes(opts, LARGE_NODES) then
    self.large_count = LARGE_NODES
  end
  local wishes = { also = lists.append(faults_of_server(opts), wanted.also),
    without = wanted.without }
  if opts.given.nemesis then
    wishes.only, wishes.why_no_others = opts.nemesis, "not listed in --nemesis"
  elseif challenge then
    local task = not opts.engine.server and challenges.tasks[wanted.challenge] or {}
    wishes.only = lists.append({ task.also and task.also.fault }, challenge.nemesis)
    wishes.why_no_others = "not part of the challenge; to add one, use for example --also pause"
  end
  self.faults, self.why_no_others = plan_faults(opts, wishes), wishes.why_no_others
  local asked = lists.map(self.faults, function(fault)
    return fault.is_asked and fault.name or nil
  end)
  if challenge and challenge.availability
    and not lists.contains(wanted.typed or {}, "availability") then
    self.unavailable = lists.find(asked, function(name)
      return not SPARES_NODES[faults.get(name).strikes]
    end)
  end
  if asked[1] then
    options.check(description.vary(opts, { nemesis = asked }))
  end
  return self
end

-- Says why the search leaves a fault out; nil if it uses the fault. With --also kill, nodes without
-- a disk also get the other node faults that erase their memory, since they must survive those too.
---@param self sim.Plan
---@param fault sim.PlannedFault
---@param has_disk boolean
---@return string?
local function why_left_out(self, fault, has_disk)
  local traits, strikes = self.traits, faults.get(fault.name).strikes
  local may_kill = fault.needs == "disk" and lists.find(self.faults, function(other)
    return other.name == "kill" and other.is_asked
  end)
  if fault.why_off or fault.is_asked or lists.contains(traits.faults, fault.name) then
    return fault.why_off
  elseif fault.needs == "workload" then
    return ONLY_ASKED
  elseif fault.needs == "disk" and not has_disk and not (may_kill and strikes == "nodes") then
    return may_kill and "the nodes saved nothing on a disk" or NO_DISK
  elseif traits.has_sockets and not traits.has_peers
    and (strikes == "links" or strikes == "messages") then
    return "the nodes exchanged no messages"
  end
  return nil
end

--- Returns a note for the user if the search kills nodes only because they use a file.
---@param self sim.Plan
---@return string?
function plan.why_kills(self)
  local kill = lists.find(self.faults, function(fault) return fault.name == "kill" end)
  local file = self.traits.state_file
  if file and kill and why_left_out(self, kill, false) and not why_left_out(self, kill, true) then
    return ("the search kills nodes, since they keep state in %s; --without kill turns that off")
      :format(file)
  end
  return nil
end

--- Returns the faults that the search may use.
---@param self sim.Plan
---@param has_disk boolean? whether the nodes have a disk; by default, as calibration found
---@return sim.PlannedFault[]
function plan.faults(self, has_disk)
  if has_disk == nil then
    has_disk = self.traits.has_disk
  end
  return lists.filter(self.faults, function(fault)
    return not why_left_out(self, fault, has_disk)
  end)
end

--- Returns the names of the faults in `list` that have one of the given uses.
---@param list sim.PlannedFault[]
---@param ... sim.FaultUse
---@return string[]
function plan.names(list, ...)
  local uses = { ... }
  return lists.map(list, function(fault)
    return lists.contains(uses, fault.use) and fault.name or nil
  end)
end

--- Returns the faults that the shrinker may use: those of the failing run, and those that any
--- strategy may use.
---@param self sim.Plan
---@param failing sim.Description the failing run that will be shrunk
---@return string[]
function plan.allowed(self, failing)
  return lists.append(nemesis.names(failing), plan.names(plan.faults(self), "mixed"))
end

--- Returns the faults that the user has named. A search is incomplete until each has had an effect.
---@param self sim.Plan
---@param opts sim.Description
---@return string[]
function plan.requested(self, opts)
  return lists.append(sources.names(opts), lists.map(self.faults, function(fault)
    return fault.is_asked and fault.name or nil
  end))
end

--- Returns the names of the rules that change how one run of the search is judged. For example,
--- "latency" applies if the search added latency to a challenge. See sim.verdict.policy.
---@param self sim.Plan
---@param opts sim.Description the options of that run
---@return sim.Amendment[]
function plan.amendments(self, opts)
  local amendments = {}
  if not self.fixed.converge then
    table.insert(amendments, "compared")
  end
  if self.adds_latency and opts.latency > 0 then
    table.insert(amendments, "latency")
  end
  return amendments
end

--- Returns the faults that the search never uses, each with its reason.
---@param self sim.Plan
---@return sim.Omission[]
function plan.left_out(self)
  if self.why_no_others then
    return { { name = plan.faults(self)[1] and "other faults" or "faults",
      why = self.why_no_others } }
  end
  return lists.map(self.faults, function(fault)
    local why = why_left_out(self, fault, self.traits.has_disk)
    return why and { name = fault.name, why = why }
  end)
end

return plan
