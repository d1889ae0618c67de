--- Fails a strict spec of hearsay.testing when one of its nodes has a proven bug, and prints the
--- nodes' warnings.

local crashes = require "sim.program.crashes"
local facts = require "sim.diagnosis.facts"
local format = require "sim.base.format"
local refusals = require "sim.diagnosis.refusals"
local spec_hints = require "sim.diagnosis.spec_hints"

-- Prints a warning, and keeps it for the message of a failure.
---@param self table
---@param text string
local function warn(self, text)
  table.insert(self.warnings, text)
  io.stderr:write("hearsay.testing: warning: ", text, "\n")
end

-- The incidents of a cluster that prove a bug, as in sim.verdict.detect.defects.
local DEFECTS = { "second reply", "unknown request" }

--- Reports what has gone wrong in the nodes since the last call.
---@param self table the result of testing.start
return function(self)
  if not self.is_strict then
    return
  end
  local broken = self.world:broken()
  if broken.first and not self.has_broken then
    self.has_broken = true
    self.on_mistake(broken.first.node .. " " .. facts.describe_broken(broken, self.start_us))
  end
  local refusal = not self.has_refused and refusals.find(self.world)[1]
  if refusal then
    self.has_refused = true
    self.on_mistake(refusal.node .. ": " .. refusals.describe(refusal))
  end
  for _, kind in ipairs(DEFECTS) do
    local incident = self.cluster.first_incidents[kind]
    if incident and not self.is_excused[kind] then
      self.is_excused[kind] = true -- it is reported once
      self.on_mistake(incident.node .. ": " .. format.clean(incident.text))
    end
  end
  local ignored = not self.has_warned.ignored and spec_hints.ignored_node(self.cluster)
  if ignored then
    self.has_warned.ignored = true
    warn(self, ignored)
  end
  for _, id in ipairs(self.ids) do
    local news = self.world:log(id, self.checked_bytes[id])
    self.checked_bytes[id] = (self.checked_bytes[id] or 0) + #news
    local warning = not self.has_warned.node and news:match("hearsay: warning ([^\n]+)")
    if warning then
      self.has_warned.node = true
      warn(self, id .. ": " .. format.clean(warning))
    end
    local _, first = crashes.find(news)
    local uncaught = first and self.world:activity(id).uncaught -- a script may log a caught error
    if uncaught and uncaught > (self.uncaught[id] or 0) then
      self.uncaught[id] = uncaught
      self.on_mistake(("script error on %s: %s"):format(id, format.clean(first)))
    end
  end
end
