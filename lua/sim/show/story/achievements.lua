--- Summarises the messages of the library's protocols as outcomes, such as "n1 becomes leader".

local lists = require "sim.base.lists"

---@class sim.Achievement
---@field time_us integer
---@field node string
---@field text string

---@class sim.Protocol
---@field types string[] the types of the protocol's messages
---@field keeps_losses boolean? whether lost messages stay visible, since they explain what follows
---@field summaries table<string, string>? by type, what a step calls the message that wakes it
---@field read fun(messages: sim.Message[]): sim.Achievement[] summarises this protocol's messages

---@param message sim.Message
---@param text string the words after the sender's name, such as "becomes leader"
---@return sim.Achievement
local function by_sender(message, text)
  return { time_us = message.sent_us, node = message.src, text = message.src .. " " .. text }
end

-- Reports each new leader and each advance of the commit index. Both can be read from the leader's
-- `raft_append` messages.
---@param messages sim.Message[]
---@return sim.Achievement[]
local function read_raft(messages)
  local steps, has_leader, commit = {}, {}, 0
  for _, message in ipairs(messages) do
    local term, last = message.body.term, message.body.commit
    if message.body.type == "raft_append" and math.type(term) == "integer"
      and math.type(last) == "integer" then
      if not has_leader[term] then
        has_leader[term] = true
        table.insert(steps, by_sender(message, ("becomes leader, in term %d"):format(term)))
      end
      if last > commit then
        table.insert(steps, by_sender(message, last == commit + 1
          and ("has committed entry %d"):format(last)
          or ("has committed entries %d to %d"):format(commit + 1, last)))
        commit = last
      end
    end
  end
  return steps
end

---@param message sim.Message
---@return hearsay.swim.News[]
local function news_in(message)
  return lists.filter(type(message.body.news) == "table" and message.body.news or {}, function(news)
    return type(news) == "table" and type(news.id) == "string"
      and math.type(news.incarnation) == "integer"
  end)
end

-- Reports SWIM's rumours that a node is suspect, is dead or has left. Each rumour is reported once,
-- when it is first sent. If the rumour's first sender later hears that the node is alive, that is
-- reported too.
---@param messages sim.Message[]
---@return sim.Achievement[]
local function read_swim(messages)
  local steps, is_added = {}, {}
  local doubted = {} -- the incarnation in the rumour, keyed by "sender subject"
  local verbs = { suspect = "says that %s is suspect", dead = "says that %s is dead",
    left = "says that %s has left" }
  for _, message in ipairs(messages) do
    for _, news in ipairs(news_in(message)) do
      local key = ("%s %s %d"):format(news.id, news.state, news.incarnation)
      local view = message.dest .. " " .. news.id
      if verbs[news.state] and not is_added[key] then
        is_added[key], doubted[message.src .. " " .. news.id] = true, news.incarnation
        table.insert(steps, by_sender(message, verbs[news.state]:format(news.id)))
      elseif news.state == "alive" and message.received_us
        and news.incarnation > (doubted[view] or math.huge) then
        doubted[view] = nil
        table.insert(steps, { time_us = message.received_us, node = message.dest,
          text = ("%s sees that %s is alive again"):format(message.dest, news.id) })
      end
    end
  end
  return steps
end

-- Summarises how neighbours acknowledge, compare and repair their values. For each type and link it
-- reports only the last delivered message, because one repair takes many comparisons, and an
-- acknowledgement supersedes the earlier ones.
---@param messages sim.Message[]
---@return sim.Achievement[]
local function read_links(messages)
  local last = {}
  local function key_of(message)
    return table.concat({ message.body.type, message.src, message.dest }, " ")
  end
  for _, message in ipairs(messages) do
    last[key_of(message)] = message.received_us and message or last[key_of(message)]
  end
  local texts = { link_ack = "has acknowledged the values that came from %s",
    link_compare = "has compared its values with those of %s",
    link_done = "has sent %s the values that it lacked" }
  return lists.map(messages, function(message)
    local text = last[key_of(message)] == message and texts[message.body.type]
    return text and by_sender(message, text:format(message.dest)) or nil
  end)
end

---@type sim.Protocol[]
local FIXED = {
  { read = read_raft, types = { "raft_append", "raft_appended", "raft_forward", "raft_refused",
    "raft_survey", "raft_surveyed", "raft_vote", "raft_voted", "raft_compare" } },
  { read = read_swim, types = { "swim_ping", "swim_ping_for", "swim_ack" } },
  { read = read_links, types = { "link_ack", "link_compare", "link_compare_ok", "link_done" },
    keeps_losses = true },
}

-- Returns the protocol of the crdt.map whose messages have this name. Its summary has the last
-- delta that each node has got from each peer.
---@param name string
---@return sim.Protocol
local function of_map(name)
  local function read(messages)
    local last = {}
    local deltas = lists.filter(messages, function(message)
      return message.body.type == name and message.received_us ~= nil
    end)
    for _, message in ipairs(deltas) do
      last[message.src .. " " .. message.dest] = message
    end
    return lists.map(deltas, function(message)
      return last[message.src .. " " .. message.dest] == message
        and by_sender(message, ("has sent %s its changes of the map"):format(message.dest)) or nil
    end)
  end
  local types = lists.map({ "", "_offer", "_pull", "_ack", "_pull_ack" }, function(suffix)
    return name .. suffix
  end)
  return { read = read, types = types, keeps_losses = true,
    summaries = { [name] = "changes of a map" } }
end

--- Returns the library's protocols. A script names the messages of each of its maps, so those are
--- recognised by the fields of their offers.
---@param messages sim.Message[] the messages of a run
---@return sim.Protocol[]
return function(messages)
  local names = lists.map(messages, function(message)
    local body = message.body
    return body.life and body.digest and body.owners and tostring(body.type):match("^(.+)_offer$")
      or nil
  end)
  return lists.append(lists.map(lists.distinct(names), of_map), FIXED)
end
