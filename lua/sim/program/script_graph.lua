--- Finds out which graph a Lua script chooses for itself, before any engine runs it.

local declared = require "sim.graph.declared"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local graphs = require "hearsay.internal.graph"
local lists = require "sim.base.lists"
local own = require "cli.program"
local probe = require "sim.program.probe"
local sources = require "sim.base.sources"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

-- Loads a script in a process, and returns what it has declared.
---@param words string[]
---@return sim.graph.Declared?
local function declared_in_process(words)
  local command = lists.append(lists.append(assert(own.words("node")), { "--check", "--" }), words)
  local printed = system.run("HEARSAY_FACTS=1 " .. escape.command(command) .. " </dev/null")
  local by_kind = {}
  for line in (printed or ""):gmatch("[^\n]+") do
    local fact = worlds.read_declaration(line)
    if fact then
      fact.node = "n0"
      lists.add(by_kind, fact.kind, fact)
    end
  end
  return printed and declared.read(function(kind) return by_kind[kind] or {} end)
end

--- Loads a script, and returns the graph that it declares. Returns nil if it does not load, which
--- the run itself reports.
---@param words string[] the script and its arguments
---@param how {limits: string[]?, has_disk: boolean?, is_process: boolean?} a script that runs as a
---   process may need what the sandbox lacks, such as a C module
---@return sim.graph.OfScript?
return function(words, how)
  local probed = probe(words, how.limits, how.has_disk)
  local found = probed and probed.graphs or how.is_process and declared_in_process(words)
  if not found then
    return nil
  end
  local files = lists.map(found.files, function(file)
    return { name = file.name,
      path = failure.catch(graphs.find, file.name, file.script, sources.read) }
  end)
  local paths = lists.map(files, function(file) return file.path and (graphs.split(file.path)) end)
  return { declared = found, nodes = found.nodes, file = files[1],
    paths = lists.append(lists.append(paths, found.policy_files), probed and probed.modules or {}) }
end
