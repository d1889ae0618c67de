--- Decides whether the latencies in a script's own graph file apply to a run. A challenge sets them
--- aside, since its limits are for Maelstrom's network.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local groups = require "sim.options.groups"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local plan = require "sim.network.plan"
local scripts = require "sim.options.scripts"

local OFFICIAL = { "workload", "node-count", "latency", "rate", "time-limit" }

local file_latencies = {}

--- Returns the graph file of a run's scripts that has latencies. Raises a failure if the groups of
--- --mix have several.
---@param opts sim.Description a description whose program has been located
---@return sim.graph.NamedFile?
function file_latencies.file(opts)
  local files = lists.map(groups.all(opts), function(one)
    local file = (scripts.graph(one) or {}).file
    return file and plan.has_latencies(file, opts.nodes) and file or nil
  end)
  local other = lists.find(files, function(file)
    return machine.stamp(file.path) ~= machine.stamp(files[1].path)
  end)
  if other then
    failure.raise(("--mix: %s and %s both have latencies, but a run has one network. Keep the "
      .. "latencies in only one of them"):format(files[1].name, other.name), failure.BAD_OPTIONS)
  end
  return files[1]
end

-- Whether the user has typed the official command of a challenge. An option that was inferred, such
-- as the workload of a process or the nodes of a graph, does not count.
---@param asked sim.Description
---@param typed string[]? by default, all options that it has
---@return boolean
local function is_official(asked, typed)
  return lists.find(challenges.all, function(task)
    local official = challenges.describe(task).given
    return not lists.find(OFFICIAL, function(name)
      local text = (not typed or lists.contains(typed, name)) and asked.given[name]
      return official[name]
        and (tonumber(official[name]) or official[name]) ~= (tonumber(text) or text)
    end)
  end) ~= nil
end

--- Adds --no-file-latencies to the run of a challenge whose script has such a file. The command
--- that repeats the run then has the same network, whatever its other options are.
---@param located sim.Description
---@param asked sim.Description the run before its program was located
---@param command sim.Command
---@return sim.Description
function file_latencies.for_challenge(located, asked, command)
  if file_latencies.file(located)
    and (command.challenge or command.name == "challenge" or is_official(asked, command.typed)) then
    return description.vary(located, { ["no-file-latencies"] = true })
  end
  return located
end

return file_latencies
