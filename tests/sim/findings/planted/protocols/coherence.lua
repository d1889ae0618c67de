-- lin-kv with caches that a directory keeps coherent, as in a multiprocessor. Each key has a home
-- node, which makes all changes. Other nodes cache what they read. Before a change, the home
-- invalidates each of these copies. bug=NAME plants one of:
--
--   late_fill      a node caches an answer that an invalidation has overtaken
--   gives_up       the home stops waiting for a node after three tries
--   no_dedup       the home makes a change again when the request is repeated
--   old_ack        the acknowledgement of an earlier invalidation counts
--   fill_in_write  the home hands out a copy while it invalidates the others

local errors = require "hearsay.errors"
local marks = require "marks"
local node = require "hearsay"

local bug = node.parameters({ bug = "none" }, ...).bug

local RETRY, TRIES = 0.3, 8 -- seconds, and requests to the home

local lines = {} -- at the home, by key: value, version, sharers, and whether a change is under way
local outcomes = {} -- at the home, by the id of a request
local cache, invalid_below = {}, {} -- by key
local serial = 0

local function home_of(key)
  return node.ids[key % #node.ids + 1]
end

local function line_of(key)
  lines[key] = lines[key] or { version = 0, sharers = {}, changed = node.condition() }
  return lines[key]
end

local function wait_until_free(line)
  while line.is_busy do
    line.changed:wait()
  end
end

node.on("fetch", function(msg)
  local line = line_of(msg.body.key)
  if bug == "fill_in_write" and line.is_busy then
    marks.mishandled(msg)
  else
    wait_until_free(line)
  end
  line.sharers[msg.src] = true
  return { type = "fill", value = line.value, version = line.version }
end)

node.on("invalidate", function(msg)
  local key, version = msg.body.key, msg.body.version
  invalid_below[key] = math.max(invalid_below[key] or 0, version)
  if cache[key] and cache[key].version < version then
    cache[key] = nil
  end
  node.send(msg.src, { type = "invalidated", key = key, version = version })
end)

node.on("invalidated", function(msg)
  local line = line_of(msg.body.key)
  local is_current = msg.body.version == line.version + 1
  if line.waits_for and line.waits_for[msg.src] and (is_current or bug == "old_ack") then
    if not is_current then
      marks.mishandled(msg)
    end
    line.waits_for[msg.src] = nil
    line.changed:notify()
  end
end)

local function invalidate(key, line)
  line.waits_for = {}
  for id in pairs(line.sharers) do
    line.waits_for[id] = true
  end
  local tries, next_try = 0, 0
  while next(line.waits_for) do
    if node.now() >= next_try then
      if bug == "gives_up" and tries == 3 then
        marks.missed(node.id, next(line.waits_for), "invalidate")
        break
      end
      for _, id in ipairs(node.ids) do
        if line.waits_for[id] then
          node.send(id, { type = "invalidate", key = key, version = line.version + 1 })
        end
      end
      tries, next_try = tries + 1, node.now() + RETRY
      node.after(RETRY + 0.001, function() line.changed:notify() end)
    end
    line.changed:wait()
  end
  line.waits_for, line.sharers = nil, {}
end

local function change(op, line)
  if op.f == "cas" and line.value ~= op.from then
    return line.value == nil and "key_does_not_exist" or "precondition_failed"
  end
  invalidate(op.key, line)
  line.value, line.version = op.value, line.version + 1
  return "ok"
end

node.on("change", function(msg)
  local op = msg.body
  local line = line_of(op.key)
  wait_until_free(line)
  if outcomes[op.id] and bug == "no_dedup" then
    marks.mishandled(msg)
    outcomes[op.id] = nil
  end
  if not outcomes[op.id] then
    line.is_busy = true
    outcomes[op.id] = change(op, line)
    line.is_busy = false
    line.changed:notify()
  end
  return { type = "changed", outcome = outcomes[op.id] }
end)

local function ask_home(body)
  for _ = 1, TRIES do
    local reply = node.rpc(home_of(body.key), body, RETRY)
    if reply then
      return reply
    end
  end
end

node.on("read", function(msg)
  local key = msg.body.key
  local copy = cache[key] or ask_home({ type = "fetch", key = key })
  if not copy then
    return nil, errors.new("timeout")
  end
  local is_stale = copy.version < (invalid_below[key] or 0)
  if not cache[key] and (not is_stale or bug == "late_fill") then
    if is_stale then
      marks.mishandled({ src = home_of(key), body = copy })
    end
    cache[key] = copy
  end
  if copy.value == nil then
    return nil, errors.new("key_does_not_exist")
  end
  return { type = "read_ok", value = copy.value }
end)

for _, f in ipairs({ "write", "cas" }) do
  node.on(f, function(msg)
    local body = msg.body
    serial = serial + 1
    local reply = ask_home({ type = "change", id = node.id .. "-" .. serial, f = f, key = body.key,
      from = body.from, value = body.value or body.to })
    if not reply or reply.outcome ~= "ok" then
      return nil, errors.new(reply and reply.outcome or "timeout")
    end
    return { type = f .. "_ok" }
  end)
end
