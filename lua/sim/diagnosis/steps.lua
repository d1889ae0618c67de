--- Reads the steps that the host has recorded of scripts (core/sim/recorder/steps.h), and links each to its
--- messages and to the step that has caused it.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Place in one of the user's files; both fields are nil inside the library
---@field file string?
---@field line integer?

---@alias sim.ActionKind "line"|"set"|"add"|"send"|"spawn"|"after"|"every"|"raise"|"local"
---  |"wake"|"request"|"sleep"|"wait"|"end"

--- One thing that a step does. Its last one is a request, a sleep, a wait or the end of the task.
--- Only the first few lines that it runs are recorded.
---@class sim.Action: sim.Place
---@field kind sim.ActionKind
---@field within integer? of "line": where its function begins
---@field name string? of a variable
---@field path string? the indexes that follow the name
---@field value string? as text; of "raise", the error
---@field whole string? the variable after the change
---@field is_float boolean?
---@field is_message boolean? the local is the handler's message
---@field id integer? of the message that it sends
---@field message sim.Message? the same, unless the journal is full
---@field serial integer? of the task or timer that it makes or wakes
---@field duration_us integer?

--- Its place is where the task has waited, or where its function begins.
---@class sim.ScriptStep: sim.Place
---@field cause "start"|"message"|"reply"|"timeout"|"resume"|"timer"|"spawn"
---@field node string
---@field time_us integer since the load began
---@field next_id integer of the next message in the cluster
---@field task integer?
---@field timer integer?
---@field id integer? of the message that has woken it
---@field events sim.Action[]
---@field uses string[] the variables that its functions name
---@field is_cut boolean? it did more
---@field number integer its place among all steps
---@field message sim.Message? that has woken it
---@field is_copy boolean that message has arrived before
---@field request sim.Message? whose reply it then waits for
---@field previous sim.ScriptStep? of its task
---@field next sim.ScriptStep?
---@field parent sim.ScriptStep? that has sent its message, made or woken its task, or set
---  its one-time timer
---@field op sim.Operation? that its task handles
---@field skipping sim.Action? it changes nothing, but at this line passes one that does elsewhere
---@field is_scripts boolean whether any line or variable of the user has a part in it

---@class sim.Steps
---@field list sim.ScriptStep[] in their true order
---@field sender table<integer, sim.ScriptStep> by the id of a message
---@field request_of table<sim.Operation, sim.Message>
---@field coarse_us integer? from then on, changes have no lines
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
---@param makers table<integer, sim.ScriptStep> by serial
local function link_actions(self, step, journal, makers)
  local sent
  step.is_scripts = step.line ~= nil
  for _, action in ipairs(step.events) do
    step.is_scripts = step.is_scripts or action.line ~= nil or action.whole ~= nil
    if action.kind == "send" then
      sent = journal.by_id[action.id]
      action.message, self.sender[action.id] = sent, step
    elseif action.kind == "spawn" or action.kind == "after" or action.kind == "wake" then
      makers[action.serial] = step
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

---@param step sim.ScriptStep
---@param changes table<string, table<integer, true>> by file, the lines that ever change a variable
---@return sim.Action?
local function skipping_of(step, changes)
  if not step.message or lists.find(step.events, function(action) return action.whole end) then
    return nil
  end
  local trail = lists.filter(step.events, function(action) return action.kind == "line" end)
  for at, action in ipairs(trail) do
    local after = trail[at + 1]
    local is_jump = after and after.within == action.within and after.line > action.line
    for line = action.line, is_jump and after.line - 1 or action.line do
      if changes[action.file] and changes[action.file][line] then
        return action
      end
    end
  end
end

---@param list sim.ScriptStep[]
local function mark_skipping(list)
  local changes = {}
  for _, step in ipairs(list) do
    for _, action in ipairs(step.events) do
      if action.whole and action.line then
        changes[action.file] = changes[action.file] or {}
        changes[action.file][action.line] = true
      end
    end
  end
  for _, step in ipairs(list) do
    step.skipping = skipping_of(step, changes)
  end
end

--- Reads the record. It is empty if the run has none.
---@param run sim.Run whose world is open
---@param journal sim.Journal
---@return sim.Steps
function steps.read(run, journal)
  local text, self = run.world:steps()
  for _, name in ipairs({ "coarse_us", "blind_us", "full_us" }) do
    self[name] = self[name] > 0 and self[name] - run.start_us or nil
  end
  self.list, self.sender, self.request_of = {}, {}, requests_of(run, journal)
  local list, latest, makers, op_of, first_getter = self.list, {}, {}, {}, {}
  for op, request in pairs(self.request_of) do
    op_of[request] = op
  end
  for line in text:gmatch("[^\n]+") do
    local step = assert(json.decode(line))
    if step.cause == "reply" and list[#list].id == step.id then
      list[#list] = nil -- that task has only handed the reply over
    end
    step.number, step.time_us = #list + 1, step.time_us - run.start_us
    step.message, step.previous = journal.by_id[step.id], latest[step.task]
    step.parent = self.sender[step.id] or makers[step.timer or step.task]
    makers[step.task or 0] = nil
    step.is_copy = first_getter[step.id] ~= nil and first_getter[step.id] < step.number
    if step.id and not step.is_copy then
      first_getter[step.id] = step.number
    end
    step.op = op_of[step.message]
    if step.previous then
      step.previous.next, step.op = step, step.previous.op
      inherit_place(step)
    end
    link_actions(self, step, journal, makers)
    list[step.number], latest[step.task or 0] = step, step
  end
  mark_skipping(list)
  return self
end

return steps
