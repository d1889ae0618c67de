--- Finds what --bin stands for: a script, a server file or another program.
-- @module sim.options.locate

local description = require "sim.options.description"
local engines = require "sim.engines"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local program = require "sim.program"
local server_source = require "sim.server.source"
local with_program = require "sim.options.with_program"
local with_server = require "sim.options.with_server"
local worlds = require "hearsay.world"

---@class sim.Located
---@field words string[] the command of a node; the arguments of the run follow it
---@field taken integer how many of those it has already, as with --bin ./node -- SCRIPT
---@field name string for titles
---@field source string? the path that it was built from
---@field caveat string? stands beside the mark, see sim.program.find.age
---@field limits string[]? options of ./node and their values
---@field flags_at integer? the place among the words for further options of our ./node, if we give
---   a script its folder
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
    local source = file or require("sim.program.launch").is_our_script(path) and path
    located.script = source and { source, table.unpack(words, place + 1) } or nil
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
