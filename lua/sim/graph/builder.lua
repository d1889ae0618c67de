--- A node that only runs a script's graph file, as a real node would: see sim.graph.rehearsal.
--- Its arguments are that file, the script, and the script's own arguments.

local digest = require "hearsay.digest"
local dispatch = require "hearsay.dispatch"
local failure = require "hearsay.internal.failure"
local files = require "hearsay.internal.script_files"
local graphs = require "hearsay.internal.graph"
local node = require "hearsay"

local path = table.remove(arg, 1)
rawset(arg, 0, table.remove(arg, 1))

local folder = arg[0]:match("^.*/") or "./"
local beside = ("%s?.lua;%s?/init.lua"):format(folder, folder)
package.path = beside .. ";" .. package.path
rawset(io, "stdout", io.output("/dev/null")) -- the simulator's own build has printed already

local relative_path -- the first file that the graph file finds only through the working folder

---@param library table
---@param name string of a function whose first argument is a path
local function watch_paths(library, name)
  local original = library[name]
  library[name] = function(file, ...)
    if type(file) == "string" and file ~= path and not file:find("^/") then
      relative_path = relative_path or file
    end
    return original(file, ...)
  end
end

watch_paths(io, "open")
watch_paths(io, "lines")
watch_paths(io, "input")
watch_paths(_G, "dofile")
watch_paths(_G, "loadfile")
table.insert(package.searchers, 1, function(name)
  if not package.searchpath(name, beside) then
    relative_path = relative_path or package.searchpath(name, "./?.lua;./?/init.lua")
  end
end)

local own_random, draws_random = math.random, false -- whether the file takes this node's numbers

---@param ... integer
---@return number
local function watched_random(...)
  draws_random = true
  return own_random(...)
end

rawset(math, "random", watched_random)
rawset(node, "random", watched_random)

local padding = {}

-- Gives `os` this node's clocks, and moves its tables to other addresses than those of the others.
---@param place integer
local function imitate_real_node(place)
  local time, date = os.time, os.date
  local now = math.floor(node.wall_time())
  rawset(os, "time", function(fields) return fields and time(fields) or now end)
  rawset(os, "date", function(form, at) return date(form, at or now) end)
  rawset(os, "clock", node.now)
  for _ = 1, place do
    table.insert(padding, {})
  end
end

-- The reply leaves out a graph whose hash the simulator knows.
node.on("build", function(msg)
  relative_path, draws_random = nil, false -- init has read the script
  imitate_real_node(assert(dispatch.place_of(node.id)))
  local reply, why = failure.catch(function()
    local built, warning = graphs.for_script(path, node.ids,
      { read = files.read, run = dofile, regions = msg.body.regions })
    local hash = digest.value(built.neighbours)
    return { type = "build_ok", hash = hash, warning = warning, relative_path = relative_path,
      draws_random = draws_random, neighbours = hash ~= msg.body.known and built.neighbours or nil }
  end)
  return reply or { type = "build_failed", text = require("cli.layout").clean(why) }
end)
