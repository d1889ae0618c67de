--- Describes a step of a script: a heading that says what woke the task, and a text for what each
--- line then did.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"

---@class sim.StoryLine
---@field text string the source of the line, or else what it did
---@field line integer?
---@field file string? the file's short name; nil for the node's script
---@field is-change true? true if the line changed the node's state
---@field is-source true? true if `text` is the line's source
---@field values string? what a quoted line did
---@field brief string? a shorter `values` that omits what the source shows, if the line only sends

---@class sim.StepWords
---@field private run sim.Run
---@field private record sim.Steps
---@field source sim.Source
---@field describe fun(message: sim.Message): string
local Words = {}
Words.__index = Words

local words = {}

---@param run sim.Run
---@param record sim.Steps
---@param source sim.Source
---@param columns integer the maximum width of a value in a message
---@return sim.StepWords
function words.new(run, record, source, columns)
  return setmetatable({ run = run, record = record, source = source,
    describe = fields.describer({}, columns) }, Words)
end

-- Shortens a recorded value: a reply loses its `in_reply_to`, and an error keeps only its name. The
-- step's heading already shows the message.
---@param value string
---@return string
local function without_noise(value)
  return (value:gsub("^({[^{}]-)in_reply_to = %d+, (.*[^.])}$", "%1%2, ..}")
    :gsub('^{code = %d+, definite = %a+, (name = "[%w_]+"), text = .*}$', "{%1, ..}"))
end

--- Whether a step begins with a message that was delayed or copied.
---@param step sim.ScriptStep
---@param run sim.Run
---@return boolean
function words.is_late(step, run)
  return step.message ~= nil
    and (step.is_copy or messages.is_late(step.time_us - step.message.sent_us, run))
end

---@private
---@param place sim.Place
---@return string
function Words:at(place)
  local file = self.source:name(place.file)
  return place.line and (" at %s%d"):format(file and file .. ":" or "line ", place.line) or ""
end

---@private
---@param step sim.ScriptStep
---@return string
function Words:arrival(step)
  local message = step.message
  if not message then
    return "a message"
  end
  local text = (message.summary or self.describe(message))
    .. (message.is_clients and "" or " from " .. message.src)
  text = step.is_copy and "a copy of " .. text or text
  if words.is_late(step, self.run) then
    text = ("%s, sent at %s"):format(text, format.seconds(message.sent_us * 1000))
  end
  if step.cause == "message" and message.request and not step.is_scripts then
    return text .. ", but no task waits for it"
  end
  return text
end

--- Returns a step's heading, which says what woke the task.
---@param step sim.ScriptStep
---@param who string? the name to use in place of the node's id
---@return string
function Words:heading(step, who)
  local cause, previous = step.cause, step.previous
  who = who or step.node
  if cause == "start" then
    return who .. " starts"
  elseif cause == "message" or cause == "reply" then
    return ("%s gets %s"):format(who, self:arrival(step))
  elseif not previous then
    local what = cause == "timer" and "timer" or "task"
    local start = cause == "spawn" and not step.line and step.events[1] or step
    return ("%s: %s %s"):format(who, start.line and "the " .. what .. self:at(start)
      or ("a library %s"):format(what), cause == "timer" and "fires" or "starts")
  elseif cause == "timeout" then
    local request = previous.request
    local is_reply_lost = request and request.reply and request.reply.drop
    return ("%s: %s times out after %s%s"):format(who,
      request and ("its %s to %s"):format(request.kind, request.dest)
      or "the wait" .. self:at(step), format.seconds((step.time_us - previous.time_us) * 1000),
      is_reply_lost and "; it arrived, but the reply is lost" or "")
  end
  return ("%s: the %s%s ends"):format(who, previous.events[#previous.events].kind, self:at(step))
end

-- Describes the sending of one message, or of equal messages to several nodes.
---@private
---@param sent sim.Message[]
---@return string
---@return string # a shorter text, for use beside the source line
function Words:sending(sent)
  local first = sent[1]
  local receivers = format.nodes(lists.map(sent, function(message) return message.dest end))
  local fate = messages.fate(sent, self.run)
  local text = self.describe(first)
  local body = text:match(" {.*") or ""
  if first.request and not sent[2] then
    return "replies " .. text .. fate, "replies" .. body .. fate
  end
  return ("sends %s to %s%s"):format(text, receivers, fate), "to " .. receivers .. fate
end

---@private
---@param action sim.Action
---@param step sim.ScriptStep
---@return string
function Words:effect(action, step)
  local kind = action.kind
  local value = without_noise(action.value or "")
  if kind == "set" or kind == "add" then
    return ("%s%s %s %s"):format(action.name, action.path, kind == "set" and "=" or "gains", value)
  elseif kind == "return" then
    return "returns " .. value
  elseif kind == "raise" then
    return "the task ends with an error: " .. action.value
  elseif kind == "sleep" then
    return "sleeps for " .. format.seconds(action.duration_us * 1000)
  elseif kind == "wait" then
    return (step.next or self.record.full_us) and "waits" or "waits, and is not woken in this run"
  end
  return kind == "cut" and "(a long step: later iterations were not recorded)" or "sends a message"
end

---@param a sim.Message?
---@param b sim.Message?
---@return boolean
function words.are_one_broadcast(a, b)
  return a ~= nil and b ~= nil and a.dest ~= b.dest and fields.substance(a) == fields.substance(b)
end

-- Describes a row's actions. If they are a single send, it also returns a shorter description.
---@private
---@param actions sim.Action[]
---@param step sim.ScriptStep
---@return string[]
---@return string? brief
function Words:effects(actions, step)
  local texts, sent, brief = {}, {}, nil
  for at, action in ipairs(actions) do
    if action.message then
      table.insert(sent, action.message)
      if not words.are_one_broadcast(sent[1], actions[at + 1] and actions[at + 1].message) then
        texts[#texts + 1], brief = self:sending(sent)
        sent = {}
      end
    else
      table.insert(texts, self:effect(action, step))
    end
  end
  return texts, not texts[2] and brief or nil
end

-- Whether a returned value need not be shown, because the row already shows a message, or its
-- source is a literal such as `return true`.
---@private
---@param action sim.Action
---@param row sim.StepRow
---@return boolean
function Words:is_obvious(action, row)
  if action.kind ~= "return" then
    return false
  end
  return lists.find(row.actions, function(other) return other.message end) ~= nil
    or self.source:at(row).quote:gsub(" ", ""):gsub("%-%-.*", "")
      == "return" .. action.value:gsub(" ", "")
end

-- Returns a note on the branch that a condition took, such as "true" or "the loop ends"; nil if the
-- next row makes it obvious. The recording has only the line that ran next. If that does not prove
-- the condition's value, the note is "continues at line N".
---@private
---@param row sim.StepRow
---@param has_gap boolean?
---@return string?
function Words:outcome(row, has_gap)
  local code, after, is_adjacent = self.source:at(row), self.source:after(row)
  local has_body = code.shape == "block" and is_adjacent and row.to ~= after + 1
  if row.to == 0 then
    return "the function ends"
  elseif row.to == after and not has_gap then
    return nil
  elseif has_body and row.to == after then
    return code.keyword ~= "for" and "true" or nil
  elseif has_body or code.shape == "guard" then
    return (code.keyword == "for" or code.keyword == "while") and "the loop ends" or "false"
  end
  return "continues at line " .. row.to
end

--- Returns the story's line for a row, showing the given actions.
---@param row sim.StepRow
---@param actions sim.Action[]
---@param step sim.ScriptStep
---@param is_quoted boolean?
---@param has_gap boolean? whether the line that ran next is not the next line shown
---@return sim.StoryLine
function Words:line(row, actions, step, is_quoted, has_gap)
  local code = self.source:at(row)
  local texts, brief = self:effects(lists.filter(actions, function(action)
    return not self:is_obvious(action, row)
  end), step)
  local line = { line = row.line, file = self.source:name(row.file),
    ["is-change"] = lists.find(actions, function(action) return action.is_state end) and true }
  if not (is_quoted and row.line) then
    line.text = format.clean(table.concat(texts, "; "))
    return line
  end
  if code.is_branch and row.to and not texts[1] then
    texts[1] = self:outcome(row, has_gap)
  end
  line.text, line["is-source"] = code.quote, true
  line.values = texts[1] and format.clean(table.concat(texts, "; "))
  line.brief = code.is_send and brief and format.clean(brief) or nil
  return line
end

return words
