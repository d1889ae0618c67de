--- Reads the recorded steps of scripts (core/sim/recorder/steps.h), and links each to its messages
--- and to the other steps of its task.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Place in one of the user's files; its fields are nil inside the library
---@field file string?
---@field line integer?
---@field call integer? tells apart the calls of a task that are under way; 0 if it is not known

---@alias sim.ActionKind "load"|"call"|"line"|"return"|"set"|"add"|"send"|"raise"|"cut"
---  |"update"|"request"|"sleep"|"wait"|"end"

--- One thing that a step does. Its last one is a request, a sleep, a wait or the end of the task.
--- "load" is a line of the main part. After "cut", lines are missing until a new one runs.
--- "update" only has the new text of a variable whose timer has fired or was cancelled.
---@class sim.Action: sim.Place
---@field kind sim.ActionKind
---@field name string? of a variable
---@field path string? the indexes that follow the name
---@field value string? as text; of "raise", the error
---@field whole string? a top-level variable after the change
---@field is_state boolean? the change outlives the call
---@field id integer? of the message that it sends
---@field message sim.Message? the same, unless the journal is full
---@field duration_us integer?

--- Its place is where the task has waited, or where its function begins.
---@class sim.ScriptStep: sim.Place
---@field cause "start"|"message"|"reply"|"timeout"|"resume"|"timer"|"spawn"
---@field node string
---@field time_us integer since the load began
---@field next_id integer of the next message in the cluster
---@field task integer?
---@field id integer? of the message that has woken it
---@field events sim.Action[]
---@field number integer its place among all steps
---@field message sim.Message? that has woken it
---@field is_copy boolean that message has arrived before
---@field is_last_firing true? no timer with its function fires later or is still pending
---@field request sim.Message? whose reply it then waits for
---@field previous sim.ScriptStep? of its task
---@field next sim.ScriptStep?
---@field asker sim.ScriptStep? that has asked for its message, and no longer waits for it
---@field op sim.Operation? that its task handles
---@field is_scripts boolean whether any line or variable of the user has a part in it

---@class sim.Steps
---@field list sim.ScriptStep[] in their true order
---@field sender table<integer, sim.ScriptStep> by the id of a message
---@field request_of table<sim.Operation, sim.Message>
---@field code table<string, table<integer, true>> by file, the lines known to have instructions
---@field coarse_us integer? from then on, lines were not recorded
---@field blind_us integer? from then on, variables were not watched
---@field full_us integer? from then on, nothing was recorded
---@field has_large_tables boolean
---@field has_lines boolean

local steps = {}

-- A client sends its request as it begins an operation.
---@param run sim.Run
---@param journal sim.Journal
---@return table<sim.Operation, sim.Message>
local function requests_of(run, journal)
  local sent, found = {}, {}
  for _, message in ipairs(journal.messages) do
    if message.is_clients and not message.request then
      lists.add(sent, message.dest .. " " .. message.sent_us, message)
    end
  end
  for _, op in ipairs(run.history) do
    found[op] = table.remove(sent[op.node .. " " .. op.invoke_us] or {}, 1)
  end
  return found
end

---@param self sim.Steps
---@param step sim.ScriptStep
---@param journal sim.Journal
local function link_actions(self, step, journal)
  local sent
  step.is_scripts = step.line ~= nil
  for _, action in ipairs(step.events) do
    step.is_scripts = step.is_scripts or action.whole ~= nil
      or action.line ~= nil and action.kind ~= "load"
    if action.kind == "send" then
      sent = journal.by_id[action.id]
      action.message, self.sender[action.id] = sent, step
    elseif action.kind == "request" then
      step.request = sent
    end
  end
end

-- After `return node.rpc(..)`, the stack no longer has the line at which the task waits.
---@param step sim.ScriptStep
local function inherit_place(step)
  local wait = step.previous.events[#step.previous.events]
  for _, place in ipairs(step.line and {} or lists.append({ step }, step.events)) do
    if not (place.line or place.whole) then
      place.file, place.line = wait.file, wait.line
    end
  end
end

-- The record names a file only where it changes.
---@param step sim.ScriptStep
local function fill_files(step)
  local file = step.file
  for _, action in ipairs(step.events) do
    file = action.file or file
    action.file = action.line and file
  end
end

---@param self sim.Steps
---@param run sim.Run
local function mark_last_firings(self, run)
  local last = {} -- by node and line
  for _, step in ipairs(self.full_us and {} or self.list) do
    if step.cause == "timer" and step.line then
      last[step.node .. ":" .. step.line] = step
    end
  end
  for _, step in pairs(last) do
    step.is_last_firing = not lists.find(select(3, run.world:timers(step.node)), function(wait)
      return wait.kind == "timer" and wait.line == step.line
    end) or nil
  end
end

--- Reads the record. It is empty if the run has none.
---@param run sim.Run whose world is open
---@param journal sim.Journal
---@return sim.Steps
function steps.read(run, journal)
  local text, self, code = run.world:steps()
  self.code = {}
  for line, file in code:gmatch("(%d+) ([^\n]*)") do
    self.code[file] = self.code[file] or {}
    self.code[file][tonumber(line)] = true
  end
  for _, name in ipairs({ "coarse_us", "blind_us", "full_us" }) do
    self[name] = self[name] > 0 and self[name] - run.start_us or nil
  end
  self.list, self.sender, self.request_of = {}, {}, requests_of(run, journal)
  local list, latest, op_of, first_getter = self.list, {}, {}, {}
  for op, request in pairs(self.request_of) do
    op_of[request] = op
  end
  for line in text:gmatch("[^\n]+") do
    local step = assert(json.decode(line))
    fill_files(step)
    step.number, step.time_us = #list + 1, step.time_us - run.start_us
    step.message, step.previous = journal.by_id[step.id], latest[step.task]
    local request = step.cause == "message" and step.message and step.message.request
    step.asker = request and self.sender[request.id] or nil
    step.is_copy = first_getter[step.id] ~= nil and first_getter[step.id] < step.number
    if step.id and not step.is_copy then
      first_getter[step.id] = step.number
    end
    step.op = op_of[step.message]
    if step.previous then
      step.previous.next, step.op = step, step.previous.op
      inherit_place(step)
    end
    link_actions(self, step, journal)
    list[step.number], latest[step.task or 0] = step, step
  end
  mark_last_firings(self, run)
  return self
end

return steps
