--- The last lines of a script's story: the variables of its nodes, and what the story lacks.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local ending = {}

local MAX_NODES, COLUMNS = 3, 190

--- Formats a node's variables as "a = 1, b = 2". If the text would be too long, it keeps the
--- variables that changed most recently on any node.
---@param steps sim.ScriptStep[]
---@param id string
---@return string?
local function state_of(steps, id)
  local values, changed_at = {}, {}
  for _, step in ipairs(steps) do
    if step.node == id and step.cause == "start" then
      values = {}
    end
    for _, action in ipairs(step.events) do
      if step.node == id and action.whole then
        values[action.name] = action.whole
      end
      if action.whole then
        changed_at[action.name] = step.cause == "start" and (changed_at[action.name] or 0)
          or step.number
      end
    end
  end
  local names, shown, columns = sorted.keys(values), {}, 0
  table.sort(names, function(a, b)
    return changed_at[a] > changed_at[b] or changed_at[a] == changed_at[b] and a < b
  end)
  for _, name in ipairs(names) do
    local text = ("%s = %s"):format(name, values[name])
    if not shown[1] or columns + #text <= COLUMNS then
      shown[#shown + 1], columns = text, columns + #text + 2
    end
  end
  table.sort(shown)
  return shown[1] and table.concat(shown, ", ")
    .. (#shown < #names and (", and %d more"):format(#names - #shown) or "")
end

-- Returns a sentence with the initial values of the variables that change later, except tables. No
-- step shows these values, since the script's main chunk sets them.
---@param steps sim.ScriptStep[]
---@return string?
local function start_of(steps)
  local has_changed = {}
  for _, step in ipairs(steps) do
    for _, action in ipairs(step.events) do
      if action.whole and step.cause ~= "start" then
        has_changed[action.name] = true
      end
    end
  end
  local texts = lists.map(steps[1] and steps[1].events or {}, function(action)
    if has_changed[action.name] and action.value ~= "nil" and not action.value:find("{") then
      return ("%s = %s"):format(action.name, action.value)
    end
  end)
  return texts[1] and ("At startup, %s had %s"):format(steps[1].node, table.concat(texts, ", "))
end

--- Returns a sentence with the initial values, and one with the final state of each of the first
--- few nodes. Returns none if the recording of variables stopped early.
---@param record sim.Steps
---@param ids string[]
---@param end_us number
---@return string[]
function ending.states(record, ids, end_us)
  if math.min(record.blind_us or math.huge, record.full_us or math.huge) <= end_us + 1 then
    return {}
  end
  local steps = lists.filter(record.list, function(step) return step.time_us <= end_us end)
  return lists.append({ start_of(steps) }, lists.map(ids, function(id)
    local state = state_of(steps, id)
    return state and ("At %s, %s has %s"):format(format.seconds(end_us * 1000), id, state)
  end, MAX_NODES))
end

--- Returns sentences that say what the recording lacks up to `end_us`.
---@param record sim.Steps
---@param end_us number
---@return string[]
function ending.gaps(record, end_us)
  local gaps = {}
  local function note(time_us, text)
    if time_us and time_us <= end_us + 1 then
      table.insert(gaps, text:format(format.seconds(time_us * 1000)))
    end
  end
  if not record.has_lines then
    table.insert(gaps, "Lines were not recorded, since this run depends on memory addresses.")
  end
  note(record.coarse_us, "From %s on, lines were not recorded: that would take too long.")
  note(record.blind_us, "From %s on, changes to variables were not recorded.")
  note(record.full_us, "The recording was full at %s, so later steps are missing.")
  if record.has_large_tables then
    table.insert(gaps, "Very large or deep tables were recorded only in part.")
  end
  return gaps
end

return ending
