--- The part of a story that shows what scripts did: their lines, and their variables.

local choice = require "sim.show.story.script.choice"
local ending = require "sim.show.story.script.ending"
local files_of = require "sim.show.story.script.files"
local format = require "sim.base.format"
local layout = require "sim.show.story.layout"
local lines_of = require "sim.show.story.script.lines"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"
local planned = require "sim.record.planned"
local words_of = require "sim.show.story.script.words"

--- An operation that appears in the story.
---@class sim.ListedOperation
---@field event sim.Event
---@field request string
---@field outcome string

--- The failure that a story explains, and the period that the story covers.
---@class sim.Focus
---@field run sim.Run
---@field witness table<sim.Operation, true> the operations that prove the failure
---@field last sim.Operation? the last operation of `witness`
---@field anchors sim.Anchor[] the nodes and times of a script error, or of a problem that ended
---   the run, such as a crash; empty if the failure is neither
---@field is_error boolean whether the anchor is a script error after which the run went on
---@field from_us number when the first operation began
---@field end_us number

---@class sim.ScriptContext
---@field source sim.Source
---@field record sim.Steps
---@field focus sim.Focus
---@field listed table<sim.Operation, sim.ListedOperation>
---@field add sim.Add
---@field places table<sim.Event, number> the sort keys of events with the same time, derived from
---   message ids

local script = {}

local MAX_ROWS = 120 -- if the steps take more rows, only their changes of state are shown
-- If even the changes of state take more than MAX_BRIEF_ROWS rows, only the last LAST_STEPS steps
-- of the nodes involved are shown.
local MAX_BRIEF_ROWS, LAST_STEPS = 240, 30
local MAX_ARROWS = 20 -- for each step
local VALUE_COLUMNS = 56 -- the maximum width of a value in a message

--- Whether the script's steps already show a message. They do if the script's own code sent the
--- message, or sent the request that it answers.
---@param record sim.Steps
---@param message sim.Message
---@return boolean
function script.covers(record, message)
  local sender = record.sender[message.id] or message.request and record.sender[message.request.id]
  return sender ~= nil and sender.is_scripts and not message.is_folded
end

-- Whether a step starts handling a shown operation at once, so that both can share a heading.
---@param self sim.ScriptContext
---@param step sim.ScriptStep
---@return boolean
local function begins_operation(self, step)
  return self.listed[step.op] ~= nil and not step.previous
    and step.time_us - step.op.invoke_us < 1000
end

-- Returns a node's name for a heading. If the node handles another shown operation at the same time
-- as `op`, the name includes the client, as in "n1 (client 3)".
---@param self sim.ScriptContext
---@param id string
---@param op sim.Operation?
---@return string
local function name_of(self, id, op)
  for other in pairs(self.listed) do
    if op and other ~= op and other.node == op.node
      and other.invoke_us < (op.complete_us or math.huge)
      and op.invoke_us < (other.complete_us or math.huge) then
      return ("%s (client %d)"):format(id, op.process)
    end
  end
  return id
end

---@param self sim.ScriptContext
---@param op sim.Operation?
---@return sim.ScriptStep?
local function replying_step(self, op)
  local request = self.record.request_of[op]
  return request and request.reply and self.record.sender[request.reply.id]
end

---@param step sim.ScriptStep
---@return boolean
local function raises(step)
  return lists.find(step.events, function(action) return action.kind == "raise" end) ~= nil
end

-- Returns the step at which the failure shows. After an error, a node may run more steps at the
-- same instant.
---@param self sim.ScriptContext
---@param steps sim.ScriptStep[]
---@return sim.ScriptStep?
local function failing_step(self, steps)
  local anchor = self.focus.anchors[1]
  if not anchor then
    return replying_step(self, self.focus.last)
  end
  local at_anchor = lists.filter(steps, function(step)
    return step.node == anchor.node and step.time_us == anchor.time_us
  end)
  return self.focus.is_error and lists.find(at_anchor, raises) or at_anchor[#at_anchor]
end

-- Returns a draft event for each chosen step, with its heading and its lines.
---@param self sim.ScriptContext
---@param chosen sim.ChosenStep[]
---@param words sim.StepWords
---@return sim.Event[]
local function draft(self, chosen, words)
  local quotes_answer = {}
  for _, one in ipairs(chosen) do
    quotes_answer[one.step] = lists.find(one.rows, function(row)
      return row.is_resumed and one.is_quoted[row]
    end) ~= nil
  end
  return lists.map(chosen, function(one)
    local step = one.step
    one.is_racing = step.next ~= nil and name_of(self, step.node, step.op) ~= step.node
    local lines = lines_of(one, words, function(message)
      if message.is_clients then -- hide a plain "ok", which the operation's heading already shows
        return message.kind == "init_ok"
          or begins_operation(self, step) and message.request == step.message
          and step.op.result == true
      end
      return message.is_folded == true
    end, quotes_answer[step.next])
    local text = words:heading(step, name_of(self, step.node, step.op))
    if one.is_end then
      text = text .. (step.is_last_firing and " for the last time" or ", and so does its task")
    end
    if one.count > 1 then
      text = ("%s (%s more like it until %s)"):format(text, format.whole(one.count - 1),
        format.seconds(one.last_us * 1000))
    end
    return { time = step.time_us * 1000, kind = "step", text = format.clean(text),
      lines = lines[1] and lines }
  end)
end

-- Returns the distinct source lines that a step ran.
---@param self sim.ScriptContext
---@param rows sim.StepRow[]
---@return sim.Place[]?
local function places_of(self, rows)
  local places, has = {}, {}
  for _, row in ipairs(rows) do
    if row.line and not has[row.line .. row.file] then
      has[row.line .. row.file] = true
      table.insert(places, { file = self.source:name(row.file), line = row.line })
    end
  end
  return places[1] and places
end

---@param step sim.ScriptStep
---@param is_drawn table<sim.Message, true> the messages that earlier steps have arrows for
---@return sim.Arrow[]?
local function arrows_of(step, is_drawn)
  local parts = lists.append({ step }, step.events)
  table.insert(parts, { message = step.message and step.message.reply }) -- perhaps after a wait
  local arrows = lists.map(parts, function(of)
    local message = of.message
    if message and not (is_drawn[message] or message.is_clients or message.is_folded) then
      is_drawn[message] = true
      return messages.arrow(message)
    end
  end)
  return arrows[1] and table.move(arrows, 1, MAX_ARROWS, 1, {})
end

-- Rewrites the operations' headings. A heading omits the outcome if a step shows the reply.
---@param self sim.ScriptContext
---@param is_shown table<sim.ScriptStep, true>
local function reword_operations(self, is_shown)
  local is_delayed = {} -- the operations whose arrival a later step reports
  for step in pairs(is_shown) do
    if step.op and not step.previous and not begins_operation(self, step) then
      is_delayed[step.op] = true
    end
  end
  for op, listed in pairs(self.listed) do
    local replying = replying_step(self, op)
    local has_reply = replying and is_shown[replying] and replying.op == op
      and (not op.complete_us or op.outcome ~= "info" and op.complete_us >= replying.time_us)
      and not (begins_operation(self, replying) and op.result == true)
    local text = is_delayed[op]
      and ("client %d sends %s to %s"):format(op.process, listed.request, op.node)
      or ("%s gets %s"):format(name_of(self, op.node, op), listed.request)
    if not has_reply then
      text = text .. ": " .. listed.outcome
    elseif op.commit and not op.error then
      text = text .. "; its client then commits " .. format.short(op.commit)
    end
    if not planned.is_restart(op) then
      listed.event.text = format.clean(text)
    end
  end
end

-- Returns the nodes involved in the failure. If there are fewer than two, it adds nodes from the
-- chosen steps.
---@param self sim.ScriptContext
---@param chosen sim.ChosenStep[]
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
  for _, one in ipairs(chosen) do
    if not ids[2] and ids[1] ~= one.step.node then
      table.insert(ids, one.step.node)
    end
  end
  return ids
end

---@param self sim.ScriptContext
---@param chosen sim.ChosenStep[]
---@param left_out string
---@return sim.Event[]
local function closing(self, chosen, left_out)
  local record, end_us = self.record, self.focus.end_us
  local events = lists.map(ending.states(record, involved(self, chosen), end_us), function(text)
    return { kind = "state", text = format.clean(text) }
  end)
  local notes = lists.append({ left_out, "run replay with --steps to see every line." },
    ending.gaps(record, end_us))
  table.insert(events, { kind = "note", text = table.concat(notes, " "),
    files = files_of(record, self.source) })
  return events
end

-- Chooses the steps, and fewer of them if they take too many rows.
---@param self sim.ScriptContext
---@param steps sim.ScriptStep[]
---@param words sim.StepWords
---@return sim.ChosenStep[]
---@return string # a clause that tells the reader what was left out
local function choose(self, steps, words)
  local function rows_of(chosen)
    return #layout.story(draft(self, chosen, words), layout.COLUMNS, {})
  end
  local failing = failing_step(self, steps)
  local chosen = choice.take(steps, self, failing, "firsts")
  if rows_of(chosen) <= MAX_ROWS then
    local with_races = choice.take(steps, self, failing, "races")
    return rows_of(with_races) <= MAX_BRIEF_ROWS and with_races or chosen,
      "Repeated lines are left out;"
  end
  chosen = choice.take(steps, self, failing, "changes")
  if rows_of(chosen) <= MAX_BRIEF_ROWS then
    return chosen, "This run is long, so only lines that change state are shown;"
  end
  local ids = involved(self, chosen)
  chosen = lists.filter(chosen, function(one) return lists.contains(ids, one.step.node) end)
  local last = lists.last(chosen, LAST_STEPS)
  local failed = lists.find(chosen, function(one) return one.step == failing end)
  if failed and not lists.contains(last, failed) then
    table.insert(last, 1, failed)
  end
  return last, ("This run is very long, so only the last changes on %s are shown;"):format(
    table.concat(ids, ", "))
end

--- Adds the scripts' steps to the story.
---@param self sim.ScriptContext
---@return sim.Event[] # the closing events, such as the nodes' final state; the caller sets their
---   time and appends them
function script.add_events(self)
  local run, record = self.focus.run, self.record
  local steps = lists.filter(record.list, function(step)
    local is_late_reply = step.asker and script.covers(record, step.message.request)
    return step.time_us <= self.focus.end_us and (step.is_scripts or is_late_reply)
      and (step.cause ~= "start" or step.time_us > 0)
  end)
  local words = words_of.new(run, record, self.source, VALUE_COLUMNS)
  local chosen, left_out = choose(self, steps, words)
  local drafts = draft(self, chosen, words)
  for op, listed in pairs(self.listed) do
    local request = record.request_of[op]
    self.places[listed.event] = request and request.id
    if request and op.value == nil then -- the client chose the request's fields, as for a poll
      listed.request = words.describe(request)
    end
  end
  local is_shown, is_drawn = {}, {}
  for at, one in ipairs(chosen) do
    local step, drafted = one.step, drafts[at]
    local event = begins_operation(self, step) and self.listed[step.op].event
      or assert(self.add(step.time_us, "step", drafted.text, step.node))
    event.time, event.arrows = drafted.time, arrows_of(step, is_drawn)
    event.lines, event.ran = drafted.lines, places_of(self, one.rows)
    self.places[event], is_shown[step] = step.next_id - 1 + step.number / (#record.list + 1), true
  end
  reword_operations(self, is_shown)
  return closing(self, chosen, left_out)
end

return script
