#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Counter, challenge 4: the sum is one key of seq-kv, changed by compare-and-set (cas).
--
-- Idea: to add, a node assumes that the sum is still the one that it saw last, and tries a cas. If
-- another node was faster, it reads the sum and tries again. seq-kv may return old states, so a
-- read first writes a unique value to another key; after that it sees the newest state.
-- Cost: two messages for an add that assumes right, and four to six more, with a pause, for each
-- wrong one. Four messages for a read. Clients wait for all of them.
-- Weakness: all adds compete for one key, and nothing works without the service. After a time-out
-- nobody knows whether the cas happened, and the client gets an indefinite error.

local kv = require "hearsay.kv"
local node = require "hearsay"

local store = kv.seq:with { timeout = 1, deadline = 4 } -- seconds
local KEY = "sum"

local guess = 0 -- the sum that this node saw last

-- Returns the new sum, or nil and an error.
local function add(delta)
  local sum = guess + delta
  local ok, err = store:cas(KEY, guess, sum)
  if ok then
    return sum
  elseif not err.definite then
    return nil, err -- the cas may have happened, so do not repeat it
  end
  return store:update(KEY, function(current) return current + delta end, 0)
end

node.on("add", { delta = "integer" }, function(msg)
  if msg.body.delta ~= 0 then -- otherwise there is nothing to set
    local sum, err = add(msg.body.delta)
    if not sum then
      return nil, err
    end
    guess = sum
  end
  return { type = "add_ok" }
end)

node.on("read", function()
  local sum, err = store:read_newest(KEY, 0)
  guess = sum or guess
  return sum and { type = "read_ok", value = sum }, err
end)
