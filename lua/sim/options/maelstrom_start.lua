--- Checks whether Maelstrom could run the Lua script of a command line, and suggests a command that
--- would work there. Maelstrom executes --bin as a single path, and infers neither the workload nor
--- the nodes from the script. The simulator is more lenient, and would otherwise hide these
--- mistakes.

local escape = require "sim.base.escape"
local format = require "sim.base.format"
local graph = require "sim.graph"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local program = require "cli.program"
local system = require "sim.base.system"

-- Maelstrom's options, besides --bin.
local OPTIONS = { "workload", "node-count", "nodes", "concurrency", "time-limit", "rate", "latency",
  "latency-dist", "topology", "nemesis", "nemesis-interval", "availability", "consistency-models",
  "key-count", "max-txn-length", "max-writes-per-key" }
local TOPOLOGIES = { "grid", "line", "total", "tree", "tree2", "tree3", "tree4" }
local DEFAULT_NODES = "n1,n2,n3,n4,n5"
local NODE_ABOVE = "${0%/*}/../node" -- how the preamble of our solutions finds ./node

---@class sim.MaelstromAdvice
---@field note string why Maelstrom could not run this test with the options that the user gave
---@field command string? a command that works in Maelstrom; present only if the user gave --bin

local maelstrom_start = {}

---@param path string a script that Maelstrom would execute
---@return string?
local function why_no_program(path)
  local preamble = program.split_preamble(system.read(path) or "")
  if preamble == "" then
    return "the script has no #! line"
  elseif preamble:find("^[^\n]*[/ ]sh%s") and preamble:find(NODE_ABOVE, 1, true)
    and not system.is_file((path:match("^.*/") or "") .. "../node") then
    return "the script's beginning works only in the folder challenges"
  elseif not system.run("test -x " .. escape.path(path)) then
    return "the script is not executable"
  end
  return nil
end

---@param opts sim.Description
---@return boolean
local function has_maelstroms_options(opts)
  for name in pairs(opts.given) do
    if name ~= "bin" and name ~= "seed" and not lists.contains(OPTIONS, name) then
      return false
    end
  end
  return not graph.is_file(opts.topology)
end

-- Returns a sentence for each value of an option that only the simulator takes.
---@param opts sim.Description
---@return string[]
local function refused_values(opts)
  local sentences = {}
  local function check(name, is_taken, why)
    if opts.given[name] and not is_taken then
      table.insert(sentences, ("Maelstrom cannot run --%s %s: %s."):format(name,
        format.clean(tostring(opts.given[name])), why))
    end
  end
  for _, name in ipairs({ "time-limit", "latency" }) do
    check(name, tostring(opts.given[name]):find("^%d+$"), "it takes only whole numbers")
  end
  check("topology", lists.contains(TOPOLOGIES, opts.topology),
    "it has only " .. format.join(TOPOLOGIES, " and "))
  check("latency-dist", opts.latency_dist ~= "exact", "it has no such distribution")
  check("latency-dist", opts.latency > 0 or opts.latency_dist == "constant"
    or opts.latency_dist == "exact", "it crashes unless --latency is above 0")
  check("consistency-models", not opts.consistency_models[2], "it reads the list as one name")
  return sentences
end

-- Why Maelstrom could not start the script. Returns nil if it could.
---@param opts sim.Description a run of a Lua script
---@return string?
local function obstacle_of(opts)
  local path, script = table.concat(opts.bin or {}, " "), opts.program.words[1]
  if not system.is_file(script) then -- it is built into the executable
    return nil
  elseif not system.is_file(path) then
    return "it takes --bin as the path of one file"
  elseif opts.program.taken == 0 then
    return why_no_program(path)
  end
  local beside_host = (path:match("^.*/") or "") .. script
  if not script:find("^/") and machine.stamp(beside_host) ~= machine.stamp(script) then
    return "it starts nodes in another working folder"
  end
  return nil
end

-- Returns a path by which ./node finds the script from any working directory.
---@param script string
---@return string
local function name_anywhere(script)
  return script:match("^<hearsay>/(.*)") or script:find("^/") and script
    or ("%s/%s"):format(system.run("pwd"), (script:gsub("^%./", "")))
end

-- Returns the --bin and the arguments with which Maelstrom can start the script through ./node.
---@param opts sim.Description a run of a Lua script
---@return string bin
---@return string[] args
local function through_host(opts)
  local host, script = assert(program.words("node")), opts.program.words[1]
  local words = { host[2] }
  local typed = lists.append(lists.append({}, opts.bin or {}), opts.args)
  -- Drop the leading words that name ./node itself. Keep all words from the first option or the
  -- script onwards.
  local has_begun, has_script = false, false
  for _, word in ipairs(typed) do
    if not has_script and word:find("%.lua$") then
      has_begun, has_script = true, true
      table.insert(words, name_anywhere(script))
    elseif has_begun or word:find("^%-%-") then
      has_begun = true
      table.insert(words, word)
    end
  end
  return host[1], words
end

---@param opts sim.Description a run of a Lua script
---@param texts table<string, string|true> the texts of Maelstrom's options, by name
---@param needs_host boolean true to start the script through ./node, because Maelstrom cannot start
---   --bin as the user gave it
---@return string
local function command_of(opts, texts, needs_host)
  local bin, args = table.concat(opts.bin or {}, " "), opts.args
  if needs_host then
    bin, args = through_host(opts)
  end
  local words = { "maelstrom", "test", "-w", texts.workload, "--bin", bin }
  for _, name in ipairs(OPTIONS) do
    if name ~= "workload" and texts[name] then
      lists.append(words, { "--" .. name, texts[name] })
    end
  end
  return escape.command(lists.append(words, args[1] and { "--", table.unpack(args) } or {}))
end

-- Maelstrom does not take the nodes from a script's graph, as the simulator does. If this run did
-- so, this returns a phrase with the --node-count or --nodes option that Maelstrom needs.
---@param line sim.CommandLine
---@return string?
local function need_for_graph(line)
  local asked, given = assert(line.asked), line.run.given
  local name = given["node-count"] and "node-count" or given.nodes and "nodes"
  if not name or asked["node-count"] or asked.nodes
    or table.concat(line.run.nodes, ",") == DEFAULT_NODES then
    return nil
  end
  local value = escape.shell(tostring(given[name]))
  return ("--%s %s for the nodes of the script's graph"):format(name, value)
end

--- Returns advice on running this test under Maelstrom, or nil if none is needed. A test with an
--- option that Maelstrom lacks gets no advice, and one with a value that Maelstrom refuses gets no
--- command. Unless the user gave --bin, the advice covers only the choice of nodes.
---@param line sim.CommandLine a command line that runs a Lua script
---@param workload string the workload that the run used
---@return sim.MaelstromAdvice?
function maelstrom_start.advice(line, workload)
  local opts, needs = line.run, { need_for_graph(line) }
  if not has_maelstroms_options(opts) then
    return nil
  elseif not line.has_bin_option then
    return needs[1] and { note = ("Maelstrom needs %s."):format(needs[1]) }
  end
  local refused = refused_values(opts)
  if refused[1] then
    return { note = table.concat(refused, " ") }
  end
  local texts = setmetatable({ workload = workload }, { __index = opts.given })
  if workload ~= "lin-kv" and not opts.given.workload then
    table.insert(needs, 1, ("-w %s, since it assumes lin-kv"):format(workload))
  elseif workload == "lin-kv" and opts.concurrency % (2 * #opts.nodes) ~= 0 then
    table.insert(needs, 1, "--concurrency 2n, or a multiple of that, for lin-kv")
    texts.concurrency = "2n"
  end
  local obstacle = obstacle_of(opts)
  local sentences = { obstacle and ("Maelstrom could not start this node: %s."):format(obstacle) }
  if needs[1] then
    table.insert(sentences, ("Maelstrom needs %s."):format(format.join(needs, ", and ")))
  end
  return sentences[1] and { note = table.concat(sentences, " "),
    command = command_of(opts, texts, obstacle ~= nil) }
end

return maelstrom_start
