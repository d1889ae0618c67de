--- Finds what the random requests of `workloads.from_fields` have not reached. If every `cancel`
--- misses its order, a pass says nothing about the code that cancels one.

local answers = require "sim.record.answers"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local reply_values = require "sim.workloads.reply_values"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

--- What the requests of one or more runs have reached. It is plain data.
---@class sim.Reached
---@field outcomes table<string, string> by type of request, its only outcome; "" if it had several
---@field fields table<string, boolean> for each field that takes ids, such as "cancel.order_id",
---   whether it got one from a reply
---@field id string? the name of a field in which a reply had an id

local blind_spots = {}

blind_spots.schema = schema.object({ outcomes = schema.map(schema.text),
  fields = schema.map(schema.boolean) }, { id = schema.text })

local NAMED, COLUMNS = 4, 60

---@param self sim.Reached
---@param f string
---@param outcome string
local function add_outcome(self, f, outcome)
  self.outcomes[f] = (self.outcomes[f] or outcome) == outcome and outcome or ""
end

---@param op sim.Operation
---@return string
local function outcome_of(op)
  local reply = op.result
  if op.error then
    return op.error.name
  end
  local is_bare = type(reply) == "table" and next(reply) == "type" and not next(reply, "type")
  return is_bare and tostring(reply.type) or value.text(reply)
end

-- Records the ids in a reply, and adds all its values to the set `is_heard`.
---@param self sim.Reached
---@param reply any
---@param is_heard table<any, true>
local function hear(self, reply, is_heard)
  for _, object in ipairs(reply_values.objects(reply)) do
    for name, field in pairs(object) do
      is_heard[field] = true
      if reply_values.is_id(name) and not (self.id and self.id < name) then
        self.id = name
      end
    end
  end
end

--- Returns what a run has reached, or nil if its workload is not a generated one.
---@param run sim.Run
---@param workload table
---@return sim.Reached?
function blind_spots.of(run, workload)
  if not workload.is_generated or run.opts.load then
    return nil
  end
  local self, is_heard = { outcomes = {}, fields = {} }, {}
  for _, op in ipairs(run.history) do
    for name, field in pairs(workload.operations[op.f].fields or {}) do
      if type(field) == "string" and reply_values.is_id(name) then
        local place = op.f .. "." .. name
        self.fields[place] = self.fields[place] or is_heard[(op.value or {})[name]] or false
      end
    end
    if answers.is_answered({ workload = run.workload, rules = workload }, op)
      and self.outcomes[op.f] ~= "" then
      add_outcome(self, op.f, outcome_of(op))
    end
    hear(self, op.result, is_heard)
  end
  return self
end

--- Adds what other runs have reached to `sum`, and returns that.
---@param sum sim.Reached?
---@param more sim.Reached?
---@return sim.Reached?
function blind_spots.add(sum, more)
  if not (sum and more) then
    return sum or more
  end
  for f, outcome in pairs(more.outcomes) do
    add_outcome(sum, f, outcome)
  end
  for place, is_fed in pairs(more.fields) do
    sum.fields[place] = sum.fields[place] or is_fed
  end
  sum.id = sum.id or more.id
  return sum
end

--- Says what was not reached, and how to change that. Returns nil if there is nothing to say.
---@param self sim.Reached?
---@return string?
function blind_spots.describe(self)
  if not self then
    return nil
  end
  local alike = lists.map(sorted.keys(self.outcomes), function(f)
    local outcome = self.outcomes[f]
    return outcome ~= "" and ("every %s got %s"):format(f, format.cut(outcome, COLUMNS)) or nil
  end)
  local unfed = lists.filter(self.id and sorted.keys(self.fields) or {}, function(place)
    return not self.fields[place]
  end)
  local facts = lists.append({ unfed[1] and ("%s never got a value from a reply, although replies "
    .. "have the field %s"):format(format.list(unfed, NAMED, tostring), self.id) },
    { alike[1] and format.list(alike, NAMED, tostring) })
  return facts[1] and format.clean(table.concat(facts, "; ") .. ". If other outcomes are possible, "
    .. "check the types of the fields in the workload, or list their values, as in "
    .. 'key = { "x", "y" }.')
end

return blind_spots
