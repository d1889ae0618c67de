--- Warns about options that the user typed and that have no effect, such as --topology for the echo
--- workload. They are not errors, because the run is the same without them.
---
--- This file has the rules that apply to every command. A command adds its own rules in its
--- function `why_unused`.

local description = require "sim.options.description"
local extension = require "sim.base.extension"
local format = require "sim.base.format"
local graph = require "sim.graph"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local sources = require "sim.nemesis.sources"
local workload_of = require "sim.options.workload_of"

--- Returns why an option has no effect on a run, or nil if it may have one.
---@alias sim.UnusedRule fun(run: sim.Description, command: sim.Command): string?

local unused = {}

local TXN = { "txn-rw-register", "txn-list-append" }
local WITH_KEYS = { "kafka", table.unpack(TXN) }

-- For each of these options, the built-in workloads that read it. A custom workload may read any
-- option.
local READERS = { topology = { "broadcast" }, ["key-count"] = WITH_KEYS,
  ["max-writes-per-key"] = WITH_KEYS, ["max-txn-length"] = TXN, ["consistency-models"] = TXN }

--- Returns why a workload ignores an option such as --key-count, or nil if the workload may read
--- it. The option must be a key of READERS.
---@param name string the name of the option
---@param workload string?
---@return string?
function unused.in_workload(name, workload)
  if workload and not extension.is_file(workload) and not lists.contains(READERS[name], workload)
  then
    return ("the workload is %s, not %s"):format(workload, format.join(READERS[name], " or "))
  end
  return nil
end

--- Returns a run without the options that its workload does not read.
---@param run sim.Description
---@param workload string
---@param kept table<string, true> the names of the options to keep in any case
---@return sim.Description
function unused.without_unread(run, workload, kept)
  local changes = {}
  for name in pairs(READERS) do
    if not kept[name] and unused.in_workload(name, workload) then
      changes[name] = false
    end
  end
  return description.vary(run, changes)
end

---@type sim.UnusedRule
local function node_ids(run)
  if run.live then
    return "the cluster of --live has its own nodes"
  elseif run.given["node-count"] then
    return "--node-count takes precedence"
  end
end

---@type sim.UnusedRule
local function build_target(run)
  if run.engine.is_script and not run.mix then
    return "a Lua script is not compiled"
  end
end

-- Makes the rule for an option that adjusts faults, such as --nemesis-interval. The rule returns
-- `why` unless `is_used(run)` is true. It never warns in a command that adds faults of its own, as
-- `explore` does.
---@param is_used fun(run: sim.Description): any
---@param why string
---@return sim.UnusedRule
local function for_faults(is_used, why)
  return function(run, command)
    return not (command.adds_faults or is_used(run)) and why or nil
  end
end

---@type sim.UnusedRule
local function random_load(run)
  return run.load and "--load lists all operations" or nil
end

---@type table<string, sim.UnusedRule>
local RULES = {
  nodes = node_ids, node = node_ids, ["nodes-file"] = node_ids,
  ["node-count"] = function(run, command) return run.live and node_ids(run, command) end,
  native = build_target, wasm = build_target,
  contention = random_load,
  strict = function(run) return run.no_strict and "--no-strict takes precedence" or nil end,
  ["fast-start"] = function(run)
    return not run.engine.server and "it applies only to real servers" or nil
  end,
  ["nemesis-interval"] = for_faults(function(run) return run.nemesis[1] end,
    "the run has no --nemesis"),
  ["churn-rate"] = for_faults(function(run)
    return lists.find(sources.names(run), function(name)
      return name == "churn" or extension.is_file(name)
    end)
  end, "the run has no churn; add --nemesis churn"),
  ["fault-windows"] = for_faults(sources.is_given, "the run has no faults"),
  ["fault-scale"] = for_faults(function(run) return sources.is_given(run) or run.read_back end,
    "the run has no faults"),
  ["outlast-timers"] = for_faults(function(run) return run.recovery end,
    "the run has no --recovery"),
}

---@param opts sim.CommandLine
---@param command sim.Command
---@param name string
---@return string?
local function why_unused(opts, command, name)
  local why, run = command.why_unused and command.why_unused(opts, name), opts.run
  if why or not run or opts.merge then
    return why
  elseif name == "topology" and graph.is_file(run.topology) then
    return nil -- a file may also name the nodes and their latencies
  elseif READERS[name] then
    return unused.in_workload(name, workload_of(run))
  end
  return RULES[name] and RULES[name](run, command)
end

--- Returns one warning about several options that have no effect for the same reason.
---@param flags string[] the options, such as --seed
---@param why string
---@return string
function unused.warning(flags, why)
  return format.clean(("warning: %s %s no effect: %s"):format(format.join(flags, " and "),
    flags[2] and "have" or "has", why))
end

--- The warnings about a command line, once its program has been found.
---@param opts sim.CommandLine
---@param command sim.Command
---@return string[]
function unused.of(opts, command)
  local flags_of = {}
  for _, name in ipairs(opts.typed) do
    local why = why_unused(opts, command, name)
    if why then
      lists.add(flags_of, why, "--" .. name)
    end
  end
  return lists.map(sorted.keys(flags_of), function(why)
    return unused.warning(flags_of[why], why)
  end)
end

return unused
