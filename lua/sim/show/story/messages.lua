--- The messages of a story: those that lead to the broken rule, those that a fault has struck
--- alone, and those that repeat while a node is stuck.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lineage = require "sim.diagnosis.lineage"
local lists = require "sim.base.lists"
local repeats = require "sim.diagnosis.repeats"

--- A message as the page draws it. Times are nanoseconds since the load began.
---@class sim.Arrow
---@field src string
---@field dest string
---@field kind string
---@field sent integer
---@field received integer? nil if it never arrived

---@alias sim.Add fun(time_us: integer, kind: string, text: string, node: string?,
---  arrows: sim.Arrow[]?)

---@class sim.MessageTeller
---@field private journal sim.Journal
---@field private add sim.Add
---@field private describe fun(message: sim.Message): string
---@field is_told table<sim.Message, true>
local Teller = {}
Teller.__index = Teller

local messages = {}

local MAX_EXCHANGES, MAX_REPEATS = 10, 3
local LATE_US = 50000 -- a story says when a message has arrived that took longer than the others

---@param message sim.Message
---@return sim.Arrow
local function arrow_of(message)
  return { src = message.src, dest = message.dest, kind = format.clean(message.kind),
    sent = message.sent_us * 1000, received = message.received_us and message.received_us * 1000 }
end

messages.arrow = arrow_of

---@param message sim.Message
---@return sim.Arrow[]
local function arrows_of(message)
  return { arrow_of(message), message.reply and arrow_of(message.reply) }
end

---@param journal sim.Journal
---@param add sim.Add
---@return sim.MessageTeller
function messages.new(journal, add)
  return setmetatable({ journal = journal, add = add, is_told = {},
    describe = fields.describer(journal.messages) }, Teller)
end

-- ", which answers ..", if the reply to a message has not been told.
---@private
---@param message sim.Message
---@param lead string
---@return string
function Teller:answer_to(message, lead)
  local reply = message.reply
  if not reply or self.is_told[reply] then
    return ""
  end
  self.is_told[reply] = true
  return (", %s answers %s"):format(lead, self.describe(reply))
end

--- Tells of a fault that has caught one message.
---@param window sim.Window
---@param message sim.Message
---@param role sim.Role? of the fault
function Teller:struck(window, message, role)
  local what, sent = self.describe(message), format.seconds(message.sent_us * 1000)
  local fates = { lost = "is lost", copied = "will come again" }
  self.is_told[message] = true
  self.add(message.sent_us, "fault", ("%s: %s's %s to %s %s"):format(window.fault, message.src,
    what, message.dest, fates[role] or "waits"), message.src, { arrow_of(message) })
  if message.received_us and message.received_us >= window.to_us then
    local answer = role ~= "copied" and self:answer_to(message, "and") or ""
    self.add(message.received_us, "fault", ("%s gets the %s %s that %s sent at %s%s"):format(
      message.dest, role == "copied" and "copy of the" or "late", what, message.src, sent, answer),
      message.dest, answer ~= "" and { arrow_of(message.reply) } or nil)
  end
end

--- Tells the messages that lead to some events, each request with its reply.
---@param anchors sim.Anchor[]
---@param run sim.Run
function Teller:causes(anchors, run)
  local count = 0
  for _, found in ipairs(lineage.trace(self.journal, anchors, run)) do
    local message = found.request and not self.is_told[found.request] and found.request or found
    if not self.is_told[message] and not self.is_told[found] and count < MAX_EXCHANGES then
      self.is_told[message], count = true, count + 1
      local answer = self:answer_to(message, "which")
      local last = answer ~= "" and message.reply or message
      local is_late = last.received_us
        and last.received_us - message.sent_us > LATE_US + 4000 * run.layout.max_latency
      self.add(message.sent_us, "message", ("%s sends %s to %s%s%s"):format(message.src,
        self.describe(message), message.dest, answer,
        is_late and "; that arrives at " .. format.seconds(last.received_us * 1000) or ""),
        message.src, answer ~= "" and arrows_of(message) or { arrow_of(message) })
    end
  end
end

--- Tells what goes on while a node is stuck.
---@param node string
---@param from_us integer
function Teller:stuck(node, from_us)
  local describe = fields.describer({}) -- what repeats has become the usual
  local found = repeats.find(self.journal, node, from_us)
  for i = 1, math.min(#found, MAX_REPEATS) do
    local last = found[i].last
    local answer = last.reply and ", which answers " .. describe(last.reply)
      or last.body.msg_id and last.received_us and ", which does not answer" or ""
    self.add(found[i].first_us, "message", ("%s times from here on, %s sends %s to %s%s"):format(
      format.whole(found[i].count), last.src, describe(last), last.dest, answer), last.src,
      arrows_of(last))
  end
  local is_heard = lists.filter(self.journal.messages, function(message)
    return message.src == node and message.sent_us >= from_us and not message.is_clients
  end)[1]
  if self.journal.messages[1] and not is_heard then
    self.add(from_us, "message", node .. " sends nothing to other servers from here on", node)
  end
end

return messages
