--- What real servers add to a story. It tells what their programs saw: connections, requests and
--- bytes. Acknowledgements and repeated segments are the kernels' business.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local segments = require "sim.server.segments"

local sockets = {}

local COLUMNS = 56 -- of a quotation
local MAX_CONNECTIONS, MAX_REQUESTS = 6, 2 -- lines; and requests of one operation
local TOGETHER_US = 500000 -- nodes that meet the same within this time share a line

-- Text is quoted, without the lengths of RESP, the headers of HTTP and the body of its responses.
-- Other bytes are counted.
---@param segment table
---@return string
local function words_for(segment)
  local bytes = segments.unescape(segment.data)
  local first, body = bytes:match("^([^\r\n]*HTTP/1%.[01][^\r\n]*).-\r\n\r\n(.*)$")
  local text = first and first:gsub(" ?HTTP/1%.[01] ?", "")
    .. (first:find("^HTTP") and "" or " " .. body)
    or ("\r\n" .. bytes):gsub("\r\n[*$]%d+%f[\r]", "")
  text = text:gsub("%s+", " "):match("^ ?(.-) ?$")
  if text == "" or text:find("[^ -~]") then
    return (segment.is_cut and "over " or "") .. format.count(#bytes, "byte")
  end
  return '"' .. format.cut(text, COLUMNS) .. '"'
end

--- The journal of a run with only the messages that carry new bytes. Each has `words`.
---@param journal sim.Journal
---@return sim.Journal
function sockets.condense(journal)
  local kept, first_of = { messages = {}, by_id = {}, arrivals = {} }, {}
  for _, message in ipairs(journal.messages) do
    local body = message.body
    local key = body.type == "udp" and message.id
      or ("%s %s %s"):format(message.src, body.src_id, body.seq)
    if body.data and not first_of[key] then
      first_of[key], kept.by_id[message.id] = message, message
      table.insert(kept.messages, message)
      message.kind = body.kind or (body.type == "udp" and "a datagram" or "data")
      setmetatable(message, { __index = function(_, name)
        return name == "words" and (body.kind or words_for(body)) or nil
      end })
    elseif body.data and body.type ~= "udp" then
      first_of[key].received_us = first_of[key].received_us or message.received_us
    end
  end
  for id, arrivals in pairs(journal.arrivals) do
    kept.arrivals[id] = lists.filter(arrivals, function(arrival)
      return kept.by_id[arrival.message.id]
    end)
  end
  return kept
end

-- What a segment says about a connection, as a sentence with places for a node and an address.
---@param message sim.Message
---@return string?
local function news_of(message)
  local body = message.body
  if body.type == "tcp_syn" and not message.received_us then
    return "%s cannot reach %s"
  elseif not message.received_us then
    return nil
  elseif body.type == "tcp_accept" then
    return "%s connects to %s"
  elseif body.type == "tcp_reset" and not body.src_id and body.is_reply then
    return "%s cannot connect to %s, which refuses"
  elseif (body.type == "tcp_reset" or body.type == "tcp_fin") and body.is_reply then
    return "%s loses its connection to %s"
  end
end

--- Tells the first of the connections that nodes make, miss or lose, after the load has begun.
---@param journal sim.Journal with all segments
---@param end_us number
---@param add sim.Add
function sockets.tell_connections(journal, end_us, add)
  local groups, by_key, is_ending = {}, {}, {}
  for _, message in ipairs(journal.messages) do
    local body, news = message.body, news_of(message)
    local caller, callee = message.src, message.dest
    if body.is_reply then
      caller, callee = callee, caller
    end
    local connection = caller .. " " .. tostring(body.is_reply and body.dest_id or body.src_id)
    if news and not message.is_clients and not is_ending[connection] and message.sent_us >= 0
      and message.sent_us <= end_us then
      local address = callee .. ":" .. body.port
      local key = news .. address
      if not by_key[key] then
        by_key[key] = { news = news, address = address, first = message, callers = {} }
        table.insert(groups, by_key[key])
      end
      if not lists.contains(by_key[key].callers, caller)
        and message.sent_us <= by_key[key].first.sent_us + TOGETHER_US then
        table.insert(by_key[key].callers, caller)
      end
    end
    is_ending[connection] = is_ending[connection] or body.type == "tcp_fin"
  end
  for i = 1, math.min(#groups, MAX_CONNECTIONS) do
    local group, callers = groups[i], groups[i].callers
    local others = { table.unpack(callers, 2) }
    add(group.first.sent_us, "message", group.news:format(callers[1], group.address)
      .. (others[1] and "; likewise " .. format.list(others, 4, tostring) or ""), callers[1])
  end
end

--- Tells the last requests that the client of an operation has sent for it, with their answers.
---@param journal sim.Journal condensed
---@param op sim.Operation
---@param add sim.Add
function sockets.tell_requests(journal, op, add)
  local client, requests = nil, {}
  local has_timed_out = op.error and op.error.name == "timeout" -- then its next one may begin
  local last_us = (op.complete_us or math.huge) - (has_timed_out and 1 or 0)
  for _, message in ipairs(journal.messages) do
    local is_request = message.is_clients and message.src:find("^c%d+$")
    if message.sent_us > last_us then
      break
    elseif not client and is_request and message.sent_us == op.invoke_us and message.dest == op.node
    then
      client = message.src
    end
    if message.src == client and message.sent_us >= op.invoke_us then
      table.insert(requests, { sent = message })
    elseif message.dest == client and requests[1] then
      requests[#requests].answer = requests[#requests].answer or message
    end
  end
  for i = math.max(1, #requests - MAX_REQUESTS + 1), #requests do
    local sent, answer = requests[i].sent, requests[i].answer
    add(sent.sent_us, "message", ("the client of that %s sends %s to %s:%d%s"):format(op.f,
      sent.words, sent.dest, sent.body.port, answer and ", which answers " .. answer.words or ""),
      sent.dest)
  end
end

return sockets
