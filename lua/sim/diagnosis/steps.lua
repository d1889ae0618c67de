--- Reads the recorded steps of scripts (core/sim/recorder/steps.h), and links each to its messages
--- and to the other steps of its task.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.Place a position in one of the user's files; its fields are nil inside the library
---@field file string?
---@field line integer?
---@field call integer? a number that identifies the function call within its task; 0 if unknown

---@alias sim.ActionKind "load"|"call"|"line"|"return"|"set"|"add"|"send"|"raise"|"cut"
---  |"update"|"request"|"sleep"|"wait"|"end"

--- One action within a step of a script, such as running a line or sending a message. The last
--- action of a step is a request, a sleep, a wait or the end of the task. Three kinds need
--- explaining. "load" is a line of the script's top level. "cut" means that the following lines
--- were not recorded, until a new line ran. "update" gives the new text of a variable that holds a
--- timer, after the timer has fired or was cancelled.
---@class sim.Action: sim.Place
---@field kind sim.ActionKind
---@field name string? the name of the variable that the action changes
---@field path string? the table indexes that follow the variable's name
---@field value string? the value as text; for "raise", the error message
---@field whole string? the text of the whole top-level variable after the change
---@field is_state boolean? true if the change outlives the current function call
---@field id integer? the id of the message that the action sends
---@field ticket integer? identifies a message that has waited at the output gate
---@field message sim.Message? the message that the action sends, unless the journal was full, or
---  the message has never passed the gate
---@field duration_us integer?

--- One step of a task: everything that it does from waking up until it waits again or ends. The
--- step's file and line are those at which the task had waited, or at which its function begins.
---@class sim.ScriptStep: sim.Place
---@field cause "start"|"message"|"reply"|"timeout"|"resume"|"timer"|"spawn"
---@field node string
---@field time_us integer when the step ran, in microseconds since the load began
---@field next_id integer the id that the next message in the cluster gets
---@field task integer?
---@field id integer? the id of the message that woke the task
---@field events sim.Action[]
---@field number integer the index of this step among all steps
---@field message sim.Message? the message that woke the task
---@field is_copy boolean true if `message` is a duplicate of a message that has arrived before
---@field is_last_firing true? true if a timer began this step, and no timer of that node and source
---   line fires later or is still pending
---@field request sim.Message? the request whose reply the task waits for after this step
---@field previous sim.ScriptStep? the previous step of the same task
---@field next sim.ScriptStep?
---@field asker sim.ScriptStep? the step that sent the request, if `message` is a reply that nobody
---   waits for any more
---@field op sim.Operation? the client's operation that the task handles
---@field is_scripts boolean whether the step involves any line or variable of the user's script

---@class sim.Steps
---@field list sim.ScriptStep[] the steps in the order in which they ran
---@field sender table<integer, sim.ScriptStep> maps the id of a message to the step that sent it
---@field request_of table<sim.Operation, sim.Message>
---@field code table<string, table<integer, true>> maps each file to the set of its executable
---   lines, as far as they are known
---@field coarse_us integer? the time from which executed lines were no longer recorded
---@field blind_us integer? the time from which variables were no longer watched
---@field full_us integer? the time from which nothing was recorded
---@field has_large_tables boolean
---@field has_lines boolean

local steps = {}

-- Maps each operation to its request message. A client sends the request at the instant when the
-- operation begins, so the node and the time identify it.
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

-- Decodes the recorded steps, and gives each message that has waited at the output gate its id.
---@param text string
---@return sim.ScriptStep[]
local function decode(text)
  local list, held = {}, {}
  for line in text:gmatch("[^\n]+") do
    local entry = assert(json.decode(line))
    if not entry.ticket then
      table.insert(list, entry)
      for _, action in ipairs(entry.events) do
        if action.ticket then
          held[action.ticket] = action
        end
      end
    elseif held[entry.ticket] then
      held[entry.ticket].id = entry.id
    end
  end
  return list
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
      action.message = sent
      if action.id then
        self.sender[action.id] = step
      end
    elseif action.kind == "request" then
      step.request = sent
    end
  end
end

-- If a step has no source line, gives it the line at which the task's previous step began to wait.
-- This is needed after a tail call such as `return node.rpc(..)`, which removes that line from the
-- stack.
---@param step sim.ScriptStep
local function inherit_place(step)
  local wait = step.previous.events[#step.previous.events]
  for _, place in ipairs(step.line and {} or lists.append({ step }, step.events)) do
    if not (place.line or place.whole) then
      place.file, place.line = wait.file, wait.line
    end
  end
end

-- Gives each action its file. The recorder names a file only when it differs from the previous
-- file.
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
  local last = {} -- the last step of each timer, by node and line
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

--- Reads the recorded steps of a run. The list is empty if the run recorded none.
---@param run sim.Run a run whose world has not been closed yet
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
  for _, step in ipairs(decode(text)) do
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
