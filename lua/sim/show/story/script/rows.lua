--- Arranges a step in rows: one row for each execution of a line, with everything that the line
--- does.
---
--- For `x = f()`, the rows of `f` follow the calling row, although that row shows the later
--- assignment to `x`. The calling row moves after them only where that order would mislead: if it
--- then sends a message, or changes a variable that `f` also changed.

local lists = require "sim.base.lists"

---@class sim.StepRow: sim.Place
---@field actions sim.Action[]
---@field siblings sim.StepRow[] all rows of the same function call in this step
---@field order integer
---@field inputs sim.Action[] the latest assignments in this call to the names that the line uses
---@field loops sim.StepRow[] the current iterations of the `for` loops in this call and its callers
---@field to integer? the line that ran next in this call; 0 if the call returned; nil if unknown
---@field is_head boolean? the row is a function's header, and only receives the arguments
---@field is_next_round boolean? the row is a later iteration of a `for` in this call and step
---@field is_resumed boolean? the line began in an earlier step, and waited

---@class sim.RowBuilder
---@field source sim.Source
---@field rows sim.StepRow[]
---@field calls table<integer, sim.StepRow[]> the rows of each function call in progress
---@field count integer the number of actions processed so far
---@field changers table<string, sim.StepRow> by variable, the row that has changed it last

local SILENT = { load = true, update = true, request = true, ["end"] = true }

-- While Lua evaluates a statement of several lines, it often returns to an earlier line. This
-- returns that line's existing row in such a case, and nil if the line really runs again.
---@param call sim.StepRow[]
---@param line integer
---@param source sim.Source
---@return sim.StepRow?
local function reentered(call, line, source)
  local last = call[#call]
  if last.line == line then
    return (last.is_head or source:at(last).opens > 0) and last or nil
  end
  local end_line = source:statement_end({ file = last.file, line = line })
  for at = #call, 1, -1 do
    if call[at].line == line then
      return call[at]
    elseif call[at].line < line or call[at].line > end_line then
      return nil
    end
  end
end

---@param self sim.RowBuilder
---@param place sim.Place
---@return sim.StepRow
local function add(self, place)
  local call = self.calls[place.call or 0] or {}
  local row = { file = place.file, line = place.line, call = place.call or 0, actions = {},
    siblings = call, order = self.count }
  self.rows[#self.rows + 1], call[#call + 1], self.calls[place.call or 0] = row, row, call
  return row
end

---@param self sim.RowBuilder
---@param action sim.Action
local function enter_line(self, action)
  local call = self.calls[action.call]
  if self.source:at(action).is_empty then
    return
  end
  local row = call and reentered(call, action.line, self.source)
  if row then
    row.is_head, row.to, call[#call + 1] = nil, nil, row
    return
  elseif call then
    call[#call].to = action.line
  end
  local is_next_round = call and self.source:at(action).keyword == "for"
    and call[#call].line >= action.line
    and lists.find(call, function(earlier) return earlier.line == action.line end) ~= nil
  add(self, action).is_next_round = is_next_round
end

-- Returns the row that an action belongs to: that of its line, or of a multi-line statement that
-- ends on its line. If there is none, it adds a row.
---@param self sim.RowBuilder
---@param action sim.Action
---@return sim.StepRow
local function row_of(self, action)
  local call = (action.call or 0) > 0 and self.calls[action.call]
  local last = self.rows[#self.rows]
  if not call then
    return last and last.line == action.line and last.file == action.file and last
      or add(self, action)
  elseif call[#call].line == action.line then
    return call[#call]
  end
  for at = #call, 1, -1 do
    if not call[at].is_head and self.source:statement_end(call[at]) == action.line then
      return call[at]
    end
  end
  return add(self, action)
end

---@param self sim.RowBuilder
---@param action sim.Action
local function take(self, action)
  local call = self.calls[action.call]
  if action.kind == "return" and call then
    call[#call].to = 0
  elseif action.kind == "cut" then
    self.calls = {}
  end
  local is_self = action.name == "self" and action.path == "" and not action.is_state
  if is_self or action.kind == "return" and not action.value then
    return
  end
  local row = row_of(self, action)
  table.insert(row.actions, action)
  if action.kind == "send" and (row.is_resumed or self.source:at(row).opens == 0) then
    row.order = self.count
  elseif action.is_state then
    if (self.changers[action.name] or row).order > row.order then
      row.order = self.count
    end
    self.changers[action.name] = row
  end
end

-- Sets each row's `inputs`, the latest assignments to the names that its line uses, and its
-- `loops`, the `for` loops that enclose it.
---@param rows sim.StepRow[]
---@param source sim.Source
local function link_inputs(rows, source)
  local by_call, loops = {}, {}
  for _, row in ipairs(rows) do
    local code, latest = source:at(row), by_call[row.siblings] or {}
    loops = lists.filter(loops, function(loop)
      return loop.call < row.call or loop.siblings == row.siblings and loop.line ~= row.line
    end)
    if code.keyword == "for" then
      table.insert(loops, row)
    end
    by_call[row.siblings], row.loops = latest, loops
    row.inputs = lists.map(code.names, function(name) return latest[name] end)
    for _, action in ipairs(row.actions) do
      if action.path == "" then
        latest[action.name] = action
      end
    end
  end
end

---@param step sim.ScriptStep
---@param source sim.Source
---@return sim.StepRow[]
return function(step, source)
  local self = { source = source, rows = {}, calls = {}, count = 0, changers = {} }
  if step.previous and step.line then
    add(self, step).is_resumed = true
  end
  for at, action in ipairs(step.events) do
    self.count = at
    if action.kind == "call" then
      self.calls[action.call] = nil
      add(self, action).is_head = true
    elseif action.kind == "line" then
      enter_line(self, action)
    elseif not SILENT[action.kind] then
      take(self, action)
    end
  end
  table.sort(self.rows, function(a, b) return a.order < b.order end)
  link_inputs(self.rows, source)
  return lists.filter(self.rows, function(row)
    local code = source:at(row)
    local is_after_sleep = row.is_resumed and step.cause == "resume" and not code.is_branch
    return row.actions[1] or not (row.is_head or is_after_sleep or code.is_empty)
  end)
end
