--- The part of a story that shows what scripts did: their lines, and their variables.

local choice = require "sim.show.story.script.choice"
local ending = require "sim.show.story.script.ending"
local folds = require "sim.show.story.script.folds"
local format = require "sim.base.format"
local layout = require "sim.show.story.layout"
local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"
local sorted = require "hearsay.sorted"
local words_of = require "sim.show.story.script.words"

--- An operation that the story tells.
---@class sim.ToldOperation
---@field event sim.Event
---@field request string
---@field outcome string

---@class sim.ScriptTelling
---@field record sim.Steps
---@field focus sim.Focus
---@field told table<sim.Operation, sim.ToldOperation>
---@field add sim.Add
---@field places table<sim.Event, number> orders the events of an instant, by the ids of messages

local script = {}

local MAX_LINES, FEW_LINES = 10, 4 -- of one step
local VALUE_COLUMNS = 44 -- in a message
local LINE_COLUMNS = 62 -- of a change, if its step has more than a few lines

--- Whether the steps tell of a message, since a line of a script has sent it or asked for it.
---@param record sim.Steps
---@param message sim.Message
---@param run sim.Run
---@return boolean
function script.covers(record, message, run)
  local sender = record.sender[message.id] or message.request and record.sender[message.request.id]
  return sender ~= nil and sender.is_scripts and not library.folds(run, message)
end

-- Whether a step continues the line of its operation.
---@param self sim.ScriptTelling
---@param step sim.ScriptStep
---@return boolean
local function begins_operation(self, step)
  return self.told[step.op] ~= nil and not step.previous
    and step.time_us - step.op.invoke_us < 1000
end

-- Names a node, and the client that it serves if it has other operations at the same time.
---@param self sim.ScriptTelling
---@param id string
---@param op sim.Operation?
---@return string
local function name_of(self, id, op)
  for other in pairs(self.told) do
    if op and other ~= op and other.node == op.node
      and other.invoke_us < (op.complete_us or math.huge)
      and op.invoke_us < (other.complete_us or math.huge) then
      return ("%s (client %d)"):format(id, op.process)
    end
  end
  return id
end

---@param self sim.ScriptTelling
---@param op sim.Operation?
---@return sim.ScriptStep?
local function replying_step(self, op)
  local request = self.record.request_of[op]
  return request and request.reply and self.record.sender[request.reply.id]
end

---@param self sim.ScriptTelling
---@param step sim.ScriptStep
---@return boolean
local function has_failed(self, step)
  for op in pairs(self.told) do
    if (op == self.focus.last or op.error and self.focus.witness[op])
      and replying_step(self, op) == step then
      return true
    end
  end
  return lists.find(step.events, function(action) return action.kind == "raise" end) ~= nil
end

-- Cuts long changes. Of too many lines it keeps the first ones, and the last that are no changes.
---@param lines sim.StoryLine[]
---@return sim.StoryLine[]
local function shortened(lines)
  for _, line in ipairs(lines) do
    line.text = line["is-change"] and words_of.cut(line.text, LINE_COLUMNS) or line.text
  end
  if #lines <= MAX_LINES then
    return lines
  end
  local kept = table.move(lines, 1, MAX_LINES // 2, 1, {})
  local rest = lists.filter(table.move(lines, #kept + 1, #lines, 1, {}), function(line)
    return not line["is-change"]
  end)
  rest = lists.last(rest, FEW_LINES)
  table.insert(kept, { text = ("(%d more lines)"):format(#lines - #kept - #rest) })
  return lists.append(kept, rest)
end

-- The heading and the lines of a fold.
---@param self sim.ScriptTelling
---@param fold sim.Fold
---@param words sim.StepWords
---@param is_routine fun(action: sim.Action): boolean
---@return sim.Event
local function draft(self, fold, words, is_routine)
  local step = fold.step
  local lines = words:lines(step, { has_locals = has_failed(self, step), hides = function(action)
    local message = action.message
    if message and message.is_clients then -- the line of the operation has a plain outcome
      return begins_operation(self, step) and message.request == step.message
        and step.op.result == true
    end
    return is_routine(action) or message ~= nil and library.folds(self.focus.run, message)
      or action.serial ~= nil and not action.line
  end })
  lines = #lines > FEW_LINES and shortened(lines) or lines
  local text = words:heading(step, name_of(self, step.node, step.op))
  if fold.count > 1 then
    text = ("%s (%s times, until %s)"):format(text, format.whole(fold.count),
      format.seconds(fold.last.time_us * 1000))
  end
  return { time = step.time_us * 1000, kind = "step", text = text, lines = lines }
end

---@param step sim.ScriptStep
---@param run sim.Run
---@param is_drawn table<sim.Message, true> by earlier steps
---@return sim.Arrow[]?
local function arrows_of(step, run, is_drawn)
  local arrows = lists.map(lists.append({ step }, step.events), function(of)
    local message = of.message
    if message and not (is_drawn[message] or message.is_clients or library.folds(run, message)) then
      is_drawn[message] = true
      return messages.arrow(message)
    end
  end)
  return arrows[1] and table.move(arrows, 1, 2 * MAX_LINES, 1, {})
end

-- An operation's line has no outcome if a step shows its reply.
---@param self sim.ScriptTelling
---@param is_shown table<sim.ScriptStep, true>
local function reword_operations(self, is_shown)
  local is_delayed = {} -- a later step says that the node gets it
  for step in pairs(is_shown) do
    if step.op and not step.previous and not begins_operation(self, step) then
      is_delayed[step.op] = true
    end
  end
  for op, told in pairs(self.told) do
    local replying = replying_step(self, op)
    local has_reply = replying and is_shown[replying] and replying.op == op
      and op.outcome ~= "info" and (op.complete_us or 0) >= replying.time_us
      and not (begins_operation(self, replying) and op.result == true)
    local text = is_delayed[op]
      and ("client %d sends %s to %s"):format(op.process, told.request, op.node)
      or ("%s gets %s"):format(name_of(self, op.node, op), told.request)
    if not has_reply then
      text = text .. ": " .. told.outcome
    elseif op.commit and not op.error then
      text = text .. "; its client then commits " .. format.short(op.commit)
    end
    told.event.text = format.clean(text)
  end
end

-- The nodes of the failure. If those are fewer than two, the steps add some.
---@param self sim.ScriptTelling
---@param chosen sim.Fold[]
---@return string[]
local function involved(self, chosen)
  local is_involved = {}
  for op in pairs(self.focus.witness) do
    is_involved[op.node] = true
  end
  for _, anchor in ipairs(self.focus.anchors) do
    is_involved[anchor.node] = true
  end
  local ids = lists.filter(self.focus.run.opts.nodes, function(id) return is_involved[id] end)
  for _, fold in ipairs(chosen) do
    if not ids[2] and ids[1] ~= fold.step.node then
      table.insert(ids, fold.step.node)
    end
  end
  return ids
end

---@param self sim.ScriptTelling
---@param steps sim.ScriptStep[]
---@param chosen sim.Fold[]
---@param hidden table<string, true> the names of variables whose changes are not shown
---@return sim.Event[]
local function closing(self, steps, chosen, hidden)
  local record, end_us, left, events = self.record, self.focus.end_us, #steps, {}
  local function add(kind, text)
    table.insert(events, { kind = kind, text = format.clean(text) })
  end
  if math.min(record.blind_us or math.huge, record.full_us or math.huge) > end_us then
    lists.map(ending.states(steps, involved(self, chosen)), function(text) add("state", text) end)
  end
  for _, fold in ipairs(chosen) do
    left = left - fold.count
  end
  local notes, names = ending.gaps(record, end_us), sorted.keys(hidden)
  if left > 0 then
    table.insert(notes, 1, ("Left out: %s%s. replay --steps shows all."):format(
      format.count(left, "step"),
      names[1] and ", and the changes of " .. format.join(names, " and ") or ""))
  end
  if notes[1] then
    add("note", table.concat(notes, " "))
  end
  return events
end

--- Tells the steps that matter.
---@param self sim.ScriptTelling
---@return sim.Event[] closing the events that follow all others; they have no time yet
function script.tell(self)
  local run, record = self.focus.run, self.record
  local steps = lists.filter(record.list, function(step)
    local is_late_reply = step.message and step.message.request and step.cause == "message"
      and script.covers(record, step.message.request, run)
    return step.time_us <= self.focus.end_us and (step.is_scripts or is_late_reply)
  end)
  local words, is_routine = words_of.new(run, record, VALUE_COLUMNS), folds.routine(steps)
  local weights, fold_of = choice.weigh(steps, record, self.focus, is_routine)
  local chosen = choice.take(weights, fold_of, run, function(fold)
    local event = draft(self, fold, words, is_routine)
    event.text = begins_operation(self, fold.step) and "" or event.text
    return #layout.event(event, layout.COLUMNS, {})
  end)
  for op, told in pairs(self.told) do
    local request = record.request_of[op]
    self.places[told.event] = request and request.id
    if request and op.value == nil then -- the client has chosen its fields, as for a poll
      told.request = words.describe(request)
    end
  end
  local is_shown, is_drawn, hidden = {}, {}, {}
  for _, fold in ipairs(chosen) do
    local step, drafted = fold.step, draft(self, fold, words, is_routine)
    local event = begins_operation(self, step) and self.told[step.op].event
      or assert(self.add(step.time_us, "step", drafted.text, step.node))
    event.time, event.arrows = drafted.time, arrows_of(step, run, is_drawn)
    event.lines = drafted.lines[1] and drafted.lines
    self.places[event], is_shown[step] = step.next_id - 1 + step.number / (#record.list + 1), true
    for _, action in ipairs(lists.filter(step.events, is_routine)) do
      hidden[action.name] = true
    end
  end
  reword_operations(self, is_shown)
  return closing(self, steps, chosen, hidden)
end

return script
