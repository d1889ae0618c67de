--- Asks several nodes at once, and returns when enough have answered.
--
--     local node = require "hearsay"
--     local quorum = require "hearsay.quorum"
--
--     node.on("ping", function() return { type = "ping_ok" } end)
--
--     node.on("check", function()
--       local replies, err = quorum.ask(node.ids, { type = "ping" })
--       if not replies then return nil, err end
--       return { type = "check_ok", count = #replies }
--     end)
-- @module hearsay.quorum

local copies = require "hearsay.internal.copies"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local lists = require "hearsay.internal.lists"
local node = require "hearsay"
local take_options = require "hearsay.take_options"

local quorum = {}

local OPTIONS = {
  count = { "number", from = 0 },
  timeout = { "number", default = 1, from = 0, below = 1e9 },
  accept = { "function", default = function() return true end },
}

---@class hearsay.quorum.Options
---@field count? integer how many replies are enough; by default a majority of `ids`
---@field timeout? number seconds, by default 1
---@field accept? fun(reply: table, id: string): any decides whether a reply counts. It is also
---  called for replies that arrive after `ask` has returned. An error reply never counts

--- Sends the same request to each node, and waits for enough replies. It does not fail early: it
--- returns an error only after every node has answered or timed out.
---@param ids string[] may include this node
---@param body table
---@param options? hearsay.quorum.Options
---@return table[]? # the bodies of the replies that count, in the order of their arrival
---@return any # the ids of their senders. On failure, this is the error `timeout`, which is
---  indefinite because some nodes may have acted
function quorum.ask(ids, body, options)
  if not expect.is_list(ids) or type(body) ~= "table" then
    error("quorum.ask: expected a list of ids and a body", 2)
  end
  local taken = take_options("quorum.ask", OPTIONS, options or {})
  body = copies.of(body) -- the requests leave later, in tasks of their own
  local count, open, changed = taken.count or #ids // 2 + 1, #ids, node.condition()
  local replies, senders, mistake, has_returned = {}, {}, nil, false
  local function ask(id)
    local reply = node.rpc(id, body, taken.timeout)
    if reply and taken.accept(reply, id) then
      table.insert(replies, reply)
      table.insert(senders, id)
    end
  end
  for _, id in ipairs(ids) do
    node.spawn(function()
      local ok, err = pcall(ask, id)
      open = open - 1
      changed:notify()
      if not ok and not mistake then
        mistake = err
        assert(not has_returned, err)
      end
    end)
  end
  while #replies < count and open > 0 and not mistake do
    changed:wait()
  end
  has_returned = true
  if mistake then
    error(mistake, 0)
  elseif #replies < count then
    return nil, errors.new("timeout", ("no quorum: %d of %s replies"):format(#replies, count))
  end
  return lists.append({}, replies), lists.append({}, senders)
end

return quorum
