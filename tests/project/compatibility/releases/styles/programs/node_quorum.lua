-- Shares one request among calls, changes the replies, and keeps a list in lin-kv.
--: nodes 3
--: n0 poll
--: n1 poll
--: n0 push {"item":"a"}
--: n2 push {"item":"b"}
local json = require "hearsay.json"
local keys = require "parts.keys"
local kv = require "hearsay.kv"
local node = require "hearsay"
local quorum = require "hearsay.quorum"

local request, empty = { type = "vote" }, json.array()
node.on("vote", function() return { type = "vote_ok", votes = 1 } end)
node.on("poll", function()
  local sum = 0
  for _, reply in ipairs(assert(quorum.ask(node.ids, request, { count = 3 }))) do
    reply.vote = reply.vote or reply.votes
    sum = sum + reply.vote
  end
  return { type = "poll_ok", sum = sum, request = keys(request) }
end)
node.on("push", function(msg)
  local list = kv.lin:update("list", function(old)
    table.insert(old, msg.body.item)
    return old
  end, empty)
  return { type = "push_ok", list = list, default = empty }
end)
