---@meta hearsay.quorum
-- Written by `make docs`.

---Asks several nodes at once, and returns when enough have answered.
---
---    local node = require "hearsay"
---    local quorum = require "hearsay.quorum"
---
---    node.on("ping", function() return { type = "ping_ok" } end)
---
---    node.on("check", function()
---      local replies, err = quorum.ask(node.ids, { type = "ping" })
---      if not replies then return nil, err end
---      return { type = "check_ok", count = #replies }
---    end)
---@class hearsay.quorum
local quorum = {}

---@class hearsay.quorum.ask.options
---@field count? integer how many replies are enough; by default a majority of `ids`
---@field timeout? number seconds, by default 1
---@field accept? fun(reply: table, id: string): any decides whether a reply counts. It is also called for replies that arrive after `ask` has returned. An error reply never counts

---Sends the same request to each node, and waits for enough replies. It does not fail early: it
---returns an error only after every node has answered or timed out.
---@param ids string[] may include this node
---@param body table
---@param options? hearsay.quorum.ask.options
---@return table[]? # the bodies of the replies that count, in the order of their arrival
---@return any # the ids of their senders. On failure, this is the error `timeout`, which is indefinite because some nodes may have acted
function quorum.ask(ids, body, options) end

return quorum
