--- The simulator on a cluster of real machines, which `./live node` runs.
--
-- In the simulator each node is a process, `./live bridge`, which passes on messages from and to
-- the real one. Faults are requests to the real nodes; see live.host.
-- @module sim.engines.live

local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local process = require "sim.engines.process"
local program = require "cli.program"
local record = require "sim.engines.record"
local services = require "sim.services"
local system = require "sim.base.system"
local urls = require "sim.base.urls"

local live = record.new({
  name = "live", is_virtual = false, is_exact = false, is_process = true, is_simulated = false,
  world = process.world, start_time = process.start_time, first_delay = process.first_delay,
  max_nodes = math.maxinteger,
})

--- See sim.engines.record.
function live.why_not()
  return "a live cluster supports only " .. format.join(faults.where(function(fault)
    return lists.contains(fault.engines, live.name)
  end), " and ")
end

--- The path of a program beside ./sim: "live" or "node". Nil if it is not built.
function live.program(name)
  local words = program.words(name)
  return words and words[1]
end

--- The words that run a command of ./live, with its arguments, for the cluster that live.find has
-- found at a place such as nats://192.0.2.1:4222/demo.
function live.words(place, ...)
  return { live.program("live"), (...), "--cluster", place:match("[^/]*$"), select(2, ...) }
end

-- Runs a command. Returns its output, or nil and its error message.
local function run(words)
  local text, why = system.run(table.concat(lists.map(words, kinds.quote), " "))
  return text, why and why:gsub("^hearsay: ", "")
end

--- Finds a cluster: `place`, and `nodes`, a list of ids. A kind of option, see
-- sim.base.kinds. The servers go to ./live in NATS_URL, so that no command line has a password. If
-- that variable names the same servers already, its passwords count.
function live.find(place)
  if not place:find("^%a+://.+/[%w_-]+$") then
    return nil, "expected servers and a cluster, as in nats://127.0.0.1:4222/demo"
  elseif not urls.without_login(place) then
    return urls.without_login(place)
  elseif not live.program("live") then
    return nil, "there is no " .. program.live
      .. ", since this build did not find the NATS library (libnats-dev)"
  end
  local servers = place:match("^(.*)/")
  if urls.hide(os.getenv("NATS_URL") or "") ~= servers then
    machine.setenv("NATS_URL", servers)
  end
  local text, why = run(live.words(place, "ask", "n0", '{"type": "live_status"}'))
  local status = text and json.decode(text)
  if status and not (status.is_ready or status.has_run) then
    return nil, "its programs have not started; " .. program.live .. " node logs what it waits for"
  end
  return status and { place = place, nodes = status.node_ids }, why
end

--- Resets all nodes of the cluster, which has services of its own. Raises a failure if it cannot.
function live.set_up(world, opts)
  failure.need(run(live.words(opts.live.place, "reset")))
  for _, name in ipairs(services.names) do
    world:add(name, "service", function() end)
  end
end

--- Returns a stand-in for the cluster, which forwards the faults of the nemesis to the real nodes.
function live.target(cluster)
  local world, voice, is_down = cluster.world, cluster:client(), {}
  local function teller(kind)
    return function(_, id, from)
      world:send(voice.id, id, { type = "live_" .. kind, from = from })
      if kind == "kill" or kind == "start" then
        is_down[id] = kind == "kill"
      end
    end
  end
  local target = { nodes = cluster.nodes, opts = cluster.opts, events = cluster.events, world = {
    after = function(_, ...) return world:after(...) end,
    now_us = function() return world:now_us() end,
    is_running = function(_, id) return not is_down[id] end,
  } }
  for _, kind in ipairs({ "kill", "start", "pause", "resume", "cut", "mend" }) do
    target.world[kind] = teller(kind)
  end
  function target.record(_, id, kind)
    cluster:record(id, kind)
  end
  function target:restart(id)
    self:record(id, "started")
    self.world:start(id)
  end
  return target
end

return live
