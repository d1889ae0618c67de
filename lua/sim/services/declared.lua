--- Runs the services that a spec or a workload declares, such as a mailer. Like lin-kv, each is an
--- endpoint of the simulated network. Unlike lin-kv, it also loses messages under `peer-loss`,
--- since a call to an outside service can fail.
---
--- Specs and workloads may use the name `services` for their own purposes. So only the values that
--- `declared.new` has made count as declarations.

local call = require "sim.services.call"
local epoch = require "sim.base.epoch"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local retries = require "sim.services.retries"
local schema = require "sim.base.schema"
local services = require "sim.services"
local surroundings = require "sim.services.surroundings"
local value = require "sim.base.value"

---@class sim.ServiceDeclaration
---@field name string
---@field state table the state at the start of each run
---@field handler fun(msg: table, state: table): table?, any

---@class sim.ServiceRequest
---@field time_us integer when the request reached the service
---@field src string
---@field body table
---@field reply table? the body that the service sent back, which the network may have lost

--- A service in one run, as specs and checkers see it.
---@class sim.Service
---@field state table
---@field received sim.ServiceRequest[] in the order of arrival

local DECLARATION = { __name = "sim.service" }

local declared = {
  --- The schema of the result of `declared.requests` in a file.
  schema = schema.map(schema.list(schema.object({ time_us = schema.integer, src = schema.text,
    body = schema.map(schema.any) }))),
}

-- Copies a value without recursion, since a state may hold a long linked list.
---@generic T
---@param root T
---@return T
local function deep_copy(root)
  local copies, unfilled = {}, {}
  local function copy_of(original)
    if type(original) ~= "table" then
      return original
    elseif not copies[original] then
      copies[original] = {}
      table.insert(unfilled, original)
    end
    return copies[original]
  end
  local result = copy_of(root)
  while unfilled[1] do
    local original = table.remove(unfilled)
    for key, field in next, original do
      copies[original][copy_of(key)] = copy_of(field)
    end
    debug.setmetatable(copies[original], debug.getmetatable(original))
  end
  return result
end

---@param handler any
---@return boolean # true also for a table that can be called, such as a spy of busted
local function is_callable(handler)
  return type(handler) == "function" or (debug.getmetatable(handler) or {}).__call ~= nil
end

--- Declares a service. Users call this function as `workloads.service`.
---@param name string
---@param state table
---@param handler fun(msg: table, state: table): table?, any
---@return sim.ServiceDeclaration
function declared.new(name, state, handler)
  if type(name) ~= "string" or type(state) ~= "table" or not is_callable(handler) then
    error('service takes a name, the first state and a function, as in service("mailer", {}, '
      .. "function(msg, state) .. end)", 2)
  elseif not name:find("^%a[%w_-]*$") then
    error(("the name of a service begins with a letter, and has only letters, digits, - and _; "
      .. "got %q"):format(name), 2)
  elseif lists.contains(services.names, name) or name:find("^[cn]%d+$") or name == "leader"
    or name == "any" then
    error(("a service cannot have the name %s, which Hearsay uses itself"):format(name), 2)
  end
  return setmetatable({ name = name, state = state, handler = handler }, DECLARATION)
end

--- Returns the declarations in the field `services` of a spec or a workload, sorted by name.
---@param field any a table of declarations, or a single declaration
---@return sim.ServiceDeclaration[]
function declared.find(field)
  if getmetatable(field) == DECLARATION then
    return { field }
  end
  local found = {}
  for _, entry in next, type(field) == "table" and field or {} do
    if getmetatable(entry) == DECLARATION then
      table.insert(found, entry)
    end
  end
  table.sort(found, function(a, b) return a.name < b.name end)
  return found
end

-- Starts a service for one run. Also returns the function that hands it a request and records that.
-- The function takes the world's time from which the request's time counts, and returns the reply
-- to send, if there is one.
---@param declaration sim.ServiceDeclaration
---@param seed integer the run's
---@return sim.Service
---@return fun(request: sim.ServiceRequest, start_us: integer, has_begun: boolean): table?
local function start(declaration, seed)
  local service = { state = deep_copy(declaration.state), received = {} }
  local seen = { random = randoms.stream(seed, "service " .. declaration.name) }
  return service, function(request, start_us, has_begun)
    -- Nobody knows yet when the load will begin, so until then the clock stands at 0.
    seen.time_us = has_begun and request.time_us or 0
    seen.wall_us = epoch.US + start_us + request.time_us
    local msg = { src = request.src, dest = declaration.name, time_us = seen.time_us,
      body = deep_copy(request.body) }
    table.insert(service.received, request)
    local _ <close> = surroundings.enter(seen)
    local reply = deep_copy(call.answer(declaration, msg, service.state))
    if reply and request.body.msg_id ~= nil then
      reply.in_reply_to = request.body.msg_id
      request.reply = reply
    end
    return request.reply
  end
end

--- Adds services to a cluster that has not had its `init` yet, and sets `cluster.services` if there
--- are any. Raises a failure if a name is taken.
---@param cluster table see sim.run.cluster
---@param declarations sim.ServiceDeclaration[]
function declared.add_all(cluster, declarations)
  local world, all = cluster.world, {}
  local clock = { start_us = world:now_us(), has_begun = false }
  local delay_of = retries.watch(world, cluster.note)
  for _, declaration in ipairs(declarations) do
    local name, service, receive = declaration.name, start(declaration, cluster.opts.seed)
    if all[name] or lists.contains(cluster.nodes, name) then
      call.refuse(declaration, all[name] and "is declared twice" or "has the name of a node")
    end
    all[name] = service
    world:add(name, "outside service", function(body, src)
      local reply = receive({ time_us = world:now_us() - clock.start_us, src = src, body = body },
        clock.start_us, clock.has_begun)
      local delay = reply and reply.type == "error" and delay_of(name, src, body, reply)
      if delay then
        world:after(delay, function() world:send(name, src, reply) end)
      elseif reply then
        world:send(name, src, reply)
      end
    end)
  end
  cluster.services, cluster.services_clock = declarations[1] and all, clock
end

--- Starts the clock of a cluster's services, when the load or the spec begins. The requests that
--- have arrived earlier get negative times.
---@param cluster table see sim.run.cluster
function declared.start_clock(cluster)
  local clock, now_us = cluster.services_clock, cluster.world:now_us()
  for _, service in pairs(cluster.services or {}) do
    for _, request in ipairs(service.received) do
      request.time_us = request.time_us + clock.start_us - now_us
    end
  end
  clock.start_us, clock.has_begun = now_us, true
end

--- Returns a copy of a cluster's services as they are now, for a checker. The run may go on with
--- probes, whose calls do not belong to its history. The copy shares the recorded requests, which
--- never change, and of which a retry loop can make millions.
---@param cluster table see sim.run.cluster
---@return table<string, sim.Service>?
function declared.snapshot(cluster)
  local copies = {}
  for name, service in pairs(cluster.services or {}) do
    copies[name] = { state = deep_copy(service.state),
      received = lists.append({}, service.received) }
  end
  return cluster.services and copies
end

--- Whether two snapshots of a service have the same state. A state may have cycles. One with tables
--- as keys counts as changed.
---@param a sim.Service
---@param b sim.Service
---@return boolean
function declared.have_same_state(a, b)
  local partners, open = { [a.state] = b.state }, { a.state }
  while open[1] do
    local left = table.remove(open)
    local right = partners[left]
    for key in next, right do
      if rawget(left, key) == nil then
        return false
      end
    end
    for key, field in next, left do
      local other = rawget(right, key)
      if type(field) == "table" and type(other) == "table" and not partners[field] then
        partners[field] = other
        table.insert(open, field)
      elseif not rawequal(partners[field] or field, other) then
        return false
      end
    end
  end
  return true
end

--- Returns the requests that each service has received. A stored run keeps only these, since a
--- service's state need not be JSON.
---@param all table<string, sim.Service>
---@return table<string, sim.ServiceRequest[]>
function declared.requests(all)
  local requests = {}
  for name, service in pairs(all) do
    requests[name] = value.array(lists.map(service.received, function(request)
      return { time_us = request.time_us, src = request.src, body = request.body }
    end))
  end
  return requests
end

--- Rebuilds the services of a stored run, by handing them their requests again.
---@param declarations sim.ServiceDeclaration[]
---@param requests table<string, sim.ServiceRequest[]>
---@param seed integer the run's
---@param start_us integer when the load began
---@return table<string, sim.Service>
function declared.replay(declarations, requests, seed, start_us)
  local all = {}
  for _, declaration in ipairs(declarations) do
    local service, receive = start(declaration, seed)
    all[declaration.name] = service
    for _, request in ipairs(requests[declaration.name] or {}) do
      receive(request, start_us, request.time_us >= 0)
    end
  end
  return all
end

return declared
