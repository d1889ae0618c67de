#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Transactions over lists in the service lin-kv, as immutable pieces behind one pointer.
--
-- Idea: Datomic's. One key, the *root*, says which piece has the list of each key. A node reads the
-- root and runs a batch of transactions on it. It writes the changed lists as a new piece, and then
-- replaces the root with a cas. If another node was faster, the cas fails and the node tries again.
-- The root also names the last piece of each node, so a node finds out whether its cas succeeded
-- when the reply is lost.
--
-- Cost: 6 messages for each try of a batch, and 2 for each piece that the node has not read yet.
-- Any node may be killed, since the service has all the data.
--
-- Weakness: all nodes compete for one key. So there are only a few batches a second, and some
-- transactions fail with error 30. The root grows with the number of keys, and must fit into one
-- message.

local errors = require "hearsay.errors"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local kv = require "hearsay.kv"
local node = require "hearsay"
local tasks = require "hearsay.tasks"
local txn = require "hearsay.txn"

local policy = node.parameters({
  window = 0.01, -- seconds in which transactions collect for a batch
  tries = 20, -- until a batch fails
  pause = 0.02, -- seconds after a failed try, at most; grows with each try
}, ...)

local ROOT, KINDS = "txn root", { "r", "append" }

local pieces = {} -- id to piece: the JSON text of a key to its list

-- Runs a batch on the lists of a root. Returns the replies, and the changed lists.
local function run(batch, root)
  local replies, new = {}, {}
  local function get(key)
    key = json.encode(key)
    local id = root.at[key]
    if id and not pieces[id] then
      pieces[id] = assert(kv.lin:read(id))
    end
    return new[key] or (id and pieces[id][key])
  end
  for i, msg in ipairs(batch) do
    local done, writes = txn.run(msg.body.txn, get, KINDS)
    for _, write in ipairs(writes) do
      new[json.encode(write[1])] = write[2]
    end
    replies[i] = { type = "txn_ok", txn = done }
  end
  return replies, new
end

-- Tries to run a batch. `tried` has the replies of earlier tries, by the id of their piece. Returns
-- the replies, or nil if another node was faster.
local function try(batch, root, tried)
  local replies, new = run(batch, root)
  if not next(new) then
    return replies
  end
  local id, old = ("txn %d"):format(ids.flake()), json.raw(json.encode(root))
  assert(kv.lin:write(id, new))
  for key in pairs(new) do
    root.at[key] = id
  end
  root.last[node.id], tried[id] = id, replies
  local ok, err = kv.lin:cas(ROOT, old, root, true)
  tried.is_open = tried.is_open or not (ok or err.definite)
  return ok and replies or nil
end

-- Returns the replies, or nil and an error.
local function finish(batch)
  local tried = {}
  for i = 1, math.huge do
    local root = kv.lin:read(ROOT, { at = {}, last = {} })
    if root and tried[root.last[node.id]] then
      return tried[root.last[node.id]] -- a try took effect, although its cas seemed to fail
    elseif i > policy.tries then
      return nil, errors.new(root and not tried.is_open and "txn_conflict" or "timeout")
    elseif root then
      local ok, replies = pcall(try, batch, root, tried)
      if ok and replies then
        return replies
      end
    end
    node.sleep(node.random() * policy.pause * i)
  end
end

local batches = tasks.group_commit { window = policy.window, flush = finish }

node.on("txn", { txn = "array" }, function(msg)
  txn.check(msg.body.txn, KINDS)
  return batches:add(msg)
end)
