--- The workload of registry.lua. Each instance is a number, which selects its service. Instances
-- register, renew for a while, and then deregister or fall silent. At the end each client registers
-- one more for a long time, and looks up every service.
--
-- The checker demands:
--   - a node shows an address that it has registered, until that expires or is deregistered
--   - no node shows an address long after its last registration
--   - an address that has left a node comes back there only by another registration
--   - in the end all nodes show the last registrations

local json = require "hearsay.json"
local schema = require "sim.base.schema"

local SERVICES = { "api", "db" }
local TTL, FINAL_TTL = 2, 600 -- seconds
local FIRST_FINAL = 1000000 -- the instances from here on have FINAL_TTL
local FINAL_WAIT = 6 -- seconds from the last registrations to the last look-ups
local RECENT = 6 -- a renewal or a deregistration picks one of the latest instances
local SECOND = 1e6 -- microseconds

---@param instance integer
---@return string
local function service_of(instance)
  return SERVICES[instance % #SERVICES + 1]
end

---@param instance integer
---@return integer seconds
local function ttl_of(instance)
  return instance >= FIRST_FINAL and FINAL_TTL or TTL
end

---@param instance integer
---@return table
local function instance_request(instance)
  return { service = service_of(instance), address = "host-" .. instance }
end

---@param faults table[]
---@param from_us number
---@param to_us number
---@param counts fun(fault: table): any
---@return number # microseconds of those faults that overlap this time
local function fault_time(faults, from_us, to_us, counts)
  local sum = 0
  for _, fault in ipairs(faults) do
    if fault.from_us <= to_us and fault.to_us >= from_us and counts(fault) then
      sum = sum + math.max(1, fault.to_us - fault.from_us)
    end
  end
  return sum
end

-- A late message or a slow clock lengthens a time to live. A lost message does not.
---@param fault table
---@return boolean
local function may_delay(fault)
  return not fault.cut and not fault.erases_memory and fault.fault ~= "skew"
end

---@class registry_workload.Run
---@field faults table[]
---@field slack_us number by which a copy may outlast its time to live
---@field report fun(format: string, ...: any)

---@param run registry_workload.Run
---@param earlier table an operation
---@param later table one at the same node
---@return boolean # whether the node may have lost its memory from the one to the other
local function has_restarted(run, earlier, later)
  return fault_time(run.faults, earlier.invoke_us, later.complete_us,
    function(fault) return fault.erases_memory end) > 0
end

---@param run registry_workload.Run
---@param instance table its `registers` and `deregisters`; `gone` has by node the operation that
---   saw it leave
---@param op table a look-up that shows it
local function check_shown(run, instance, op)
  local is_alive, count = false, 0
  for _, register in ipairs(instance.registers) do
    if register.invoke_index < op.complete_index then
      local ends_us = register.outcome ~= "ok" and math.huge
        or register.complete_us + ttl_of(register.value) * SECOND + run.slack_us
        + fault_time(run.faults, register.invoke_us, op.complete_us, may_delay)
      is_alive, count = is_alive or op.invoke_us <= ends_us, count + 1
    end
  end
  local gone = instance.gone[op.node]
  if not is_alive then
    run.report("%s shows %s, which has expired or never registered", op.node, instance.address)
  elseif count == 1 and gone and gone.complete_index < op.invoke_index
    and not has_restarted(run, gone, op) then
    run.report("%s is back at %s without a new registration", instance.address, op.node)
  end
end

---@param run registry_workload.Run
---@param instance table
---@param op table a look-up that lacks it
local function check_missing(run, instance, op)
  if instance.deregisters[1] and instance.deregisters[1].invoke_index < op.complete_index then
    return
  end
  for _, register in ipairs(instance.registers) do
    local is_valid = register.outcome == "ok" and register.complete_index < op.invoke_index
      and op.complete_us < register.invoke_us + ttl_of(register.value) * SECOND - run.slack_us
    local has_spread = register.final and op.invoke_us > (register.complete_us or math.huge)
      + FINAL_WAIT / 2 * SECOND
    local may_be_early = not register.final and fault_time(run.faults, register.invoke_us,
      op.complete_us, function(fault) return fault.fault == "drift" end) > 0
    if is_valid and not may_be_early and (register.node == op.node or has_spread)
      and not has_restarted(run, register, op) then
      run.report("%s lacks %s, which %s has registered", op.node, instance.address, register.node)
      return
    end
  end
end

---@param history table[]
---@param opts table
---@param faults table[]
---@return table
local function check(history, opts, faults)
  local errors, instances, has_final = {}, {}, false
  local run = { faults = faults, slack_us = SECOND / 2 + 10 * (opts.latency or 0) * 1000,
    report = function(format, ...) table.insert(errors, format:format(...)) end }
  local function instance_at(address, service)
    local key = service .. " " .. address
    if not instances[key] then
      instances[key] = { address = address, service = service, registers = {}, deregisters = {},
        shown = {}, gone = {} }
      table.insert(instances, instances[key])
    end
    return instances[key]
  end
  for _, op in ipairs(history) do
    if (op.f == "register" or op.f == "deregister") and op.outcome ~= "fail" then
      local request = instance_request(op.value)
      table.insert(instance_at(request.address, request.service)[op.f .. "s"], op)
    end
  end
  for _, op in ipairs(history) do
    if op.outcome == "ok" and op.f == "deregister" and op.result then
      local request = instance_request(op.value)
      instance_at(request.address, request.service).gone[op.node] = op
    elseif op.outcome == "ok" and (op.f == "lookup" or op.f == "watch") then
      has_final = has_final or op.final
      local is_shown = {}
      for _, address in ipairs(op.result) do
        local instance = instance_at(address, op.value)
        check_shown(run, instance, op)
        is_shown[address], instance.shown[op.node] = true, op
      end
      for _, instance in ipairs(instances) do
        if instance.service == op.value and not is_shown[instance.address] then
          check_missing(run, instance, op)
          local shown = instance.shown[op.node]
          if shown and shown.complete_index < op.invoke_index
            and not has_restarted(run, shown, op) then
            instance.gone[op.node], instance.shown[op.node] = op, nil
          end
        end
      end
    end
  end
  return { ["valid?"] = #errors == 0 and (has_final or "unknown"), errors = errors }
end

local ADDRESSES = { addresses = schema.list(schema.text) }

return {
  operations = {
    register = { value = schema.integer, reply = {}, request = function(instance)
      local request = instance_request(instance)
      request.ttl = ttl_of(instance)
      return request
    end },
    deregister = { value = schema.integer, request = instance_request,
      reply = { had = schema.boolean } },
    lookup = { value = schema.text, reply = ADDRESSES, is_read = true,
      request = function(service) return { service = service } end },
    watch = { value = schema.text, reply = ADDRESSES, is_read = true,
      request = function(service)
        return { service = service, known = json.array(), wait = 0.5 }
      end },
  },

  generator = function(_, random)
    local last = 0
    return function()
      local choice = random:upto(20)
      if choice <= 3 or last == 0 then
        last = last + 1
        return "register", last
      elseif choice <= 10 then
        return choice <= 5 and "deregister" or "register",
          last + 1 - random:upto(math.min(last, RECENT))
      end
      return choice <= 13 and "watch" or "lookup", SERVICES[random:upto(#SERVICES)]
    end
  end,

  final = function()
    local steps = {} -- by worker
    return function(worker)
      local step = steps[worker.index] or 0
      steps[worker.index] = step + 1
      if step == 0 then
        return "register", FIRST_FINAL + worker.index
      end
      return SERVICES[step] and "lookup", SERVICES[step], step == 1 and FINAL_WAIT or nil
    end
  end,

  check = check,
}
