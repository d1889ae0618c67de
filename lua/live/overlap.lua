--- Lets the services wait for many answers of NATS at once.
--
-- Each request to a service runs as a *task*, which is a coroutine. A *channel* has the method
-- `ask` of a connection, but suspends only the calling task until the answer comes to the channel's
-- inbox. The owner's loop passes each message to `take_answer`, and calls `expire` after each wait.
--
-- A task belongs to the connection on which it began. After a reconnect all its requests fail,
-- since the new server may have another bucket than the task has read from.
-- @module live.overlap

local machine = require "hearsay.machine"
local token = require "live.token"

local NO_SERVER = "the connection to NATS was lost"

---@class live.Overlap
---@field cluster table see live.cluster
---@field tasks table<thread, integer> for each task, the count of reconnects when it began
---@field count integer the number of tasks
---@field questions table<string, live.Question> by the subject of their answers
---@field channels live.Channel[]
local Overlap = {}
Overlap.__index = Overlap

---@class live.Question a request whose task waits for the answer
---@field task thread
---@field channel live.Channel
---@field sent_at number
---@field deadline number

---@class live.Channel
---@field overlap live.Overlap
---@field inbox string an answer's subject is this and the number of its request
---@field subscription string
---@field sent integer the number of requests so far
---@field heard_at number when the last answer came, or we last subscribed
local Channel = {}
Channel.__index = Channel

local overlap = {}

---@param cluster table see live.cluster
---@return live.Overlap
function overlap.new(cluster)
  return setmetatable({ cluster = cluster, tasks = {}, count = 0, questions = {}, channels = {} },
    Overlap)
end

--- Opens a channel. libnats does not say which request had no receiver, so all waiting requests of
--- a channel then fail. Give each receiver its own channel.
---@return live.Channel?
---@return string? why
function Overlap:open_channel()
  local inbox = ("%s.%s."):format(self.cluster.inbox_prefix, token())
  local channel = setmetatable({ overlap = self, inbox = inbox, subscription = inbox .. "*",
    sent = 0, heard_at = 0 }, Channel)
  table.insert(self.channels, channel)
  local ok, why = self.cluster.connection:subscribe(channel.subscription)
  return ok and channel, why
end

---@param task thread
---@param ... any
function Overlap:resume(task, ...)
  local ok, err = coroutine.resume(task, ...)
  if not ok then
    error(debug.traceback(task, tostring(err)), 0)
  elseif coroutine.status(task) == "dead" then
    self.tasks[task], self.count = nil, self.count - 1
  end
end

--- Runs a function as a task, until it ends or first waits.
---@param fn function
function Overlap:spawn(fn)
  local task = coroutine.create(fn)
  self.tasks[task], self.count = self.cluster.connection:reconnects(), self.count + 1
  self:resume(task)
end

---@param task thread
---@return boolean
function Overlap:is_cut_off(task)
  return self.tasks[task] ~= self.cluster.connection:reconnects()
end

--- Sends a request and waits for the answer. Outside a task, this blocks the process.
---@param subject string
---@param text string
---@param seconds number
---@param headers? table<string, string>
---@return string? answer
---@return string? why there is none
---@return boolean? is_nobody true if a request on this channel had no receiver
---@return boolean? is_denied true if a permission is known to be missing
function Channel:ask(subject, text, seconds, headers)
  local owner, task = self.overlap, coroutine.running()
  local connection = owner.cluster.connection
  if not owner.tasks[task] then
    return connection:ask(subject, text, seconds, headers)
  elseif owner:is_cut_off(task) then
    return nil, NO_SERVER
  end
  self.sent = self.sent + 1
  local inbox, now = self.inbox .. self.sent, machine.now()
  local ok, why = connection:send(subject, text, inbox, headers)
  if not ok then
    return nil, why
  end
  owner.questions[inbox] = { task = task, channel = self, sent_at = now, deadline = now + seconds }
  return coroutine.yield()
end

-- A server drops a subscription that it no longer permits, and does not restore it with the
-- permission. So we subscribe again whenever a channel has been silent for a whole request.
---@param since number
function Channel:renew_if_silent(since)
  if self.heard_at < since then
    local connection = self.overlap.cluster.connection
    self.heard_at = machine.now()
    connection:unsubscribe(self.subscription)
    connection:subscribe(self.subscription)
  end
end

--- Handles a message if it has come to a channel's inbox, and resumes the task that waits for it.
---@param subject string
---@param text string
---@return boolean is_answer
function Overlap:take_answer(subject, text)
  local question, prefix = self.questions[subject], self.cluster.inbox_prefix
  if question then
    self.questions[subject], question.channel.heard_at = nil, machine.now()
    self:resume(question.task, text)
  end
  return subject:sub(1, #prefix) == prefix
end

--- Fails the requests that can no longer get an answer.
function Overlap:expire()
  local connection, now = self.cluster.connection, machine.now()
  local has_no_receiver, failed = {}, {}
  for _, channel in ipairs(self.channels) do
    has_no_receiver[channel] = connection:had_no_receiver(channel.subscription)
  end
  local has_server = connection:server() ~= nil
  for inbox, question in pairs(self.questions) do
    if not has_server or self:is_cut_off(question.task) then
      failed[inbox] = NO_SERVER
    elseif has_no_receiver[question.channel] then
      failed[inbox] = "nobody answers"
    elseif now > question.deadline then
      failed[inbox] = "no answer in time"
      question.channel:renew_if_silent(question.sent_at)
    end
  end
  for inbox, why in pairs(failed) do -- a second loop, since a task may ask again
    local question = self.questions[inbox]
    self.questions[inbox] = nil
    self:resume(question.task, nil, why, has_no_receiver[question.channel])
  end
end

return overlap
