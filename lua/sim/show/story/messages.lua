--- Adds messages to a story. It shows those that differ from a passing run, those that led to the
--- failure, and those that a fault targeted. It also shows requests to services, and the messages
--- that repeat while a node is stuck.

local faults = require "sim.nemesis.faults"
local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lineage = require "sim.diagnosis.lineage"
local lists = require "sim.base.lists"
local repeats = require "sim.diagnosis.repeats"
local value = require "sim.base.value"

--- A message as the HTML report draws it. Times are nanoseconds since the load began.
---@class sim.Arrow
---@field id integer? the message's id in the journal
---@field src string
---@field dest string
---@field kind string
---@field sent integer
---@field received integer? nil if it never arrived
---@field drop sim.DropReason? why the network dropped it

---@alias sim.Add fun(time_us: integer, kind: string, text: string, node: string?,
---  arrows: sim.Arrow[]?): sim.Event?

---@class sim.MessageWriter
---@field journal sim.Journal
---@field add sim.Add
---@field private describe fun(message: sim.Message, twin: sim.Message?): string
---@field private difference sim.Difference? how this run differs from the passing run
---@field is_added table<sim.Message, true> the messages that need no further line
---@field is_affected table<sim.Message, true> the messages whose duplicates need no line either,
---   because a fault's line or a script's step already shows them
local Writer = {}
Writer.__index = Writer

local messages = {}

local MAX_EXCHANGES, MAX_REPEATS = 10, 3
local FIRST_DIFFERENCES, LAST_DIFFERENCES = 5, 7 -- how many lines are shown at each end
local MAX_SERVICE_REQUESTS = 16
local BROADCAST_US = 1000 -- equal messages that a node sends within this time share a line
local LATE_US = 50000 -- the margin beyond the usual latency after which a message counts as late

---@param message sim.Message
---@return sim.Arrow
local function arrow_of(message)
  return { id = message.id, src = message.src, dest = message.dest,
    kind = format.clean(message.kind), sent = message.sent_us * 1000,
    received = message.received_us and message.received_us * 1000,
    drop = message.drop and message.drop.reason }
end

messages.arrow = arrow_of

---@param message sim.Message
---@return sim.Arrow[]
local function arrows_of(message)
  return { arrow_of(message), message.reply and arrow_of(message.reply) }
end

--- Whether a message, or a request with its reply, took much longer than the latency explains.
---@param taken_us integer
---@param run sim.Run
---@return boolean
function messages.is_late(taken_us, run)
  return taken_us > LATE_US + 4000 * run.layout.max_latency
end

-- Whether a message is still in the queue of a node that stays paused until the run ends.
---@param message sim.Message
---@param run sim.Run
---@return boolean
local function is_waiting(message, run)
  return not message.received_us and lists.find(run.faults, function(window)
    return faults.traits(window.fault).stopped == "paused" and window.to_us >= run.duration_us
      and lists.contains(window.silenced or {}, message.dest) and not run.counts.journal_full_us
  end) ~= nil
end

--- Says why a message between servers, or the parts of a broadcast, did not arrive.
---@param sent sim.Message[]
---@param run sim.Run
---@return string # a clause such as ", which is lost"; empty if the run has recorded no reason
function messages.fate(sent, run)
  local lost, paused, clause = {}, {}, ""
  for _, message in ipairs(sent) do
    if not message.is_clients and (message.drop or is_waiting(message, run)) then
      table.insert(message.drop and lost or paused, message.dest)
    end
  end
  if lost[1] then
    clause = ", which is lost" .. (#lost < #sent and " for " .. format.nodes(lost) or "")
  end
  return paused[1] and clause .. ", which waits for the paused " .. format.nodes(paused) or clause
end

---@param journal sim.Journal
---@param add sim.Add
---@param difference sim.Difference?
---@return sim.MessageWriter
function messages.new(journal, add, difference)
  return setmetatable({ journal = journal, add = add, is_added = {}, is_affected = {},
    difference = difference, describe = fields.describer(journal.messages) }, Writer)
end

--- Excludes a message and its duplicates, because another part of the story shows them.
---@param message sim.Message
function Writer:leave_out(message)
  self.is_added[message], self.is_affected[message] = true, true
end

--- Whether the passing run has no equal message.
---@param message sim.Message
---@return boolean
function Writer:differs(message)
  return self.difference ~= nil and self.difference.differs[message] == true
end

--- Describes a message by its kind and fields. Fields that differ from the passing run are always
--- included.
---@param message sim.Message
---@return string
function Writer:words(message)
  return self.describe(message, self:differs(message) and self.difference.twin_of(message) or nil)
end

-- Returns a clause such as ", which answers ok", and marks the reply as shown. Returns "" if there
-- is no reply, or if the story already shows it.
---@private
---@param message sim.Message
---@param lead string
---@return string
function Writer:answer_to(message, lead)
  local reply = message.reply
  if not reply or self.is_added[reply] then
    return ""
  end
  self.is_added[reply] = true
  return (", %s answers %s"):format(lead, self:words(reply))
end

--- Adds a fault that affected a single message, and that message's late arrival if there was one.
---@param window sim.Window
---@param message sim.Message
---@param role sim.Role? what the fault does to the message, such as "lost" or "copied"
function Writer:single_fault(window, message, role)
  local what, sent = self:words(message), format.seconds(message.sent_us * 1000)
  local fates = { lost = "is lost", copied = "will come again" }
  self.is_added[message], self.is_affected[message] = true, true
  self.add(message.sent_us, "fault", ("%s: %s's %s to %s %s"):format(window.fault, message.src,
    what, message.dest, fates[role] or "waits"), message.src, { arrow_of(message) })
  if message.received_us and message.received_us >= window.to_us then
    local answer = role ~= "copied" and self:answer_to(message, "and") or ""
    self.add(message.received_us, "fault", ("%s gets the %s %s that %s sent at %s%s"):format(
      message.dest, role == "copied" and "copy of the" or "late", what, message.src, sent, answer),
      message.dest, answer ~= "" and { arrow_of(message.reply) } or nil)
  end
end

-- Whether two messages are parts of one broadcast without replies.
---@param a sim.Message
---@param b sim.Message
---@return boolean
local function are_one_broadcast(a, b)
  return a.src == b.src and math.abs(b.sent_us - a.sent_us) <= BROADCAST_US
    and not (a.reply or a.request or b.reply or b.request or a.is_clients or b.is_clients)
    and fields.substance(a) == fields.substance(b)
end

-- Adds one line for all parts of a broadcast that arrived in time. Returns false, and adds nothing,
-- if the message is not one of several such parts.
---@private
---@param message sim.Message
---@param run sim.Run
---@return boolean
function Writer:broadcast(message, run)
  local parts, has_dest = {}, {}
  for id = message.id - #run.opts.nodes, message.id + #run.opts.nodes do
    local part = self.journal.by_id[id]
    if part and not self.is_added[part] and part.src ~= part.dest and part.received_us
      and not messages.is_late(part.received_us - part.sent_us, run)
      and not has_dest[part.dest] and are_one_broadcast(message, part) then
      parts[#parts + 1], has_dest[part.dest] = part, true
    end
  end
  if not (parts[2] and lists.contains(parts, message)) then
    return false
  end
  for _, part in ipairs(parts) do
    self.is_added[part] = true
  end
  self.add(message.sent_us, "message", ("%s sends %s to %s"):format(message.src,
    self:words(message), format.join(lists.map(parts, function(part) return part.dest end),
      " and ")), message.src, lists.map(parts, arrow_of))
  return true
end

-- Returns a clause that says that a message or its reply was late, or that the reply was lost.
-- Otherwise it returns "".
---@param message sim.Message
---@param last sim.Message the message itself, or its reply
---@param run sim.Run
---@return string
local function fate_of(message, last, run)
  if last.received_us and messages.is_late(last.received_us - message.sent_us, run) then
    return ("; %s arrives at %s"):format(last == message and "it" or "the reply",
      format.seconds(last.received_us * 1000))
  end
  return last ~= message and last.drop and "; the reply never arrives" or ""
end

--- Adds one line for a message and its reply, unless the story already shows the message. If
--- `found` is itself a reply, the line begins with its request.
---@param found sim.Message
---@param run sim.Run
---@return boolean # whether a line was added
function Writer:exchange(found, run)
  local request = found.request
  local message = request and not self.is_added[request] and request.reply == found and request
    or found
  -- The last two conditions skip the unreadable bytes and the handshakes of real servers.
  if self.is_added[found] or found.quoted == false or found.is_handshake then
    return false
  elseif self:broadcast(message, run) then
    return true
  end
  self.is_added[message] = true
  local answer = self:answer_to(message, "which")
  local ending = fate_of(message, answer ~= "" and message.reply or message, run)
  self.add(message.sent_us, "message", ("%s sends %s to %s%s%s"):format(message.src,
    self:words(message), message.dest, answer, ending), message.src,
    answer ~= "" and arrows_of(message) or { arrow_of(message) })
  return true
end

--- Adds the first message that differs from the passing run, and the messages that triggered it.
---@param passing sim.Passing
---@param run sim.Run
function Writer:first_difference(passing, run)
  local first = lists.find(self.difference.messages, function(one) return not one.is_clients end)
  if not first then
    return
  end
  for _, part in ipairs(self.difference.messages) do -- for a broadcast, prefer a part that arrived
    if not first.received_us and part.received_us and part.src ~= part.dest
      and are_one_broadcast(first, part) then
      first = part
    end
  end
  local twin = self.difference.twin_of(first)
  if twin and math.abs(twin.sent_us - first.sent_us) > LATE_US then
    twin = nil
  end
  local answer = self:answer_to(first, "which")
  local arrows = answer ~= "" and arrows_of(first) or { arrow_of(first) }
  local what = ("sends %s to %s%s%s"):format(self:words(first), first.dest, answer,
    first.received_us and fate_of(first, answer ~= "" and first.reply or first, run)
      or messages.fate({ first }, run))
  self.add(first.sent_us, "difference", ("the first difference: %s %s. %s, %s"):format(first.src,
    what, passing.condition,
    twin and "it sends " .. self.describe(twin, first) or "it sends no such message"),
    first.src, arrows)
  self.is_added[first] = true
  for _, cause in ipairs(lineage.triggers(self.journal, first, run)) do
    if not cause.is_clients then
      self:exchange(cause, run)
    end
  end
end

-- Adds a line that says how many differing messages are not shown. If they all belong to the
-- library's protocols, this line is hidden by default, as those messages are.
---@private
---@param list sim.Message[]
function Writer:left_out(list)
  local event = self.add(list[1].sent_us, "message",
    ("%d messages that differ from a run that passes, not shown"):format(#list))
  if event and not lists.find(list, function(message) return not message.is_folded end) then
    event["is-folded"] = true
  end
end

--- Adds the messages that differ from the passing run and may have led to the failure. If a message
--- that both runs share triggered one of them, that trigger is added too, since the node handled it
--- differently.
---@param anchors sim.Anchor[] the nodes and times at which the failure showed
---@param run sim.Run
---@param until_us number the time after which differences are mere consequences; those are added
---   only if there are few others
function Writer:differences(anchors, run, until_us)
  local is_before, lines = lineage.past(self.journal, anchors), {}
  for _, message in ipairs(self.difference.messages) do
    local is_new = not (self.is_added[message] or message.is_clients
      or lineage.is_own_share(self.journal, message)
      or message.request and self:differs(message.request) and is_before[message.request])
    if is_new and is_before[message] and (message.sent_us < until_us or #lines < FIRST_DIFFERENCES)
      and not (lines[1] and are_one_broadcast(lines[#lines], message)) then
      lines[#lines + 1] = message
    end
  end
  local left_out = #lines - FIRST_DIFFERENCES - LAST_DIFFERENCES
  for at, first in ipairs(lines) do
    if left_out > 1 and at > FIRST_DIFFERENCES and at <= FIRST_DIFFERENCES + left_out then
      if at == FIRST_DIFFERENCES + 1 then
        self:left_out(table.move(lines, at, at + left_out - 1, 1, {}))
      end
    else
      local cause = lineage.triggers(self.journal, first, run)[1]
      if cause and not cause.is_clients and not self:differs(cause) then
        self:exchange(cause, run)
      end
      self:exchange(first, run)
    end
  end
end

--- Adds the last few distinct requests to services such as lin-kv. If there are many requests and
--- some mention `key`, it considers only those.
---@param key any the key of the operations that show the failure
---@param end_us number
---@param run sim.Run
function Writer:services(key, end_us, run)
  local all = lists.filter(self.journal.messages, function(message)
    return message.is_to_service and message.sent_us <= end_us
  end)
  local border = tostring(key):find("^%d+$") and "%d" or "%w" -- key 7 may be stored as "log7"
  local word = key ~= nil
    and ("%%f[%s]%s%%f[^%s]"):format(border, (tostring(key):gsub("%p", "%%%0")), border)
  local about = lists.filter(all, function(message)
    return word and message.body.key ~= nil and value.text(message.body.key):find(word)
  end)
  about = (#all <= MAX_SERVICE_REQUESTS or not about[1]) and all or about
  local is_seen, distinct = {}, {} -- drops repeats, since a node may poll a key
  local last_changes = {} -- the last successful write or cas of each key
  for _, message in ipairs(about) do
    local text = message.src .. fields.substance(message)
      .. (message.reply and fields.substance(message.reply) or "")
    local answer, of_key = message.reply and message.reply.kind, value.text(message.body.key)
    if answer == "write_ok" or answer == "cas_ok" then -- an old write may undo a later one
      is_seen[text], last_changes[of_key] = last_changes[of_key] == text, text
    end
    distinct[#distinct + 1], is_seen[text] = not is_seen[text] and message or nil, true
  end
  for at = math.max(1, #distinct - MAX_SERVICE_REQUESTS + 1), #distinct do
    self:exchange(distinct[at], run)
  end
end

--- Adds the last messages that reached the nodes before the failure, as a guess at its cause.
---@param anchors sim.Anchor[] the nodes and times at which the failure showed
---@param run sim.Run
function Writer:causes(anchors, run)
  local left = self.difference and self.difference.messages[1] and MAX_EXCHANGES // 2
    or MAX_EXCHANGES
  for _, found in ipairs(lineage.trace(self.journal, anchors, run)) do
    if left > 0 and self:exchange(found, run) then
      left = left - 1
    end
  end
end

-- Returns the index of the first message that was sent at `time_us` or later.
---@param all sim.Message[] the messages in the order of sending
---@param time_us integer
---@return integer
local function first_sent_from(all, time_us)
  local low, high = 1, #all + 1
  while low < high do
    local middle = (low + high) // 2
    if all[middle].sent_us < time_us then
      low = middle + 1
    else
      high = middle
    end
  end
  return low
end

--- Returns the reply to a message. Without `in_reply_to`, that is the first message that the
--- receiver promptly sent back.
---@param message sim.Message
---@return sim.Message?
function Writer:sent_back(message)
  if message.reply or not message.received_us then
    return message.reply
  end
  local all = self.journal.messages
  for at = first_sent_from(all, message.received_us), #all do
    local back = all[at]
    if back.sent_us > message.received_us + LATE_US then
      break
    elseif back.src == message.dest and back.dest == message.src
      and back.sent_at > message.sent_at then
      return back
    end
  end
  return nil
end

--- Adds the messages that keep repeating while a node is stuck, and says if the node is silent.
---@param node string
---@param from_us integer
function Writer:stuck(node, from_us)
  -- an empty sample, so that no field is hidden for having a common value
  local describe = fields.describer({})
  local found = repeats.find(self.journal, node, from_us)
  for i = 1, math.min(#found, MAX_REPEATS) do
    local last = found[i].last
    local back = self:sent_back(last)
    local answer = back and (last.reply and ", which answers " or ", which sends back ")
      .. describe(back)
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
