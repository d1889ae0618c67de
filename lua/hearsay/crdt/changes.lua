--- Calls a script's functions after changes, for `on_change`.
---
--- In a node they run in one task of their own, in the order of the changes. So an error or a wait
--- in one cannot reach the code that made the change. In plain Lua they run at once, after it.

-- With more waiting changes, or bytes in them, those of one key are joined.
local MAX_EXACT, MAX_BYTES = 1000, 1 << 20
local POLL = 0.05 -- seconds from one look at a set of hearsay.seen to the next

--- `old` and `new` are comparable with ==, and nil stands for no value.
---@alias hearsay.crdt.changes.Change
---| { key: string, old: any, new: any, place: integer, bytes_before: integer }

---@class hearsay.crdt.changes.Changes
---@field arguments fun(key: string, new: any, old: any): ... of a callback
---@field callbacks function[]
---@field queue table<integer, hearsay.crdt.changes.Change?> from `first` to `last`, with holes
---@field first integer
---@field last integer
---@field noted_bytes integer of the new values of all changes so far
---@field done_bytes integer the same, before the last change that was delivered
---@field latest table<string, hearsay.crdt.changes.Change?> the last waiting change of each key
---@field backlog? fun(): string?, any the next key and value that are reported before the queue
---@field is_running? boolean
---@field planned_at? number when a task was spawned that has not begun
local Changes = {}
Changes.__index = Changes
Changes.__hearsay_data = false

local changes = {}

---@param fn any
local function check_function(fn)
  if type(fn) ~= "function" then
    error("on_change: expected a function, got " .. type(fn), 4)
  end
end

-- Calls a callback. A change that a callback has caused gets no slice of its own, so that the
-- watchdog ends a callback that triggers itself for ever.
---@param is_own_slice boolean
---@param fn function
---@param ... any
local function call(is_own_slice, fn, ...)
  local dispatch = package.loaded["hearsay.dispatch"]
  if dispatch then
    if is_own_slice then
      dispatch.next_slice()
    end
    dispatch.call_back(fn, ...)
  else
    fn(...)
  end
end

--- Adds a callback.
---@param self hearsay.crdt.changes.Changes? those of the object so far
---@param fn function
---@param arguments fun(key: string, new: any, old: any): ...
---@return hearsay.crdt.changes.Changes
function changes.listen(self, fn, arguments)
  check_function(fn)
  self = self or setmetatable({ arguments = arguments, callbacks = {}, queue = {}, first = 1,
    last = 0, noted_bytes = 0, done_bytes = 0, latest = {} }, Changes)
  table.insert(self.callbacks, fn)
  return self
end

--- The arguments for an object with one plain value.
---@param _ string
---@param new any
---@param old any
---@return any, any
function changes.new_and_old(_, new, old)
  return new, old
end

--- Notes a change, unless the values are equal. Call `deliver` once the object is consistent.
---@param key string
---@param new any
---@param old any
function Changes:note(key, new, old)
  local waiting = self.latest[key]
  if new == old then
    return
  elseif waiting and (self.last - self.first >= MAX_EXACT
    or self.noted_bytes - self.done_bytes > MAX_BYTES) then
    waiting.new = new
    if new == waiting.old then
      self.queue[waiting.place], self.latest[key] = nil, nil
    end
    return
  end
  local change = { key = key, old = old, new = new, place = self.last + 1,
    bytes_before = self.noted_bytes }
  self.noted_bytes = self.noted_bytes + (type(new) == "string" and #new or 0)
  self.queue[change.place], self.latest[key], self.last = change, change, change.place
end

---@param self hearsay.crdt.changes.Changes
local function drain(self)
  self.is_running, self.planned_at = true, nil
  local last = self.last
  if self.backlog then
    for key, new in self.backlog do
      for _, fn in ipairs(self.callbacks) do
        call(true, fn, self.arguments(key, new))
      end
    end
    self.backlog = nil
  end
  while self.first <= self.last do
    local change = self.queue[self.first]
    self.queue[self.first], self.first = nil, self.first + 1
    if change then
      self.done_bytes = change.bytes_before
      if self.latest[change.key] == change then
        self.latest[change.key] = nil
      end
      for _, fn in ipairs(self.callbacks) do
        call(change.place <= last, fn, self.arguments(change.key, change.new, change.old))
      end
    end
  end
  self.done_bytes = self.noted_bytes
  self.queue, self.latest = {}, {} -- they do not shrink by themselves
end

local Running = { __close = function(self) self[1].is_running = false end }

-- Calls a function that sets `is_running`, unless it runs already.
---@param state { is_running: boolean? }
---@param fn fun(state: any)
local function run_alone(state, fn)
  if not state.is_running then
    local _ <close> = setmetatable({ state }, Running)
    fn(state)
    state.is_running = false
  end
end

--- Has the callbacks called for the noted changes.
function Changes:deliver()
  local node = package.loaded["hearsay.dispatch"] and require "hearsay"
  if self.is_running or self.first > self.last and not self.backlog then
    return
  elseif not node then
    run_alone(self, drain)
  elseif self.planned_at ~= node.now() then
    self.planned_at = node.now()
    pcall(node.spawn, run_alone, self, drain) -- without a free task, a later change tries again
  end
end

--- Notes and delivers a change of an object with one value.
---@param new any
---@param old any
function Changes:report(new, old)
  self:note("", new, old)
  self:deliver()
end

--- Calls a function for each further value of a list that only grows, such as a set of
--- hearsay.seen. The list is its own queue. A node looks at it with a timer, since any code may add
--- to it.
---@param get_values fun(): any
---@param fn function
---@return function look calls it now for the new values. Plain Lua has no timer, and must use this
function changes.follow(get_values, fn)
  check_function(fn)
  local done, state = #get_values(), {}
  local function call_for_news()
    state.is_running = true
    local last = #get_values()
    while done < #get_values() do
      done = done + 1
      call(done <= last, fn, get_values()[done])
    end
  end
  local function look()
    run_alone(state, call_for_news)
  end
  if not package.loaded["hearsay.dispatch"] then
    return look
  end
  require("hearsay").every(POLL, look)
  return function() end
end

return changes
