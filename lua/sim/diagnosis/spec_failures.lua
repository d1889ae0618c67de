--- Adds hints about the nodes to the message of a spec of hearsay.testing that has failed.

local declared = require "sim.graph.declared"
local fidelity = require "sim.diagnosis.fidelity"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local spec_hints = require "sim.diagnosis.spec_hints"

---@class sim.diagnosis.LatestTest
---@field nodes? table the cluster of the running test, unless an error has given its hint
---@field raised? boolean whether the function of its last `eventually` raised an error
---@field is_subscribed? boolean
local latest = {}

local spec_failures = { latest = latest }

--- Says what is wrong with the neighbours of the nodes, since that may be why a test fails.
---@param self table the result of testing.start
---@return string?
function spec_failures.graph_hint(self)
  local id = lists.find(self.ids, function(one) return self.world:is_running(one) end)
  local incident = fidelity.find(self.cluster)[1]
  if incident then
    return "Note that " .. incident.summary
  elseif id and self.ids[2] and not self.has_sent_topology
    and lists.contains(self.world:types(id), "topology")
    and not declared.of(self.world).is_own then
    return 'The nodes got no "topology" message; pass the option topology to testing.start'
  end
  return nil
end

--- Returns what `test` would say about the nodes, and why the latest request that timed out did.
---@param self table the result of testing.start
---@return string[]
function spec_failures.script_hints(self)
  local hints = spec_hints.find(self.cluster, self.start_us)
  if not self.has_warned.ignored then
    lists.append(hints, { spec_hints.ignored_node(self.cluster) })
  end
  lists.append(hints, self.warnings)
  return lists.append(hints, { self.why_unanswered })
end

local RAISED_IN_WAIT = "nodes:eventually stops at the first error or failed assertion in its "
  .. "function. To keep waiting, return false from it; return true when the condition holds"

-- Returns the hints for the test that has just failed.
---@param is_assertion boolean false for an error in the spec's own code, which no graph explains
---@return string[]
local function hints_of_failure(is_assertion)
  if not latest.nodes then
    return {}
  end
  local hints = spec_failures.script_hints(latest.nodes)
  local last = latest.raised and RAISED_IN_WAIT
    or is_assertion and spec_failures.graph_hint(latest.nodes) or nil
  return lists.append(hints, { last and format.clean(last) })
end

-- Appends hints to the message of a failure. If a hint begins with the mistake that has failed the
-- test, only its other lines are appended, such as the script's source line.
---@param message string
---@param hints string[]
---@return string
local function with_hints(message, hints)
  local parts = { message }
  for _, hint in ipairs(hints) do
    local first, rest = hint:match("^([^\n]*)(.*)")
    table.insert(parts, message:find(first, 1, true) and rest or "\nnote: " .. hint)
  end
  return table.concat(parts)
end

--- Under busted, adds the hints to the message of each failure, so that every report has them.
---@param self table the result of testing.start
function spec_failures.watch(self)
  local busted = package.loaded.busted
  latest.nodes, latest.raised = self, false
  if latest.is_subscribed or type(busted) ~= "table" or not busted.subscribe then
    return
  end
  latest.is_subscribed = true
  -- A subscriber cannot change a message. So this one comes first, and publishes a longer message
  -- in place of the original. Its second result says whether busted calls the other subscribers.
  for _, channel in ipairs({ { "failure", "it" }, { "error", "it" }, { "error" } }) do
    busted.subscribe(channel, function(element, parent, message, trace)
      local is_open, hints = pcall(hints_of_failure, channel[1] == "failure")
      latest.nodes = nil
      if not (is_open and hints[1] and type(message) == "string") then
        return nil, true
      end
      busted.publish(channel, element, parent, with_hints(message, hints), trace)
      return nil, false
    end, { priority = 1 })
  end
  busted.subscribe({ "test", "end" }, function()
    latest.nodes = nil
    return nil, true
  end)
end

return spec_failures
