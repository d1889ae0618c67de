--- Finds what --bin stands for, and chooses the engine that runs it.
-- @module sim.options.locate

local description = require "sim.options.description"
local engines = require "sim.engines"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local names = require "sim.program.names"
local own = require "cli.program"
local parameters = require "hearsay.internal.parameters"
local printer = require "sim.options.printer"
local program = require "sim.program"
local server_source = require "sim.server.source"
local system = require "sim.base.system"
local workloads = require "sim.workloads"
local worlds = require "hearsay.world"

---@class sim.Located
---@field words string[] the command of a node; the arguments of the run follow it
---@field taken integer how many of those it has already, as with --bin ./node -- SCRIPT
---@field name string for titles
---@field source string? the path that it was built from
---@field limits string[]? options of ./node and their values
---@field data_at integer? the place among the words for --data, see sim.run.data_folder
---@field script string[]? a Lua script that runs as a process, and its arguments
---@field mixed sim.Description[]? see sim.options.groups

-- Skips the options of ./node, from word `from` on. Returns the position of the script, and the
-- --max options with their values.
local function script_place(words, from)
  local limits = {}
  for at = from, #words do
    local word, before = words[at], words[at - 1]:match("^%-%-[%l-]+$") -- it may take a value
    if word:find("%.lua$") or not before and not word:find("^%-%-") then
      return at, limits
    end
    local name, value = word:match("^(%-%-max%-%l+)=(.*)$")
    if before and before:find("^%-%-max") then
      name, value = before, word
    end
    limits[#limits + 1], limits[#limits + 2] = name, value
  end
  return #words + 1
end

-- Finds the place for --data in the command of a script that runs as a process, and has none.
local function find_data_place(located)
  local words = located.words
  local starter = words[1]:find("%.lua$") and (system.read(words[1]) or ""):match("^#![^\n]*")
  if starter and starter:find("%f[%w]node%f[%W]") and not starter:find(" %-%-") then
    words = lists.append(assert(own.words("node")), words)
  end
  local has_node = false
  for at, word in ipairs(words) do
    if word:find("^%-%-data") then
      return
    elseif word:find("%.lua$") then
      if has_node then
        located.words, located.data_at = words, at
      end
      return
    end
    has_node = has_node or word:match("[^/]*$") == "node"
  end
end

-- Says what source code is built for. Without the supervisor, only WebAssembly has virtual time.
local function target_of(opts)
  if opts.wasm then
    local other = opts.native and "--native" or opts.real_time and "--real-time"
    failure.need(not other, ("--wasm and %s exclude each other"):format(other))
    return "wasm"
  end
  return (opts.real_time or opts.native or engines.supervised.find()) and "native" or "any"
end

-- Takes the workload from the name of the program, unless the user gave one.
local function with_workload(opts, notes)
  local name = description.title(opts):gsub("/src/main%.%a+", ""):match("[^/]*/?[^/]*/*$")
  local first, second = table.unpack(opts.workload and {} or names.readings(name))
  if not first then
    return opts
  end
  table.insert(notes, ("taking -w %s from the program's name%s"):format(first.workload,
    second and ("; it may also mean -w %s"):format(second.workload) or ""))
  return description.vary(opts, { workload = first.workload })
end

-- The message types of a script that runs as a process, or nil and why it does not load.
local function handled_types(script)
  local command = lists.append(lists.append(assert(own.words("node")), { "--check", "--" }), script)
  local printed, why = system.run(escape.command(command) .. " </dev/null")
  local list = printed and printed:match(".*: handles ([^\n]*)")
  return list and lists.matches(list, " ?([^,]+)"), why or "name the workload with -w"
end

-- Finds a program that is not one of our scripts. Builds it if it is source code, and then the
-- options name the engine. WebAssembly runs in virtual time; for the rest see engines.for_native.
local function with_program(opts, located, command, notes)
  local words = located.words
  local found = program.prepare(words, target_of(opts))
  local engine, changes, reasons = engines.wasm, {}, {}
  if found.is_wasm then
    engine.launcher() -- raises if there is none
    failure.need(not opts.real_time,
      "--real-time: a program in WebAssembly runs in virtual time only")
    changes.wasm = found.source and true or nil
  else
    failure.need(opts.mix or not opts.wasm,
      ("--wasm: %s is not source code in Go, Rust or C"):format(words[1]))
    engine, changes, reasons = engines.for_native(opts, command, found.source ~= nil)
    if found.source and engine.is_virtual and opts.given.seed and command.name ~= "challenge"
      and not (opts.native or opts.virtual_time) then
      table.insert(notes, "running with --native. To repeat a command that 0.3.0 or an earlier "
        .. "release printed, add --wasm")
    end
  end
  lists.append(lists.append(notes, reasons), { found.note })
  if found.why_native then
    table.insert(notes, ("%s is built natively and runs in %s time: %s"):format(words[1],
      engine.is_virtual and "virtual" or "real", found.why_native))
  end
  located.words, located.source = found.words, found.source
  if engine == engines.process then
    local arguments = lists.append({ table.unpack(located.words, 2) }, opts.args)
    if #parameters.without_data(arguments) == #arguments then -- it may also follow the script
      find_data_place(located)
    end
  elseif located.script then
    find_data_place(located)
    if located.data_at then -- the working folder is on the node's simulated disk
      table.insert(located.words, located.data_at, "--data=.")
      located.data_at = nil
    end
  end
  changes.program, changes.engine = located, engine
  opts = with_workload(description.vary(opts, changes), notes)
  if located.script and not opts.workload then
    local types = failure.need(handled_types(located.script))
    opts = description.vary(opts, { workload = failure.need(workloads.infer(types)) })
  end
  return opts
end

local SLOWING = { "latency", "network", "loss", "sync-time" } -- options that slow a start down

-- Returns a workload that a server file names, as a run finds it.
local function workload_of(file)
  local name = failure.need(file.fields.workload,
    file.path .. " has no field workload; add one, or name it with -w")
  local found, hint = kinds.one_of(workloads.names, workloads.load)(file:locate(name))
  return found or file:refuse("workload", ("workload %s: %s"):format(name, hint))
end

-- The file chooses the workload and the number of nodes, unless the user has.
local function with_server(opts, located, args)
  local server_engine = require "sim.engines.server"
  local engine, other = server_engine(located.words[1], args), nil
  for _, name in ipairs({ "mix", "real-time", "wasm" }) do
    other = other or opts.given[name] and name
  end
  failure.need(not other, ("%s is a server file, which cannot run with --%s")
    :format(located.name, other))
  local fields, changes = engine.server.fields, { program = located, engine = engine }
  changes.workload = opts.workload or workload_of(engine.server)
  for _, name in ipairs(fields.faults or {}) do
    local found, hint = kinds.one_of(faults.all, faults.load)(engine.server:locate(name))
    if not found then
      engine.server:refuse("faults", ("fault %s: %s"):format(name, hint))
    end
  end
  -- The servers of 0.5.0 started slowly. Each command that it printed has these three options.
  local may_be_old = opts.given.seed and opts.given.workload
    and (opts.given["node-count"] or opts.given.nodes)
  local is_slowed = lists.find(SLOWING, function(name) return opts.given[name] end)
  if is_slowed and not may_be_old and not fields.roles then
    changes["fast-start"] = true
  end
  if not opts.given["node-count"] and not opts.given.nodes then
    changes["node-count"] = fields.nodes[1]
  end
  return description.vary(opts, changes)
end

-- Returns the program of a repository for the workload.
local function choose_program(opts, folder, command)
  return program.choose(folder, { workload = opts.workload, challenge = command.challenge },
    function(candidate)
      return printer.command(description.vary(opts,
        { bin = { candidate.path }, workload = candidate.workload }),
        { command = command.name, any_seed = true })
    end)
end

-- Whether a path leads to the ./node of this clone.
local function is_our_node(path)
  local stamp = machine.stamp(path)
  return stamp ~= 0 and stamp == machine.stamp(engines.live.program("node"))
end

-- Returns the file that the first word of --bin stands for. "node echo.js" means Node.js, also in a
-- folder that has a ./node.
local function path_of(opts)
  local word, has_arguments = opts.bin[1], opts.bin[2] ~= nil
  local is_nodejs = word == "node" and (has_arguments or is_our_node(word))
  return is_nodejs and word or program.locate(word, has_arguments)
end

--- Returns the description with its `program` and `engine`. Its options may change too, so that the
-- command that repeats the run chooses the same. Raises a failure if there is no such program.
--
-- A Lua script may be given as --bin "./node SCRIPT ARGS", --bin ./node -- SCRIPT ARGS, or --bin
-- "SCRIPT ARGS". It runs in virtual time unless --real-time is given. There only the limits of
-- ./node (--max-memory ..) apply: a simulated node has its own disk, and a sandbox unless
-- --no-sandbox is given.
-- @tparam table opts see sim.options.description
-- @tparam table command see sim.commands; it may have the `challenge` that the program is for
-- @tparam {string,...} notes gets sentences for the user about what was chosen
return function(opts, command, notes)
  if opts.live then
    return description.vary(opts, { engine = engines.live, program = { name = opts.live.place,
      words = engines.live.words(opts.live.place, "bridge"), taken = #opts.args } })
  end
  local path = path_of(opts)
  if program.is_repository(path) then
    local folder = path
    path = choose_program(opts, folder, command)
    table.insert(notes, ("taking %s as the program in %s"):format(path, folder))
    opts = description.vary(opts, { bin = { path, table.unpack(opts.bin, 2) } })
  end
  local words = lists.append({ table.unpack(opts.bin) }, opts.args)
  local place, limits = words[2] and words[1]:find("hearsay$") and 2 or 1, nil
  local script, found_limits = script_place(words, place + 1)
  local is_node = words[place]:match("[^/]*$") == "node" -- ours, or Node.js, or any other
  local is_host = is_node and words[script] and words[script]:find("%.lua$")
  if is_host then
    place, limits = script, found_limits
  elseif is_node and (place == 2 or words[1] ~= "node" and is_our_node(words[1])) then
    failure.raise("--bin " .. table.concat(words, " ", 1, place)
      .. ": expected a Lua script after it, such as challenges/echo_1.lua")
  end
  local last = math.max(place, #opts.bin)
  local located = { name = table.concat(words, " ", place, last), taken = last - #opts.bin }
  local file = words[place]:find("%.lua$") and worlds.find_script(words[place])
  if file and server_source.is_server_file(file) then
    located.words = { file, table.unpack(words, place + 1, last) }
    return with_server(opts, located, { table.unpack(words, place + 1) })
  elseif opts.real_time or not opts.sandbox or not words[place]:find("%.lua$") then
    local is_ours = not is_host and path:find("%.lua$") and machine.stamp(path) == 0
    located.words = { is_ours and worlds.find_script(opts.bin[1]) or path,
      table.unpack(words, 2, last) }
    located.script = file and { file, table.unpack(words, place + 1) } or nil
    if file and not (opts.real_time or command.in_virtual_time) then
      command = setmetatable({ prefers_virtual_time = true }, { __index = command })
    end
    return with_program(opts, located, command, notes)
  end
  located.words = { failure.need(worlds.find_script(words[place])),
    table.unpack(words, place + 1, last) }
  located.limits = limits
  return description.vary(opts, { program = located, engine = engines.lua })
end
