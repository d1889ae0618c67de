--- Checks the values that the `begin` function of a custom fault returns, so that a mistake is
--- reported with a line in the user's file. sim.Begin in sim.nemesis.record describes the valid
--- values.

local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"
local services = require "sim.services"
local sorted = require "hearsay.sorted"
local user_code = require "sim.base.user_code"

local own = {}

local NO_RETURN = "begin cut links but returned nothing, so the partition is not counted, and "
  .. "Hearsay cannot heal it; write return partition.open_window(..), or return a description "
  .. "and the result of partition.apply"

---@param value any
---@return boolean
local function is_callable(value)
  return type(value) == "function" or type(value) == "table" and getmetatable(value) ~= nil
end

---@param value any
---@return boolean
local function is_text(value)
  return type(value) == "string" or type(value) == "number"
end

-- Checks the results of `begin` for errors that would break the run. Returns a message, or nil.
---@param text any
---@param finish any
---@param cut any
---@param more any
---@return string?
local function why_unusable(text, finish, cut, more)
  if type(text) == "function" or finish and not is_callable(finish) then
    return ("begin must return a description, and then the function that ends the fault; it "
      .. "returned %s and %s"):format(type(text), type(finish))
  end
  for _, senders in pairs(type(cut) == "table" and cut or { cut or nil }) do
    if type(senders) ~= "table" or type(next(senders)) == "string" then
      return "the links to cut must be a table from each receiver to a list of senders"
    end
  end
  if more and (type(more) ~= "table" or more.effects and not is_callable(more.effects)) then
    return "the fifth result of begin must be a table, whose field effects is a function"
  end
  return nil
end

---@param cut table the links to cut, as a list of senders for each receiver
---@param ids string[]
---@return boolean # whether one of the ids is a receiver
local function has_receiver(cut, ids)
  return lists.find(ids, function(id) return cut[id] end) ~= nil
end

-- Checks the results of `begin` for likely mistakes that the run can survive. Returns a warning, or
-- nil.
---@param text any
---@param finish any
---@param cut table?
---@param cluster table
---@return string?
local function why_doubtful(text, finish, cut, cluster)
  if finish and not is_text(text) then
    return "begin returned no description; return one before the function that ends the fault"
  elseif is_text(text) and not finish then
    return "begin returned only a description, so the fault is not counted and never ends; "
      .. "return the function that ends it too"
  elseif cut and cut[1] then
    return "a list of groups cuts no link; give a table from each receiver to a list of senders"
  elseif cut and next(cut) and not has_receiver(cut, cluster.nodes)
    and not has_receiver(cut, services.names_in(cluster)) then
    return ("no receiver in the links to cut is a node: there is no node %s. If that is a "
      .. "variable, put it in brackets, as in { [a] = { b } }"):format(sorted.keys(cut)[1])
  end
  return nil
end

--- Wraps the `begin` function of a custom fault, so that its results are checked. Returns the same
--- fault. The wrapper returns any warning as a sixth result.
---@param fault table
---@return table
function own.checked(fault)
  local begin = fault.begin
  if type(begin) ~= "function" then
    return fault
  end
  function fault.begin(cluster, ...)
    local applied_before = partition.applied_count
    local text, finish, silenced, cut, more = begin(cluster, ...)
    local why = why_unusable(text, finish, cut, more)
    failure.need(not why, why and user_code.at(begin, why), failure.BAD_OPTIONS)
    if not (text or finish) and partition.applied_count > applied_before then
      return nil, nil, nil, nil, nil, NO_RETURN
    end
    return is_text(text) and text or "the fault is on", user_code.keep_on_stack(finish), silenced,
      cut, more, why_doubtful(text, finish, cut, cluster)
  end
  return fault
end

return own
