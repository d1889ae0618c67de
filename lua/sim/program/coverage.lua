--- Adds the lines that simulated nodes ran to the statistics of LuaCov, for `busted --coverage`.
--- If LuaCov is not installed, this module writes LuaCov's statistics file itself.

local bundle = require "hearsay.bundle"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

local RUNNER, STATS = "luacov.runner", "luacov.stats.out"

--- Line coverage by file. Each entry maps a line number to its hit count. `max` is the highest line
--- number in the entry, and `max_hits` is the highest count.
---@alias sim.LineCounts table<string, {[integer]: integer, max: integer, max_hits: integer}>

local coverage = {}

local is_on = false

---@param data sim.LineCounts
---@param path string
---@param line integer
---@param count integer
local function add(data, path, line, count)
  local file = data[path] or { max = 0, max_hits = 0 }
  data[path], file[line] = file, (file[line] or 0) + count
  file.max, file.max_hits = math.max(file.max, line), math.max(file.max_hits, file[line])
end

-- Moves the line counts of simulated nodes into `data`. A coverage report needs the source, so this
-- skips temporary scripts and the files embedded in Hearsay.
---@param data sim.LineCounts
---@param name_of fun(path: string): string? returns the name to record, or nil to skip the file
local function add_taken(data, name_of)
  for path, counts in pairs(worlds.take_coverage()) do
    local name = not path:find("^<hearsay>/") and name_of((path:gsub("^%./", "")))
    if name and system.exists(name) then
      for line, count in pairs(counts) do
        add(data, name, line, count)
      end
    end
  end
end

-- Merges the new line counts into LuaCov's statistics file, skipping sources outside the working
-- folder. The format has two lines per source: "LINES:PATH", and then each line's count followed by
-- a space.
local function save()
  local data, texts, here = {}, {}, (system.run("pwd -P") or ".") .. "/"
  for path, counts in (system.read(STATS) or ""):gmatch("%d+:([^\n]*)\n([^\n]*)") do
    local line = 0
    for count in counts:gmatch("%d+") do
      line = line + 1
      add(data, path, line, math.tointeger(tonumber(count)) or 0)
    end
  end
  add_taken(data, function(path)
    local name = path:sub(1, #here) == here and path:sub(#here + 1) or path
    return not name:find("^/") and name or nil
  end)
  for _, path in ipairs(sorted.keys(data)) do
    table.insert(texts, ("%d:%s\n"):format(data[path].max, path))
    for line = 1, data[path].max do
      table.insert(texts, (data[path][line] or 0) .. " ")
    end
    table.insert(texts, "\n")
  end
  local is_written, why = system.write(STATS, table.concat(texts))
  if not is_written then
    io.stderr:write("hearsay: the coverage is not saved: ", tostring(why), "\n")
  end
end

-- Starts counting lines. Like LuaCov, it saves the counts at os.exit or when the Lua state closes.
---@param runner table
local function start(runner)
  local exit = os.exit
  local function finish()
    if is_on then
      is_on = false
      save()
    end
  end
  is_on, runner.at_close = true, setmetatable({}, { __gc = finish })
  rawset(os, "exit", function(...)
    finish()
    exit(...)
  end)
  worlds.cover_caller()
end

--- If LuaCov is not installed, registers a minimal replacement for luacov.runner, the module that
--- `busted --coverage` loads.
function coverage.stand_in()
  if not package.searchpath(RUNNER, package.path) then
    package.loaded[RUNNER] = setmetatable({ configuration = { exclude = {} } }, { __call = start })
  end
end

-- Patches the real LuaCov so that it saves the nodes' line counts together with its own.
---@param runner table
local function join(runner)
  local save_stats = runner.save_stats
  function runner.save_stats()
    add_taken(runner.data, function(path)
      local name = path:find("^lua/hearsay/") and bundle.root .. "/" .. path or path
      name = runner.data[name] and name or path -- the spec may have loaded it too
      return runner.file_included(name) and name or nil
    end)
    for path in pairs(runner.data) do
      if path:find("^<hearsay>/") then
        runner.data[path] = nil
      end
    end
    save_stats()
  end
end

--- Returns whether coverage is on, in which case a new world should count executed lines. If the
--- real LuaCov is running, this also makes it save the nodes' counts.
---@return boolean
function coverage.attach()
  local runner = package.loaded[RUNNER]
  if not is_on and runner and runner.initialized then
    is_on = true
    join(runner)
  end
  return is_on
end

return coverage
