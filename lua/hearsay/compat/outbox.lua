--- Keeps the API that hearsay.outbox had in release 94863cd: the options `extra`, `resend` and
--- `limit`, and the methods that wait for confirmations.
-- @module hearsay.compat.outbox

local json = require "hearsay.json"
local node = require "hearsay"
local rename = require "hearsay.compat.rename"
local take_options = require "hearsay.take_options"

-- The result of the `extra` callback travels as an outbox entry with this single key.
local EXTRA = "hearsay.outbox.extra"

local OPTIONS = { extra = { "function" }, limit = { "number", above = 0 } }

local old = {}

--- Separates the script's own outbox entries from the special entries that carry a result of the
--- sender's `extra` callback.
---@param entries any[]
---@return any[] # the entries of the script
---@return table? # the result of `extra`, if it is the last entry of the list
local function split(entries)
  local own, extra = json.array(), nil
  for _, entry in ipairs(entries) do
    extra = type(entry) == "table" and entry[EXTRA] or nil
    if not extra then
      own[#own + 1] = entry
    end
  end
  return own, extra
end

--- Starts an outbox that calls the option `extra` once per window, and sends its result after that
--- window's entries. Without the option `snapshot`, the outbox keeps all entries, so that it can
--- resend them to a restarted peer.
---@param start fun(options: table): table
---@param options table
---@return table outbox
function old.start(start, options)
  local given = take_options("outbox.start", OPTIONS,
    { extra = options.extra, limit = options.limit })
  local today = rename(options, { resend = "retry", extra = false, limit = false })
  local box
  if type(options.receive) == "function" then
    function today.receive(src, entries)
      local own, extra = split(entries)
      options.receive(src, own, not box.peers[src].inbox.has_more and extra or nil)
    end
  end
  box = start(today)
  local add, connect, tick = box.add, box.connect, box.tick
  local history, said, said_at = {}, "", 0

  local function say_extra()
    local extra = json.encode(given.extra and given.extra() or {}, true)
    if extra ~= said or box.added > said_at then
      said, said_at = extra, add(box, { [EXTRA] = json.raw(extra) })
    end
  end

  local function replay()
    local entries = options.snapshot and options.snapshot() or history
    entries = table.move(entries, 1, #entries, 1, {})
    entries[#entries + 1] = { [EXTRA] = json.raw(said) }
    return entries
  end

  box.limit = given.limit or box.limit
  -- Never replace a long queue by a snapshot, since only a restarted peer may get an entry twice.
  box.backlog = math.huge
  function box:add(entry)
    local position = add(self, entry)
    if not options.snapshot then
      history[#history + 1] = json.raw(json.encode(entry))
    end
    return position
  end
  function box:connect(peer, session)
    -- Send a snapshot only to a peer that has restarted.
    self.options.snapshot = (peer.session or 0) > 0 and replay or nil
    connect(self, peer, session)
  end
  function box:tick()
    say_extra()
    tick(self)
  end
  node.on_init(function() box:tick() end)
  return box
end

--- Returns the position up to which a node has confirmed all entries.
---@param box table
---@param id string
---@return integer
function old.confirmed(box, id)
  local peer = box.peers[id]
  if id == node.id then
    return box.added
  elseif not peer then
    error(("outbox: %s is no node of this cluster"):format(tostring(id)), 2)
  end
  return peer.position
end

--- Returns the highest position that at least `count` nodes have confirmed, including this node.
---@param box table
---@param count integer
---@return integer
local function reached(box, count)
  local positions = {}
  for i, id in ipairs(node.ids) do
    positions[i] = old.confirmed(box, id)
  end
  table.sort(positions)
  return positions[#positions + 1 - count]
end

--- Returns the list of callbacks that wait for confirmations. The first call wraps `box.take`, so
--- that the list is checked after each message.
---@param box table
---@return { position: integer, count: integer, fn: function }[]
local function waiting(box)
  if not box.waiting then
    local take = box.take
    box.waiting = {}
    function box:take(peer, body)
      take(self, peer, body)
      local positions, list = {}, self.waiting
      self.waiting = {}
      for _, wait in ipairs(list) do
        positions[wait.count] = positions[wait.count] or reached(self, wait.count)
        if wait.position <= positions[wait.count] then
          node.spawn(wait.fn)
        else
          table.insert(self.waiting, wait)
        end
      end
    end
  end
  return box.waiting
end

--- Calls a function once, as soon as enough nodes have everything up to a position.
---@param box table
---@param position integer
---@param count string|integer "all", "majority" or a number of nodes, this one included
---@param fn function
function old.when(box, position, count, fn)
  local n = #node.ids
  local needed = ({ all = n, majority = n // 2 + 1 })[count] or math.tointeger(count)
  if not needed or needed < 0 or needed > n then
    error(('outbox: expected "all", "majority" or how many of %d nodes'):format(n), 2)
  elseif needed <= 1 or position <= reached(box, needed) then
    fn()
  else
    table.insert(waiting(box), { position = position, count = needed, fn = fn })
  end
end

--- Waits until enough nodes have everything up to a position.
---@param box table
---@param position integer
---@param count string|integer
function old.wait(box, position, count)
  local done, is_done = node.condition(), false
  old.when(box, position, count, function()
    is_done = true
    done:notify()
  end)
  while not is_done do
    done:wait()
  end
end

--- Whether this node has caught up with every peer at least once since it started.
---@param box table
---@return boolean
function old.is_ready(box)
  local is_ready = true
  box.quiet_until = 0
  for _, id in ipairs(node.peers) do
    local peer = box.peers[id]
    if not peer.was_complete then
      is_ready = false
      -- The peer's last message, which would show that we have caught up, may have been lost. Send
      -- the peer an empty message, to which it always replies.
      if peer.session > 0 and node.now() - (peer.greeted_at or -math.huge) >= box.options.retry then
        peer.greeted_at = node.now()
        node.send(id, { type = box.options.name, session = box.session, of = 0, from = 0,
          entries = json.array(), got = 0 })
      end
    end
  end
  return is_ready
end

--- Whether this node has restarted. It learns this when a peer reports that it knew an earlier
--- incarnation of this node.
---@param box table
---@return boolean
function old.is_restarted(box)
  return box.was_restarted == true
end

return old
