-- Viewstamped Replication (Liskov and Cowling, 2012) for lin-kv, in memory, without facts. It has
-- no recovery protocol, so it does not survive a kill. Reads go through the log too, and the node
-- that got a request answers it when it executes that entry.
--
-- bug=NAME plants one of these:
--   longest_log       a new primary takes the longest log, whatever its last normal view
--   late_prepare      a backup still accepts entries of the old view during a view change
--   truncates_early   a backup that has missed a view change cuts its log back to its commit number
--                     before it has the new log
--   keeps_old_log     such a backup keeps its log, and only fetches the entries after it
--   stale_start_view  a late start_view of the current view replaces the log

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local marks = require "marks"
local node = require "hearsay"

local bug = node.parameters({ bug = "none" }, ...).bug

local TICK, PATIENCE, RETRY, ATTEMPTS = 0.1, 0.5, 0.4, 5 -- seconds, and a count

local view, last_normal, is_normal = 0, 0, true
local log, commit, executed = json.array(), 0, 0
local deadline -- for a word from the primary, or for the end of a view change
local stored = {} -- at the primary, by backup: the length of its log
local changing, offers = {}, {} -- by node: whether it changes to this view; its do_view_change
local values, is_done, waiting = {}, {}, {} -- by key; by command; a client's request by command

local function primary()
  return node.ids[view % #node.ids + 1]
end

local function is_quorum(by_node)
  local count = 0
  for _ in pairs(by_node) do
    count = count + 1
  end
  return count > #node.ids // 2
end

local function broadcast(body)
  for _, id in ipairs(node.peers) do
    node.send(id, body)
  end
end

local function wait_anew()
  deadline = node.now() + PATIENCE * (1 + node.random())
end

local function prefix(entries, count)
  return table.move(entries, 1, math.min(count, #entries), 1, json.array())
end

-- The state machine ------------------------------------------------------------------------------

local function execute(command)
  local value = values[command.key]
  if command.type == "write" then
    values[command.key] = command.value
    return { type = "write_ok" }
  elseif value == nil then
    return errors.body(errors.new("key_does_not_exist"))
  elseif command.type == "read" then
    return { type = "read_ok", value = value }
  elseif value ~= command.from then
    return errors.body(errors.new("precondition_failed"))
  end
  values[command.key] = command.to
  return { type = "cas_ok" }
end

local function commit_up_to(number)
  commit = math.max(commit, math.min(number, #log))
  while executed < math.min(commit, #log) do
    executed = executed + 1
    local command = log[executed]
    if not is_done[command.id] then
      local reply, request = execute(command), waiting[command.id]
      is_done[command.id], waiting[command.id] = true, nil
      if request then
        node.reply(request, reply)
      end
    end
  end
end

-- Normal operation -------------------------------------------------------------------------------

local function count_stored()
  local lengths = { #log }
  for _, id in ipairs(node.peers) do
    lengths[#lengths + 1] = stored[id] or 0
  end
  table.sort(lengths)
  commit_up_to(lengths[(#lengths + 1) // 2])
end

local function enter(new_view, new_log)
  view, last_normal, is_normal, log, stored = new_view, new_view, true, new_log, {}
  wait_anew()
end

local function is_ahead(body)
  return body.view > view or body.view == view and not is_normal
end

local function acknowledge(body)
  node.send(primary(), { type = "prepare_ok", view = view, op = #log })
  commit_up_to(body.commit)
  wait_anew()
end

node.on("request", function(msg)
  if is_normal and primary() == node.id then
    log[#log + 1] = msg.body.command
    broadcast({ type = "prepare", view = view, op = #log, command = log[#log], commit = commit })
    count_stored()
  end
end)

-- Takes a prepare, or a commit, which has no command.
local function follow(msg)
  local body = msg.body
  if bug == "late_prepare" and not is_normal and body.view == last_normal and body.command
    and body.op == #log + 1 then
    marks.mishandled(msg)
    log[body.op] = body.command
    return node.send(msg.src, { type = "prepare_ok", view = body.view, op = #log })
  elseif is_ahead(body) then
    if bug == "truncates_early" then
      marks.mishandled(msg)
      enter(body.view, prefix(log, commit))
    elseif bug == "keeps_old_log" then
      marks.mishandled(msg)
      enter(body.view, log)
    end
    return node.send(msg.src, { type = "get_state", view = body.view })
  elseif body.view < view then
    return
  end
  if body.command and body.op == #log + 1 then
    log[body.op] = body.command
  elseif body.op > #log then
    node.send(msg.src, { type = "get_state", view = view })
  end
  acknowledge(body)
end

node.on("prepare", follow)
node.on("commit", follow)

node.on("prepare_ok", function(msg)
  if is_normal and msg.body.view == view then
    stored[msg.src] = math.max(stored[msg.src] or 0, msg.body.op)
    count_stored()
  end
end)

node.on("get_state", function(msg)
  if is_normal and msg.body.view == view then
    node.send(msg.src, { type = "new_state", view = view, log = log, commit = commit })
  end
end)

node.on("new_state", function(msg)
  local body = msg.body
  if is_ahead(body) then
    enter(body.view, body.log)
  elseif body.view < view then
    return
  end
  table.move(body.log, #log + 1, #body.log, #log + 1, log)
  acknowledge(body)
end)

-- View changes -----------------------------------------------------------------------------------

local function offer()
  if is_quorum(changing) then
    node.send(primary(), { type = "do_view_change", view = view, last_normal = last_normal,
      log = log, commit = commit })
  end
end

local function change_view(new_view)
  view, is_normal, changing, offers = new_view, false, { [node.id] = true }, {}
  wait_anew()
  broadcast({ type = "start_view_change", view = view })
end

-- Joins the view change of a message. Returns false if that is over.
local function join(body)
  if body.view > view then
    change_view(body.view)
  end
  return body.view == view and not is_normal
end

node.on("start_view_change", function(msg)
  if join(msg.body) and not changing[msg.src] then
    changing[msg.src] = true
    offer()
  end
end)

local function is_better(a, b)
  if a.last_normal ~= b.last_normal and bug ~= "longest_log" then
    return a.last_normal > b.last_normal
  end
  return #a.log > #b.log
end

node.on("do_view_change", function(msg)
  if not join(msg.body) then
    return
  end
  offers[msg.src] = msg.body
  if not is_quorum(offers) then
    return
  end
  local best, highest = msg.body, commit
  for _, id in ipairs(node.ids) do
    if offers[id] then
      best = is_better(offers[id], best) and offers[id] or best
      highest = math.max(highest, offers[id].commit)
    end
  end
  for _, id in ipairs(node.ids) do
    if offers[id] and offers[id].last_normal > best.last_normal then
      marks.mishandled({ src = id, body = offers[id] })
    end
  end
  enter(view, best.log)
  commit_up_to(highest)
  broadcast({ type = "start_view", view = view, log = log, commit = commit })
end)

node.on("start_view", function(msg)
  local body = msg.body
  if is_ahead(body) or bug == "stale_start_view" and body.view == view then
    if not is_ahead(body) then
      marks.mishandled(msg)
    end
    enter(body.view, body.log)
    acknowledge(body)
  end
end)

local function tick()
  if is_normal and primary() == node.id then
    broadcast({ type = "commit", view = view, op = #log, commit = commit })
  elseif node.now() > deadline then
    change_view(view + 1)
  elseif not is_normal then
    broadcast({ type = "start_view_change", view = view })
    offer()
  end
end

node.on_init(function()
  wait_anew()
  node.every(TICK, tick, 0.1)
end)

-- Clients ----------------------------------------------------------------------------------------

local function serve(msg)
  local body, id = msg.body, msg.src .. "/" .. msg.body.msg_id
  local command = { id = id, type = body.type, key = body.key, value = body.value,
    from = body.from, to = body.to }
  waiting[id] = msg
  for _ = 1, ATTEMPTS do
    node.send(primary(), { type = "request", command = command })
    node.sleep(RETRY)
    if not waiting[id] then
      return nil
    end
  end
  waiting[id] = nil
  return nil, errors.new("timeout")
end

node.on("read", serve)
node.on("write", serve)
node.on("cas", serve)
