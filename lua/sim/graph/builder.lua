--- A node script that only evaluates a user's graph file, as a real node would; sim.graph.rehearsal
--- runs it. Its arguments are the graph file, the user's script, and that script's arguments.

local cluster = require "hearsay.internal.cluster"
local digest = require "hearsay.digest"
local failure = require "hearsay.internal.failure"
local files = require "hearsay.internal.script_files"
local graphs = require "hearsay.internal.graph"
local node = require "hearsay"

local path = table.remove(arg, 1)
rawset(arg, 0, table.remove(arg, 1))

local folder = arg[0]:match("^.*/") or "./"
local beside = ("%s?.lua;%s?/init.lua"):format(folder, folder)
package.path = beside .. ";" .. package.path
-- Discard the graph file's output, which was already printed when the simulator ran the file.
rawset(io, "stdout", io.output("/dev/null"))

local relative_path -- the first file that the graph file finds only through the working folder

---@param library table
---@param name string the name of a function in `library` whose first argument is a path
local function watch_paths(library, name)
  local original = library[name]
  library[name] = function(file, ...)
    if type(file) == "string" and file ~= graphs.split(path) and not file:find("^/") then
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

-- `draws_random` is set when the graph file uses this node's random numbers
local own_random, draws_random = math.random, false

---@param ... integer
---@return number
local function watched_random(...)
  draws_random = true
  return own_random(...)
end

rawset(math, "random", watched_random)
rawset(node, "random", watched_random)

local padding = {}

-- Makes this node differ from the others in the ways that real nodes would. `os` reads the node's
-- own clocks, and `place` dummy tables shift the addresses of later tables.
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

-- Builds the graph. The reply omits it if its hash equals the hash that the simulator already has.
node.on("build", function(msg)
  -- init has read the script, which must not be attributed to the graph file
  relative_path, draws_random = nil, false
  imitate_real_node(assert(cluster.place_of(node.id)))
  local reply, why = failure.catch(function()
    local built, warning = graphs.for_script(path, node.ids,
      { read = files.read, run = dofile, regions = msg.body.regions })
    local hash = digest.value(built.neighbours)
    return { type = "build_ok", hash = hash, warning = warning, relative_path = relative_path,
      draws_random = draws_random, neighbours = hash ~= msg.body.known and built.neighbours or nil }
  end)
  return reply or { type = "build_failed", text = require("cli.layout").clean(why) }
end)
