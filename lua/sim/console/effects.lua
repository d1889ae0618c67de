--- Shows the messages and the log lines that a step has caused.

local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local layout = require "cli.layout"

local MAX_MESSAGES, MAX_LOG_LINES = 12, 12
local ENTRY = '{"time":(%d+),"event":"(%a+)","id":(%d+),[^{]*()[^\n]*()}\n'
local ENTRIES_PER_LOOK = 1000 -- how many entries are read between checks for Ctrl-C
local NOT_ARRIVED = " (not arrived)"

---@class sim.console.Effects
---@field nodes table the cluster, from hearsay.testing
---@field journal string[] chunks of the message journal that have not been shown yet
---@field shown_bytes table<string, integer> how much of each node's log has been shown
local Effects = {}
Effects.__index = Effects

local effects = {}

--- Begins to watch a cluster.
---@param nodes table
---@return sim.console.Effects
function effects.watch(nodes)
  local self = setmetatable({ nodes = nodes, journal = {}, shown_bytes = {} }, Effects)
  function nodes.on_journal(text)
    table.insert(self.journal, text)
  end
  return self
end

-- Whether a message is from or to a client. These are not listed, since the user typed the requests
-- and sees the replies as return values.
---@param text string
---@param from integer where a message begins
---@return boolean
local function is_of_client(text, from)
  local src, dest = text:match('^{"src":"(.-)","dest":"(.-)"', from)
  return src ~= nil and (src:find("^c%d+$") or dest:find("^c%d+$")) ~= nil
end

---@param seconds number
---@param line string
---@param note string
---@param width integer
---@return string
local function message_line(seconds, line, note, width)
  local message, text = json.decode(line, false, true), line
  if message then
    local kind = message.body.type
    message.body.type, message.body.msg_id, message.body.in_reply_to = nil, nil, nil
    text = ("%s -> %s %s%s"):format(message.src, message.dest, kind,
      next(message.body) and " " .. json.encode(message.body, true) or "")
  end
  return layout.cut(layout.clean(("%9.3f %s"):format(seconds, text)), width - #note) .. note
end

-- Iterates over a journal's entries. It stops at Ctrl-C, since a long step's journal takes seconds
-- to read.
---@param text string
---@return fun(): ...
local function entries(text)
  local next_entry, count = text:gmatch(ENTRY), 0
  return function()
    count = count + 1
    if count % ENTRIES_PER_LOOK ~= 0 or not interrupts.is_pending() then
      return next_entry()
    end
  end
end

-- Returns a line for each of the first few new messages, except those of clients. A line has the
-- time of arrival, or the time of sending if the message has not arrived.
---@private
---@param width integer
---@return string[]
function Effects:message_lines(width)
  local text, arrived, lines, count = table.concat(self.journal), {}, {}, 0
  self.journal = {}
  for _, event, id in entries(text) do
    arrived[id] = arrived[id] or event == "recv"
  end
  for time_us, event, id, from, after in entries(text) do
    if (event == "recv" or not arrived[id]) and not is_of_client(text, from) then
      count = count + 1
      lines[count] = count <= MAX_MESSAGES and message_line((time_us - self.nodes.start_us) / 1e6,
        text:sub(from, after - 1), arrived[id] and "" or NOT_ARRIVED, width) or nil
    end
  end
  if interrupts.is_pending() then
    return { "  interrupted; nodes:sent() returns the messages" }
  elseif count > MAX_MESSAGES then
    local is_all = (self.nodes.world:counts().journal_full_us or 0) == 0
    table.insert(lines, ("  and %s%s; nodes:sent() returns them"):format(
      is_all and "" or "at least ", format.count(count - MAX_MESSAGES, "more message")))
  end
  return lines
end

---@private
---@return string[]
function Effects:log_lines()
  local lines, count, cut_id = {}, 0, nil
  for _, id in ipairs(self.nodes.ids) do
    local news = self.nodes.world:log(id, self.shown_bytes[id])
    self.shown_bytes[id] = (self.shown_bytes[id] or 0) + #news
    for line in news:gmatch("[^\n]+") do
      count = count + 1
      lines[count] = count <= MAX_LOG_LINES and line or nil
      cut_id = cut_id or count > MAX_LOG_LINES and id
    end
  end
  if cut_id then
    table.insert(lines, ("  and %s; nodes:log(%q) returns that node's log"):format(
      format.count(count - MAX_LOG_LINES, "more log line"), cut_id))
  end
  return lines
end

--- The lines for what has happened since the last call.
---@param width integer the maximum width of a message's line
---@return string[] messages
---@return string[] log
function Effects:take(width)
  self.nodes:collect_journal()
  return self:message_lines(width), self:log_lines()
end

return effects
