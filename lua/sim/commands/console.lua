--- The command `console`: a Lua prompt that controls a simulated cluster through hearsay.testing.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local node_ids = require "sim.options.node_ids"
local option_table = require "sim.options.table"
local probe = require "sim.program.probe"
local program = require "cli.program"
local prompts = require "sim.console.prompt"
local script_graph = require "sim.program.script_graph"
local sessions = require "sim.console.session"
local terminal = require "cli.terminal"
local worlds = require "hearsay.world"

local DEFAULT_NODES, HAD_ERROR = 5, 1

-- Typing one of these words prints the help or exits, as people expect of any prompt. A Lua
-- variable with the same name takes precedence.
local WORDS = { help = "help", exit = "leave", quit = "leave" }

local GREETING = [[
%s of %s: %s. Time passes only in calls. Ctrl-D exits.
  nodes:ask(%q, { type = %q })
  nodes:run(2)   nodes:isolate(%q)   nodes:describe(%q)
  save("my_spec.lua")
%s help hearsay.testing lists all calls.
]]

-- Returns a copy of the definition of one of `test`'s options, such as --latency, with `changes`
-- applied to its fields.
---@param name string
---@param changes table?
---@return table
local function option_of_run(name, changes)
  local option = {}
  for _, fields in ipairs({ lists.find(option_table.of({ name = "test", takes_run = true }),
    function(one) return one.name == name end), changes }) do
    for key, value in pairs(fields) do
      option[key] = value
    end
  end
  return option
end

local console = {
  summary = "talk to a simulated cluster at a Lua prompt",
  usage = { "SCRIPT [NAME=VALUE..] [OPTIONS]" },
  about = {
    "Starts the nodes, and reads Lua from the terminal or a pipe. The variable nodes holds the "
      .. "cluster, with the methods of hearsay.testing. After each step it prints the messages "
      .. "between nodes, their log lines, and the step's values.",
    "nodes:describe(ID) shows what a node waits for. save(PATH) writes the steps as a busted spec, "
      .. "with their values as assertions. nodes = start() restarts the cluster, and reloads the "
      .. "script.",
  },
  examples = {
    { "five nodes", "console challenges/broadcast_3c.lua --latency 100" },
  },
  operand = { name = "SCRIPT" },
  takes_words = true,
  options = {
    option_of_run("node-count", { shown = DEFAULT_NODES .. ", or those of a graph file" }),
    option_of_run("nodes", { default = false, shown = "n0, n1, .." }),
    option_of_run("topology", { default = false, shown = "grid, if the script handles topology" }),
    option_of_run("latency"),
    option_of_run("latency-dist"),
    option_of_run("network"),
    option_of_run("sync-time"),
    option_of_run("seed"),
    option_of_run("color"),
  },
  status = "0 at the end of the input, 1 a step from a pipe raised an error, 2 interrupted, "
    .. "254 bad options, 255 the script does not load",
}

-- Returns the script and its arguments.
---@param opts sim.CommandLine
---@return string[]
local function script_words(opts)
  local script = failure.need(opts.operand,
    ("expected a script, as in %s console challenges/echo_1.lua"):format(program.sim),
    failure.BAD_OPTIONS)
  failure.need(script:find("^[^\n]+%.lua$"),
    ("%s is not a Lua script; the console runs only Lua scripts"):format(script),
    failure.BAD_OPTIONS)
  return { worlds.find_script(script) or script, table.unpack(opts.args) }
end

-- Builds the options for testing.start from the command line.
---@param opts sim.CommandLine
---@param types string[] the message types that the script handles
---@return table
local function start_options(opts, types)
  failure.need(not (opts.nodes and opts.node_count), "give either --nodes or --node-count",
    failure.BAD_OPTIONS)
  local options = {
    args = opts.args[1] and opts.args,
    nodes = opts.nodes or opts.node_count
      or node_ids.of_graphs(opts.topology or nil, script_graph(script_words(opts), {}))
      or DEFAULT_NODES,
    topology = opts.topology or lists.contains(types, "topology") and "grid" or nil,
  }
  for _, name in ipairs({ "latency", "latency-dist", "network", "sync-time", "seed" }) do
    local key = option_table.key({ name = name })
    options[key] = opts.given[name] and opts[key]
  end
  return options
end

---@param session sim.console.Session
---@param types string[]
local function greet(session, types)
  local ids = session.nodes.ids
  local kind = lists.contains(types, "read") and "read" or types[1] or "echo"
  io.stdout:write(GREETING:format(format.count(#ids, "node"), session.script:match("[^/]*$"),
    ids[2] and ids[1] .. " to " .. ids[#ids] or ids[1], ids[1], kind, ids[#ids], ids[1],
    program.sim))
end

---@param step sim.console.Step?
---@param globals table
---@return "help"|"leave"|nil
local function word_of(step, globals)
  local name = step and step.text:gsub("%(%)$", "")
  return name and globals[name] == nil and WORDS[name] or nil
end

---@param opts sim.CommandLine
---@return integer status
function console.main(opts)
  local types = (probe(script_words(opts)) or {}).types or {} -- the session reports a load error
  local ok, session = pcall(sessions.new, opts.operand, start_options(opts, types),
    terminal.style(opts))
  if not ok then
    failure.raise((sessions.text_of_error(session):gsub("^testing%.start: ", "")))
  end
  local prompt, status = prompts.open(), 0
  if prompt.is_terminal then
    greet(session, types)
  end
  session:show_effects()
  repeat
    local step, why = prompt:read(session.globals)
    local word = word_of(step, session.globals)
    if why then
      io.stderr:write("error: ", sessions.text_of_error(why), "\n")
    end
    if word == "help" then
      greet(session, types)
    elseif why or step and not word and not session:run(step) then
      status = prompt.is_terminal and 0 or HAD_ERROR
    end
    if step and step.interrupted_after or interrupts.is_pending() then
      if not (prompt.is_terminal and machine.forget_interrupt()) then
        return failure.INTERRUPTED
      end
      prompt:drop_pasted()
    end
  until word == "leave" or not step and not why
  return status
end

return console
