--- Finds the messages that repeat while a node is stuck.

local lists = require "sim.base.lists"

---@class sim.Repeat
---@field last sim.Message the last of them that was answered, if any was
---@field first_us integer
---@field count integer

local repeats = {}

local MIN_COUNT = 3 -- times

--- The kinds of messages that go over a link again and again, the most frequent first. Replies
--- count with their requests. If some are from or to the node, the others are left out.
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
