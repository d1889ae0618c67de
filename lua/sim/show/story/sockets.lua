--- Presents the segments of real servers as their programs saw them: as connections and bytes.
--- Acknowledgements and retransmissions are left out.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local segments = require "sim.server.segments"
local wording = require "sim.server.wording"

local sockets = {}

local COLUMNS = 100 -- of a quotation
local JOINED_BYTES = 4000
local MAX_CONNECTIONS = 6 -- the maximum lines about connections
local TOGETHER_US = 500000 -- nodes with the same connection event in this time share a line

-- This metatable computes a message's `quoted`, `words` and `is_handshake` on demand.
local LAZY_WORDS = { __index = function(message, name)
  if name == "is_handshake" then
    return wording.is_handshake(segments.unescape(message.body.data))
  elseif name ~= "words" and name ~= "quoted" then
    return nil
  end
  local body, bytes = message.body, segments.unescape(message.body.data)
  message.quoted = body.kind or wording.quote(bytes, COLUMNS) or false
  message.words = message.quoted or (body.is_cut and "over " or "") .. format.count(#bytes, "byte")
  return message[name]
end }

--- Joins two messages that carry consecutive bytes of one connection into a new message.
---@param first sim.Message
---@param second sim.Message
---@return sim.Message
function sockets.join(first, second)
  local old = first.body
  local is_full = old.is_cut or #old.data >= JOINED_BYTES
  local body = { type = old.type, kind = old.kind, port = old.port, is_reply = old.is_reply,
    data = is_full and old.data or old.data .. second.body.data,
    is_cut = is_full or second.body.is_cut }
  return setmetatable({ src = first.src, dest = first.dest, body = body, sent_us = first.sent_us,
    received_us = first.received_us and second.received_us, is_clients = first.is_clients },
    LAZY_WORDS)
end

--- Returns a journal with only the messages that carry new bytes, so without acknowledgements and
--- retransmissions. Each message gets `words`, its description for the story.
---@param journal sim.Journal
---@return sim.Journal
function sockets.condense(journal)
  local kept, first_of = { messages = {}, by_id = {}, arrivals = {} }, {}
  for _, message in ipairs(journal.messages) do
    local body = message.body
    local key = body.type == "udp" and message.id
      or ("%s %s %s"):format(message.src, body.src_id, body.seq)
    local has_bytes = body.type == "udp" or body.type == "tcp_data"
    if has_bytes and not first_of[key] then
      first_of[key], kept.by_id[message.id] = message, message
      table.insert(kept.messages, message)
      message.kind = body.kind or (body.type == "udp" and "a datagram" or "data")
      setmetatable(message, LAZY_WORDS)
    -- a retransmission of a segment that did not arrive
    elseif body.type == "tcp_data" and not first_of[key].received_us then
      first_of[key].received_us, first_of[key].drop = message.received_us, message.drop
    end
  end
  for id, arrivals in pairs(journal.arrivals) do
    kept.arrivals[id] = lists.filter(arrivals, function(arrival)
      return kept.by_id[arrival.message.id]
    end)
  end
  return kept
end

-- Returns a format string for the connection event that a segment shows, if any. Its arguments are
-- the calling node and the address.
---@param message sim.Message
---@return string?
local function news_of(message)
  local body = message.body
  if body.type == "tcp_syn" and message.drop then
    return "%s cannot reach %s"
  elseif not message.received_us then
    return nil
  elseif body.type == "tcp_accept" then
    return "%s connects to %s"
  elseif body.type == "tcp_reset" and not body.src_id and body.is_reply then
    return "%s cannot connect to %s: connection refused"
  elseif (body.type == "tcp_reset" or body.type == "tcp_fin") and body.is_reply then
    return "%s loses its connection to %s"
  end
end

--- Adds the first few connections that nodes open, fail to open or lose after the load has begun.
---@param journal sim.Journal the full journal, with every TCP segment
---@param end_us number
---@param add sim.Add
---@param list sim.RoleNodes[]? the roles; if given, normal opens and closes are left out
function sockets.add_connections(journal, end_us, add, list)
  local groups, by_key, is_ending = {}, {}, {}
  for _, message in ipairs(journal.messages) do
    local body, news = message.body, news_of(message)
    if list and (body.type == "tcp_accept" or body.type == "tcp_fin") then
      news = nil
    end
    local caller, callee = message.src, message.dest
    if body.is_reply then
      caller, callee = callee, caller
    end
    local connection = caller .. " " .. tostring(body.is_reply and body.dest_id or body.src_id)
    if news and not message.is_clients and not is_ending[connection] and message.sent_us >= 0
      and message.sent_us <= end_us then
      local address = roles.address(list, callee, body.port)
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
    local others = lists.map(callers, function(id) return roles.name(list, id) end)
    add(group.first.sent_us, "message", group.news:format(table.remove(others, 1), group.address)
      .. (others[1] and "; likewise " .. format.list(others, 4, tostring) or ""), callers[1])
  end
end

return sockets
