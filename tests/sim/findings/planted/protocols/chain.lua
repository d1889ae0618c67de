-- Chain replication (van Renesse and Schneider, 2004) for lin-kv, in memory, without facts.
--
-- Updates enter at the head and pass down the chain. The tail answers them, and all reads. The
-- master is a key of the service lin-kv, which holds the chain and its epoch. A node that seems
-- dead may only be slow, so the tail asks the master before it answers a read.
--
-- Each epoch begins with the head's log, which replaces those of the others. The head is always a
-- node that has been in the chain since it last got a whole log, so it has all that was answered.
--
-- bug=NAME plants one of these:
--   stale_tail     the tail answers reads without asking whether it is still the tail
--   early_tail     a new tail answers reads before it has the log
--   old_epoch      a node takes updates from a predecessor of an earlier epoch
--   skips_gap      a node takes an update although it has missed the one before
--   dirty_refusal  the head refuses a cas at once, by a value that the tail may never get

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local marks = require "marks"
local node = require "hearsay"

local bug = node.parameters({ bug = "none" }, ...).bug

local MASTER = "lin-kv"
local TICK, SUSPECT, POLL, RETRY, ATTEMPTS = 0.1, 0.5, 1, 0.4, 5 -- seconds, and a count

local config -- {epoch, chain, since}; since: by node, the epoch in which it joined
local log, values, results = {}, {}, {} -- results: by command
local synced = 1 -- the last epoch in which this node got a whole log
local sent, acked = 0, nil -- entries, of the successor
local heard, waiting = {}, {} -- a time by node; a client's request by command

local function place()
  for i, id in ipairs(config.chain) do
    if id == node.id then
      return i
    end
  end
end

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

local function answer(command, reply)
  node.send(command.origin, { type = "result", id = command.id, reply = reply })
end

local function append(command)
  log[#log + 1] = command
  results[command.id] = results[command.id] or execute(command)
end

-- Sends the successor the log from an index on. The tail answers these entries instead.
local function pass_on(first)
  local successor = config.chain[place() + 1]
  if successor then
    node.send(successor, { type = "update", epoch = config.epoch, first = first,
      entries = table.move(log, first, #log, 1, json.array()) })
  else
    for i = math.max(first, #log - 20), #log do -- nobody waits for old ones; a retry would do
      answer(log[i], results[log[i].id])
    end
  end
  sent = #log
end

local function adopt(newer)
  if newer.epoch > config.epoch then
    config, sent, acked = newer, 0, nil
    if place() == 1 then
      synced = config.epoch
      pass_on(1)
    end
  end
end

-- Returns whether the master has answered.
local function ask_master()
  local reply, err = node.rpc(MASTER, { type = "read", key = "chain" })
  if reply then
    adopt(reply.value)
  end
  return reply ~= nil or err.name == "key_does_not_exist"
end

local function is_alive(id)
  return id == node.id or node.now() - heard[id] < SUSPECT
end

-- The chain without the nodes that seem dead. The head also adds those that are back.
local function next_config()
  local head = is_alive(config.chain[1]) and config.chain[1] or node.id
  local chain, since = { head }, { [head] = config.since[head] }
  for _, id in ipairs(config.chain) do
    if id ~= head and is_alive(id) then
      chain[#chain + 1], since[id] = id, config.since[id]
    end
  end
  for _, id in ipairs(node.ids) do
    if place() == 1 and not config.since[id] and is_alive(id) then
      chain[#chain + 1], since[id] = id, config.epoch + 1
    end
  end
  return { epoch = config.epoch + 1, chain = chain, since = since }
end

local function repair()
  if not place() or synced < config.since[node.id] then
    return
  end
  local proposal = next_config()
  if table.concat(proposal.chain, " ") == table.concat(config.chain, " ") then
    return
  elseif node.rpc(MASTER, { type = "cas", key = "chain", from = config, to = proposal,
    create_if_not_exists = true }) then
    adopt(proposal)
  else
    ask_master()
  end
end

local function tick()
  for _, id in ipairs(node.peers) do
    node.send(id, { type = "heartbeat", config = config })
  end
  if synced == config.epoch and place() < #config.chain and acked ~= #log then
    pass_on((acked or 0) + 1)
  end
end

node.on_init(function()
  config = { epoch = 1, chain = { table.unpack(node.ids) }, since = {} }
  for _, id in ipairs(node.ids) do
    config.since[id], heard[id] = 1, node.now()
  end
  node.every(TICK, tick, 0.1)
  node.every(SUSPECT / 2, repair, 0.5)
  node.every(POLL, ask_master, 0.5)
end)

node.on("heartbeat", function(msg)
  heard[msg.src] = node.now()
  adopt(msg.body.config)
end)

node.on("update", function(msg)
  local body = msg.body
  local is_taken = body.epoch == config.epoch or bug == "old_epoch" and body.epoch < config.epoch
  if not is_taken or not place() then
    return
  elseif body.epoch ~= config.epoch then
    marks.mishandled(msg)
  end
  local is_new = synced < config.epoch
  if is_new and body.first > 1 then
    return
  elseif is_new then
    log, values, results, synced = {}, {}, {}, config.epoch
  end
  for i, command in ipairs(body.entries) do
    local index = body.first + i - 1
    if index == #log + 1 or bug == "skips_gap" and index > #log then
      if index > #log + 1 then
        marks.mishandled(msg)
      end
      append(command)
    end
  end
  node.send(msg.src, { type = "ack", epoch = body.epoch, count = #log })
  if is_new or sent < #log then
    pass_on(sent + 1)
  end
end)

node.on("ack", function(msg)
  if msg.body.epoch == config.epoch then
    acked = math.max(acked or 0, msg.body.count)
  end
end)

node.on("submit", function(msg)
  local command = msg.body.command
  if place() ~= 1 then
    return
  elseif bug == "dirty_refusal" and command.type == "cas" and not results[command.id]
    and values[command.key] ~= command.from then
    marks.mishandled(msg)
    results[command.id] = execute(command)
    return answer(command, results[command.id])
  end
  append(command)
  pass_on(sent + 1)
end)

node.on("query", function(msg)
  local epoch = config.epoch
  if place() == #config.chain and (synced == epoch or bug == "early_tail") then
    if synced ~= epoch or bug == "stale_tail" then
      marks.mishandled(msg)
    end
    local reply = execute(msg.body.command)
    if bug == "stale_tail" or ask_master() and config.epoch == epoch then
      answer(msg.body.command, reply)
    end
  end
end)

node.on("result", function(msg)
  local request = waiting[msg.body.id]
  if request then
    waiting[msg.body.id] = nil
    node.reply(request, msg.body.reply)
  end
end)

local function serve(msg)
  local body, id = msg.body, msg.src .. "/" .. msg.body.msg_id
  local command = { id = id, origin = node.id, type = body.type, key = body.key,
    value = body.value, from = body.from, to = body.to }
  waiting[id] = msg
  for _ = 1, ATTEMPTS do
    if body.type == "read" then
      node.send(config.chain[#config.chain], { type = "query", command = command })
    else
      node.send(config.chain[1], { type = "submit", command = command })
    end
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
