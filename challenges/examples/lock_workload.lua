--- The workload of lock.lua. Clients acquire two locks, and renew, release or abandon them. They
--- share their tokens, so a renew may go to another node than its acquire.
--
-- The checker demands that tokens grow, that a lock never has two holders, and that every lease
-- has ended when the run does.

local schema = require "sim.base.schema"

local NAMES = { "a", "b" }
local SECONDS = 1 -- of a lease
local TRUSTED = 0.5 -- the part of a lease that clients rely on: a server's clock may run fast
local REFUSED = "precondition_failed"

---@class lock.Grant
---@field name string
---@field token integer
---@field asked_us integer when the client sent its acquire
---@field from_us integer when it got the token
---@field to_us number until when it relies on it
---@field is_released boolean?

---@param op sim.Operation an acquire or a renew
---@return number
local function lease_end_us(op)
  return op.invoke_us + TRUSTED * op.value.seconds * 1e6
end

---@param history sim.Operation[]
---@param errors string[]
---@return lock.Grant[]
local function grants_of(history, errors)
  local grants, by_token = {}, {}
  for _, op in ipairs(history) do
    local grant = op.value.token and by_token[op.value.token]
    if op.f == "acquire" and op.outcome == "ok" then
      if by_token[op.result] then
        table.insert(errors, ("token %d was given twice"):format(op.result))
      end
      by_token[op.result] = { name = op.value.name, token = op.result, asked_us = op.invoke_us,
        from_us = op.complete_us, to_us = lease_end_us(op) }
      table.insert(grants, by_token[op.result])
    elseif grant and grant.name == op.value.name and not grant.is_released then
      if op.f == "renew" and op.outcome == "ok" then
        grant.to_us = lease_end_us(op)
      elseif op.f == "release" and op.outcome ~= "fail" then
        grant.to_us, grant.is_released = math.min(grant.to_us, op.invoke_us), true
      end
    end
  end
  return grants
end

---@param a lock.Grant
---@param b lock.Grant one that was asked for later
---@return string? error
local function compare(a, b)
  if a.from_us < b.asked_us and a.token > b.token then
    return ("token %d was given after token %d"):format(b.token, a.token)
  end
  local both_us = math.max(a.from_us, b.from_us)
  if a.name == b.name and both_us < math.min(a.to_us, b.to_us) then
    return ("lock %s has two holders at %.3f s: tokens %d and %d"):format(a.name, both_us / 1e6,
      a.token, b.token)
  end
end

-- The first lock that the last of its final acquires found held.
---@param history sim.Operation[]
---@return string?
local function still_held(history)
  local is_held = {}
  for _, op in ipairs(history) do
    if op.final then
      is_held[op.value.name] = op.error and op.error.name == REFUSED
    end
  end
  for _, name in ipairs(NAMES) do
    if is_held[name] then
      return name
    end
  end
end

local name, token, seconds = schema.text, schema.integer, schema.number

return {
  operations = {
    acquire = { value = schema.object({ name = name, seconds = seconds }),
      reply = { token = token }, answers = { REFUSED } },
    renew = { value = schema.object({ name = name, token = token, seconds = seconds }),
      reply = { token = token }, answers = { REFUSED } },
    release = { value = schema.object({ name = name, token = token }),
      reply = {}, answers = { REFUSED } },
  },

  generator = function(_, random)
    local tokens = {} -- by name: the last grant that the clients have not given up
    local function draw()
      local lock, choice = NAMES[random:upto(#NAMES)], random:upto(10)
      local held = tokens[lock]
      if held and choice <= 3 then
        return "renew", { name = lock, token = held, seconds = SECONDS }
      elseif held and choice <= 6 then
        tokens[lock] = nil
        return "release", { name = lock, token = held }
      elseif choice == 7 then
        tokens[lock] = nil -- so its lease must end by itself
      end
      return "acquire", { name = lock, seconds = SECONDS }
    end
    local function observe(op)
      if op.f == "acquire" and op.outcome == "ok" then
        tokens[op.value.name] = op.result
      end
    end
    return draw, observe
  end,

  -- Long after the load, one client must get each lock.
  final = function()
    local count = 0
    return function(worker)
      if worker.index == 0 and count < #NAMES then
        count = count + 1
        return "acquire", { name = NAMES[count], seconds = SECONDS }
      end
    end
  end,

  is_behind = still_held,

  check = function(history)
    local errors = {}
    local grants = grants_of(history, errors)
    for i, grant in ipairs(grants) do
      for j = i + 1, #grants do
        local wrong = compare(grant, grants[j])
        if wrong then
          table.insert(errors, wrong)
          break
        end
      end
    end
    local held = still_held(history)
    if held then
      table.insert(errors, ("the lease of lock %s has never ended"):format(held))
    end
    local is_empty = not grants[1] and not errors[1]
    return { ["valid?"] = is_empty and "unknown" or not errors[1], errors = errors }
  end,
}
