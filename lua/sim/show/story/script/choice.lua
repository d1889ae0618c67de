--- Chooses which steps of a script a story shows, and which source lines it quotes. It uses rules
--- rather than scores: a step is shown if it is the first to do something, changes state, or serves
--- an operation that the story shows.
---
--- A story states only what was recorded, and tests/sim/runs/story_truth_spec.lua checks that. Fix
--- a rule that shows something false, but add no new rule.

local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"
local rows_of = require "sim.show.story.script.rows"
local sorted = require "hearsay.sorted"
local words = require "sim.show.story.script.words"

---@class sim.ChosenStep
---@field step sim.ScriptStep
---@field rows sim.StepRow[]
---@field is_quoted table<sim.StepRow, boolean>
---@field shape string a key that is equal for a node's steps that take the same path through the
---   code
---@field is_brief boolean? whether the story shows only changes of state
---@field is_racing boolean? whether the task waits after this step, while its node also serves
---   another client
---@field is_end boolean? whether this is a timer's last firing, or the task ends without running
---   another line
---@field is_shown boolean?
---@field count integer 1, plus the hidden steps of the same shape that follow this step
---@field last_us integer the time of the last step that `count` includes

local choice = {}

-- If a series has at least LONG_SERIES similar steps, the story shows only the first SERIES_START
-- steps and the last one.
local LONG_SERIES, SERIES_START = 6, 2

---@param message sim.Message?
---@return boolean
local function is_write(message)
  return message ~= nil and message.kind ~= "read" and message.is_to_service
end

--- Whether some actions change the state of a node, or ask a service to change its own.
---@param actions sim.Action[]
---@return boolean
local function has_change(actions)
  return lists.find(actions, function(one) return one.is_state or is_write(one.message) end) ~= nil
end

---@param actions sim.Action[]
---@param kind sim.ActionKind
---@return boolean
local function has_kind(actions, kind)
  return lists.find(actions, function(one) return one.kind == kind end) ~= nil
end

---@param place sim.Place
---@return string
local function key_of(place)
  return (place.file or "") .. ":" .. (place.line or "")
end

-- Returns a key for each thing that goes wrong in a step, such as a time-out or a lost message. The
-- key includes the node and the line.
---@param step sim.ScriptStep
---@param run sim.Run
---@return string[]
local function mishaps_of(step, run)
  local found = {}
  local function note(condition, name, place)
    if condition then
      table.insert(found, ("%s %s %s"):format(name, step.node, key_of(place)))
    end
  end
  note(step.cause == "timeout", "timeout", step)
  note(step.asker, "unawaited", step.asker and step.asker.events[#step.asker.events])
  note(words.is_late(step, run), step.is_copy and "copy" or "late",
    step.line and step or step.events[1])
  for _, action in ipairs(step.events) do
    note(action.message and messages.fate({ action.message }, run) ~= "", "undelivered", action)
    note(action.kind == "raise" or action.kind == "wait" and not step.next, action.kind, action)
  end
  return found
end

---@param step sim.ScriptStep
---@param context sim.ScriptContext
---@return sim.ChosenStep
local function candidate(step, context)
  local rows, shape, has = rows_of(step, context.source), mishaps_of(step, context.focus.run), {}
  for _, row in ipairs(rows) do
    local part = (row.line or 0) .. (has_change(row.actions) and "!" or "")
      .. (has_kind(row.actions, "send") and ">" or "")
    if not has[part] then
      has[part], shape[#shape + 1] = true, part
    end
  end
  local is_end = step.is_last_firing or step.cause == "resume" and not (step.next or rows[1])
  lists.append(shape, { step.node, is_end and "end" or step.cause,
    step.message and step.message.kind })
  return { step = step, rows = rows, is_quoted = {}, shape = table.concat(shape, " "), count = 1,
    last_us = step.time_us, is_end = is_end }
end

-- Returns a key for a step's cause and effects, which are known even if its lines were not
-- recorded.
---@param step sim.ScriptStep
---@param run sim.Run
---@return string
local function outline_of(step, run)
  local effects = {}
  for _, action in ipairs(step.events) do
    if action.is_state then
      effects["changes " .. action.name] = true
    elseif action.message then
      effects["sends " .. action.message.kind] = true
    end
  end
  local parts = lists.append(sorted.keys(effects), mishaps_of(step, run))
  lists.append(parts, { step.node, step.cause, key_of(step), step.message and step.message.kind })
  return table.concat(parts, " ")
end

-- The recorder stops following lines at `coarse_us`, so later steps would not look like repeats of
-- earlier ones. This gives each later step the `shape` of an earlier step with the same cause and
-- effects.
---@param all sim.ChosenStep[]
---@param coarse_us integer
---@param run sim.Run
local function continue_shapes(all, coarse_us, run)
  local shapes = {} -- by outline
  for _, one in ipairs(all) do
    local outline = outline_of(one.step, run)
    if one.step.time_us + 1 < coarse_us then
      shapes[outline] = one.shape
    else
      one.shape = shapes[outline] or one.shape
    end
  end
end

-- Whether a step precedes the load, and neither it nor the handling of its reply changes state.
---@param step sim.ScriptStep
---@param focus sim.Focus
---@return boolean
local function is_early(step, focus)
  if step.time_us >= focus.from_us or has_change(step.events) then
    return false
  elseif step.request and step.next then
    return is_early(step.next, focus)
  end
  return true
end

-- Returns a key for the branch that a row takes. The key includes the condition's locals that are
-- nil. For example, `if not old or new >= old` may take the same branch with and without `old`, but
-- for different reasons, and the story should show both.
---@param row sim.StepRow
---@param to integer
---@param source sim.Source
---@return string
local function branch_of(row, to, source)
  local nils = lists.map(source:at(row).is_branch and row.inputs or {}, function(action)
    return action.value == "nil" and action.name or nil
  end)
  return ("%s>%d %s"):format(key_of(row), to, table.concat(nils, " "))
end

-- Shows each step that is the first to run a line, take a branch or go wrong in some way. Steps
-- before the load are visited last, so that an idle firing of a timer is not the one that is
-- quoted.
---@param all sim.ChosenStep[]
---@param context sim.ScriptContext
---@param is_brief boolean
local function show_firsts(all, context, is_brief)
  local is_seen, early, branches, focus = {}, {}, {}, context.focus
  local function is_first(one, key)
    local is_new = not is_seen[key]
    is_seen[key], one.is_shown = true, one.is_shown or is_new
    return is_new
  end
  -- Whether this is the first time that a node switches from its previous branch to this one.
  local function is_first_switch(one, row)
    local key = one.step.node .. key_of(row)
    local before = branches[key] or { to = row.to }
    if not row.to or before.step == one.step then
      return false
    end
    branches[key] = { to = row.to, step = one.step }
    return before.to ~= row.to
      and is_first(one, ("%s %d>%d"):format(key_of(row), before.to, row.to))
  end
  local function visit(one, shows_branches)
    for _, row in ipairs(one.rows) do
      if row.line and not row.is_next_round and (not is_brief or has_change(row.actions)) then
        local is_new_line = is_first(one, key_of(row))
        local branch = row.to or row.is_resumed and not one.step.next and 0
        local is_new_branch = shows_branches and branch
          and is_first(one, branch_of(row, branch, context.source))
        one.is_quoted[row] = shows_branches and is_first_switch(one, row) or is_new_branch
          or is_new_line
      end
      if has_kind(row.actions, "raise") and is_first(one, "error at " .. key_of(row)) then
        one.is_quoted[row] = true -- a quoted line also shows the locals that it uses
      end
    end
    for _, mishap in ipairs(mishaps_of(one.step, focus.run)) do
      is_first(one, mishap)
    end
    if one.is_end then
      is_first(one, "end " .. one.step.node .. key_of(one.step))
    end
  end
  for _, one in ipairs(all) do
    if one.is_end or not is_early(one.step, focus) then
      visit(one, true)
    elseif one.rows[2] then
      table.insert(early, one)
    end
  end
  for _, one in ipairs(early) do
    visit(one, false)
  end
end

-- Shows the steps that change state or serve a shown operation. A long series of similar steps is
-- cut to the first few and the last. Each operation starts a new series on its node, since the same
-- lines then see different values.
---@param all sim.ChosenStep[]
---@param context sim.ScriptContext
---@param is_brief boolean
local function show_changes(all, context, is_brief)
  local series, operations = {}, {}
  for _, one in ipairs(all) do
    local step = one.step
    if context.listed[step.op] and not step.previous and not is_brief then
      operations[step.node] = step.number
    end
    local sender = context.record.sender[step.id]
    local serves = context.listed[step.op] or sender and context.listed[sender.op]
    if has_change(step.events) or step.previous and is_write(step.previous.request)
      or serves and not is_brief then
      lists.add(series, one.shape .. " " .. (operations[step.node] or 0), one)
    end
  end
  for _, list in pairs(series) do
    for at, one in ipairs(list) do
      one.is_shown = one.is_shown or #list < LONG_SERIES or at <= SERIES_START or at == #list
    end
  end
end

-- For each source line whose sleeps get longer, shows the step with the longest sleep. A back-off
-- runs the same lines each time, so that step would otherwise be hidden as a repeat.
---@param all sim.ChosenStep[]
local function show_longest_sleeps(all)
  local longest = {} -- by line
  for _, one in ipairs(all) do
    for _, action in ipairs(one.step.events) do
      local before = longest[key_of(action)]
      if action.kind == "sleep" and not (before and before.duration_us >= action.duration_us) then
        longest[key_of(action)] = { duration_us = action.duration_us, grown = before and one }
      end
    end
  end
  for _, of in pairs(longest) do
    if of.grown then
      of.grown.is_shown = true
    end
  end
end

-- Shows the first of a series of similar steps if all of them are still hidden. Otherwise a node
-- would seem not to send or receive their messages, or its timer or loop would seem to stop. It
-- considers only steps after the last shown operation of the load, since earlier steps have
-- outdated values.
---@param all sim.ChosenStep[]
---@param context sim.ScriptContext
local function show_hidden_series(all, context)
  local has_operation, series, from_us = {}, {}, context.focus.from_us
  for op in pairs(context.listed) do
    has_operation[op.node] = true
    if not (op.final or op.probe) then
      from_us = math.max(from_us, op.invoke_us)
    end
  end
  local is_added = {} -- the timers and loops that have a shown step
  for _, one in ipairs(all) do
    local step = one.step
    local has_message = step.cause == "message" or has_kind(step.events, "send")
    local timer = (step.cause == "timer" or step.cause == "resume") and step.node .. key_of(step)
    if timer and one.is_shown then
      is_added[timer] = true
    end
    if one.is_shown or (has_message or is_added[timer]) and not step.op and has_operation[step.node]
      and step.time_us >= from_us then
      lists.add(series, one.shape, one)
    end
  end
  for _, list in pairs(series) do
    if #list > SERIES_START and not lists.find(list, function(one) return one.is_shown end) then
      list[1].is_shown = true
    end
  end
end

-- Shows the step at which the failure appears. It quotes the lines that set locals even if earlier
-- steps ran them, because one of those values may be the failure. If the story shows only changes
-- of state, it also quotes the step's conditions, since they decided the answer.
---@param one sim.ChosenStep
---@param source sim.Source
local function show_failing(one, source)
  local is_seen = {}
  one.is_shown = true
  for _, row in ipairs(one.rows) do
    if one.is_brief and source:at(row).is_branch and not row.is_next_round
      or lists.find(row.actions, function(set) return set.name and not set.is_state end) then
      one.is_quoted[row] = one.is_quoted[row] or not is_seen[key_of(row)]
      is_seen[key_of(row)] = true
    end
  end
end

-- Quotes the waits and the conditions of the steps that race, even if earlier steps ran them. Those
-- are the steps of a shown operation that waits while another one runs. A race lies in what each
-- of them has seen, and what it has concluded.
---@param all sim.ChosenStep[]
---@param context sim.ScriptContext
local function show_races(all, context)
  local by_op = {} ---@type table<sim.Operation, sim.ChosenStep[]>
  for _, one in ipairs(all) do
    if context.listed[one.step.op] then
      lists.add(by_op, one.step.op, one)
    end
  end
  local function has_rival(own)
    for _, other in pairs(by_op) do
      if other ~= own and other[1].step.number < own[#own].step.number
        and own[1].step.number < other[#other].step.number then
        return true
      end
    end
    return false
  end
  for _, own in pairs(by_op) do
    for _, one in ipairs(own[2] and has_rival(own) and own or {}) do
      local is_seen = {}
      for _, row in ipairs(one.is_shown and one.rows or {}) do
        if (row.is_resumed or context.source:at(row).is_branch) and not is_seen[key_of(row)] then
          one.is_quoted[row], is_seen[key_of(row)] = true, true
        end
      end
    end
  end
end

---@param steps sim.ScriptStep[] the steps up to the failure
---@param context sim.ScriptContext
---@param failing sim.ScriptStep?
---@param detail "races"|"firsts"|"changes" "firsts" does not quote the lines of racing steps again,
---   and "changes" also leaves out the lines and steps that change no state
---@return sim.ChosenStep[] # the steps to show, in the order in which they ran
function choice.take(steps, context, failing, detail)
  local all, by_step, latest, is_brief = {}, {}, {}, detail == "changes"
  for at, step in ipairs(steps) do
    all[at] = candidate(step, context)
    by_step[step], all[at].is_brief = all[at], is_brief
  end
  if context.record.coarse_us then
    continue_shapes(all, context.record.coarse_us, context.focus.run)
  end
  show_firsts(all, context, is_brief)
  show_changes(all, context, is_brief)
  show_longest_sleeps(all)
  if not is_brief then
    show_hidden_series(all, context)
  end
  if by_step[failing] then
    show_failing(by_step[failing], context.source)
  end
  for _, one in ipairs(all) do -- a shown answer or time-out also needs its request shown
    local asking = by_step[one.step.asker or one.step.previous]
    if one.is_shown and not is_brief and asking and asking.step.request then
      asking.is_shown = asking.is_shown or asking.step.cause ~= "timeout"
    end
  end
  if detail == "races" then
    show_races(all, context)
  end
  for _, one in ipairs(all) do
    local like = latest[one.shape]
    if one.is_shown then
      latest[one.shape] = one
    elseif like then
      like.count, like.last_us = like.count + 1, one.last_us
    end
  end
  return lists.filter(all, function(one) return one.is_shown end)
end

return choice
