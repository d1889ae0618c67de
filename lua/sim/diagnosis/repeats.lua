--- Finds the messages that repeat while a node is stuck.

local lists = require "sim.base.lists"

---@class sim.Repeat the messages of one kind on one link
---@field last sim.Message the last message that was answered, or else the last that arrived, or
---   else the first that was sent
---@field first_us integer
---@field count integer

local repeats = {}

local MIN_COUNT = 3 -- fewer messages than this do not count as a repetition

--- Returns the kinds of messages that were sent over a link again and again since `from_us`, the
--- most frequent first. Replies and the messages of clients are not counted. If some repetitions
--- involve `node`, only those repetitions are returned.
---@param journal sim.Journal
---@param node string
---@param from_us integer
---@return sim.Repeat[]
function repeats.find(journal, node, from_us)
  local all, by_key = {}, {}
  for _, message in ipairs(journal.messages) do
    if message.sent_us >= from_us and not message.is_clients and not message.request then
      local key = ("%s %s %s"):format(message.src, message.dest, message.kind)
      local found = by_key[key] or { last = message, first_us = message.sent_us, count = 0 }
      if found.count == 0 then
        all[#all + 1], by_key[key] = found, found
      end
      found.count = found.count + 1
      if message.reply or message.received_us and not found.last.reply then
        found.last = message
      end
    end
  end
  all = lists.filter(all, function(found) return found.count >= MIN_COUNT end)
  table.sort(all, function(a, b)
    return a.count > b.count or a.count == b.count and a.last.id < b.last.id
  end)
  local own = lists.filter(all, function(found)
    return found.last.src == node or found.last.dest == node
  end)
  return own[1] and own or all
end

return repeats
