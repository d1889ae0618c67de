--- Decodes the replies to the reads of a set. In a long run, such a reply lists thousands of values
--- and usually begins with the text of the node's previous reply. Only the rest is decoded then.
---
--- Any other reply is declined, and the client decodes it as usual. The result is the same.

local json = require "hearsay.json"
local reads = require "sim.base.reads"

--- The longest list that a node has sent, among those that each extended the previous list.
---@class sim.SentList
---@field values integer[] shared by the node's reads, see sim.base.reads
---@field text string the list as the node wrote it, without the closing bracket

---@class sim.SetReplies
---@field private field string the name of the list in a reply
---@field private check fun(body: table): string? the schema of a reply
---@field private sent table<string, sim.SentList> by node
---@field private counts table<table, integer> maps an empty list that stands in for a result to
---   the length of that result
local SetReplies = {}
SetReplies.__index = SetReplies

local set_replies = {}

---@param rules table a built-in workload of sim.workloads.set
---@return sim.SetReplies
function set_replies.new(rules)
  return setmetatable({ field = next(rules.operations.read.reply), check = rules.checks.read,
    sent = {}, counts = {} }, SetReplies)
end

--- Splits a line that has a single list, if that list begins with the text `known`.
---@param line string
---@param known string
---@return string? rest # the rest of the list, without the closing bracket
---@return string? others # the line with an empty list
local function split(line, known)
  local open = line:find("[", 1, true)
  local close = open and line:find("]", open, true)
  if not close or line:find("[", open + 1, true) or line:find(known, open, true) ~= open then
    return nil
  end
  return line:sub(open + #known, close - 1), line:sub(1, open) .. line:sub(close)
end

--- Appends the values that a text adds to a list, provided that they are all integers.
---@param sent sim.SentList
---@param rest string
---@return boolean # false if the list is unchanged because the text is no such continuation
local function extend(sent, rest)
  -- The 0 makes the JSON decoder insist on a comma, so that [5,12] does not extend [5,1].
  local more = json.decode((sent.values[1] and "[0 " or "[0,") .. rest .. "]", false, true)
  if not (more and reads.continues(more, {})) then
    return false
  end
  table.move(more, 2, #more, #sent.values + 1, sent.values)
  sent.text = sent.text .. rest
  return true
end

--- Returns the message in a line, with an empty list in place of the values, or nil to decline the
--- line. Call `settle` when the read has ended.
---@param node string the node that the client has asked
---@param line string
---@param msg_id integer the id of the client's request
---@return table?
function SetReplies:decode(node, line, msg_id)
  local sent = self.sent[node] or { values = {}, text = "[" }
  self.sent[node] = sent
  local rest, others = split(line, sent.text)
  if not (rest and others) then
    return nil
  end
  local message = json.decode(others, false, true)
  local body = message and message.body
  local is_reply = body and body.in_reply_to == msg_id and json.is_array(body[self.field])
  if not is_reply or self.check(body) or not extend(sent, rest) or #sent.values < reads.LONG then
    return nil
  end
  self.counts[body[self.field]] = #sent.values
  return message
end

--- Gives an operation its true result, if `decode` has put an empty list in its place.
---@param op sim.Operation
function SetReplies:settle(op)
  local count = self.counts[op.result]
  if count then
    self.counts[op.result] = nil
    reads.share(op, self.sent[op.node].values, count)
  end
end

return set_replies
