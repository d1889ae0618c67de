--- Lists what `test` would say about the scripts of a spec's cluster: their errors, the messages
--- that they refused or could not deliver, and likely typos. hearsay.testing shows these hints when
--- a spec fails.

local crashes = require "sim.program.crashes"
local dead_tasks = require "sim.diagnosis.dead_tasks"
local engines = require "sim.engines"
local errors = require "hearsay.errors"
local facts = require "sim.diagnosis.facts"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local misreads = require "sim.diagnosis.misreads"
local program = require "cli.program"
local refusals = require "sim.diagnosis.refusals"
local script_errors = require "sim.diagnosis.script_errors"
local sorted = require "hearsay.sorted"

local spec_hints = {}

--- Says which node the world has stopped reading, and why. In a spec, that happens only after a
--- message to a name that does not exist.
---@param cluster table see sim.run.cluster
---@return string?
function spec_hints.ignored_node(cluster)
  for _, id in ipairs(cluster.nodes) do
    local text, _, is_ignored = cluster.world:warning(id)
    if is_ignored then
      return format.clean(("%s: %s. If that name is a service, declare it in the option services "
        .. "(%s help outside)"):format(id, text, program.sim))
    end
  end
  return nil
end

---@param warning sim.Warning
---@return string
local function describe(warning)
  local head = warning.kind == "script errors" and "script error on " .. warning.node
    or warning.node
  return table.concat({ head .. ": " .. warning.text, table.unpack(warning.excerpt or {}) }, "\n  ")
end

-- A service that returns a string as its error sends `crash`. That error is not definite, so the
-- node may repeat its call until the spec sees only a time-out.
---@param name string
---@param service sim.Service
---@return string?
local function describe_crashes(name, service)
  local code = errors.new("crash").code
  local crashed = lists.filter(service.received, function(request)
    return request.reply ~= nil and request.reply.type == "error" and request.reply.code == code
  end)
  return crashed[1] and format.clean(('the service %s answered %s with the error crash: %s. That '
    .. "error is not definite, and any error that is a string becomes it. To refuse a request, "
    .. 'return nil, errors.new("abort", "why")'):format(name, format.count(#crashed, "request"),
    crashed[1].reply.text))
end

--- Returns the hints for a cluster whose world is still open. A hint may have further lines, which
--- quote the script.
---@param cluster table see sim.run.cluster
---@param start_us integer when the spec started the cluster
---@return string[]
function spec_hints.find(cluster, start_us)
  local world = cluster.world
  ---@type table the collectors of `test` need only these fields of a run
  local run = { world = world, start_us = start_us, warnings = {}, incidents = {},
    opts = { engine = engines.lua, program = { words = cluster.opts.command } } }
  for _, id in ipairs(cluster.nodes) do
    local count, first = crashes.find(world:log(id))
    if first and world:activity(id).uncaught > 0 then
      script_errors.add(run, id, first, count)
    end
  end
  refusals.collect(run)
  misreads.collect(run)
  local hints, broken = lists.map(run.warnings, describe), world:broken()
  if broken.first then
    table.insert(hints, broken.first.node .. " " .. facts.describe_broken(broken, start_us))
  end
  for _, name in ipairs(sorted.keys(cluster.services or {})) do
    lists.append(hints, { describe_crashes(name, cluster.services[name]) })
  end
  return lists.append(hints, lists.map(dead_tasks.read(run) or {}, dead_tasks.describe))
end

return spec_hints
