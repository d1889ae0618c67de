-- The two scripts on Raft. The registers overwrite a few keys, and the lists grow. Beside the load,
-- a client at each node reads and writes other keys, and that history must be linearizable.

local json = require "hearsay.json"
local linearizable = require "sim.checkers.linearizable"
local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"

local KEYS = 7 -- of the load
local KEY_SECONDS, OLD_KEYS = 4, 12 -- the clients write to a new key so often, and read older ones
local FAR = 150 -- ms; a larger jump causes an election, which the control must not have
local TIMEOUT, TRIES, PAUSE = 15, 3, 0.5

local function serial_of(text)
  return tonumber(text:match("^%d+"))
end

-- A read may be refused while the nodes are busy. A try at the same instant would be refused too.
local function ask(cluster, id, body)
  for _ = 1, TRIES do
    local reply = cluster.nodes:ask(id, body, TIMEOUT)
    if reply then
      return reply
    end
    cluster.nodes:run(PAUSE)
  end
end

local registers = {
  name = "lin_kv", script = "challenges/lin_kv.lua",
  write = function(write, text)
    return { type = "write", key = write.serial % KEYS, value = text }
  end,
  -- A write is missing if its key has a value that was acknowledged before it was sent.
  lacks = function(cluster, id, acknowledged)
    local shown = {}
    for key = 0, KEYS - 1 do
      local reply = ask(cluster, id, { type = "read", key = key })
      shown[key] = reply and cluster.writes[serial_of(reply.value)]
    end
    return lists.filter(acknowledged, function(write)
      local last = shown[write.serial % KEYS]
      return not last or last.reply and last.reply.type ~= "error"
        and last.replied_at < write.sent_at
    end)
  end,
  request = function(f, key, value) return { type = f, key = key, value = value } end,
  result = function(reply) return reply.value end,
}

-- For the clients, a list is a register whose value is its last element.
local appends = {
  name = "txn_list_append", script = "challenges/txn_list_append.lua", grows = true,
  write = function(write, text)
    return { type = "txn", txn = { { "append", write.serial % KEYS, text } } }
  end,
  lacks = function(cluster, id, acknowledged)
    local has = {}
    for key = 0, KEYS - 1 do
      local reply = ask(cluster, id, { type = "txn", txn = { { "r", key, json.null } } })
      for _, text in ipairs(reply and reply.txn[1][3] ~= json.null and reply.txn[1][3] or {}) do
        assert(not has[serial_of(text)], "an element was appended twice")
        has[serial_of(text)] = true
      end
    end
    for _, write in ipairs(cluster.writes) do
      assert(not (has[write.serial] and write.reply and write.reply.code == 11),
        "an element was appended although it was refused")
    end
    return lists.filter(acknowledged, function(write) return not has[write.serial] end)
  end,
  request = function(f, key, value)
    return { type = "txn", txn = { { f == "read" and "r" or "append", key, value or json.null } } }
  end,
  result = function(reply)
    local list = reply.txn[1][3]
    return list == json.null and list or list[#list]
  end,
}

local function start_clients(cluster)
  local subject, world, events = cluster.plan.subject, cluster.world, 0
  local random = randoms.stream(cluster.plan.seed, "clients")
  cluster.history = {}
  local function request(id)
    local f, key = "write", KEYS + OLD_KEYS + math.floor(cluster.nodes:now() / KEY_SECONDS)
    if random:upto(2) == 1 then
      f, key = "read", key - (random:upto(2) - 1) * random:upto(OLD_KEYS)
    end
    events = events + 1
    local op = { process = events, node = id, f = f, invoke_index = events,
      invoke_us = world:now_us(), value = { key = key, value = f == "write" and events or nil } }
    table.insert(cluster.history, op)
    cluster.nodes.cluster:client():request(id, subject.request(f, key, op.value.value), TIMEOUT,
      function(reply, err)
        events = events + 1
        op.complete_index, op.complete_us, op.error = events, world:now_us(), err
        op.outcome = reply and "ok" or err.definite and "fail" or "info"
        op.result = reply and f == "read" and subject.result(reply) or nil
        if cluster.load_factor > 0 then
          world:after(2 * random:unit(), function() request(id) end)
        end
      end)
  end
  for _, id in ipairs(cluster.ids) do
    request(id)
  end
end

local function check(cluster)
  local result = linearizable.check(cluster.history)
  local case = result["worst-failures"][1] or result.contradictions[1]
  if case then
    return ("key %s is not linearizable: %s"):format(case.key, json.encode(case.op, true))
  elseif result["valid?"] ~= true then
    return "the linearizability checker gave up"
  end
end

local subjects = {}
for _, script in ipairs({ registers, appends }) do
  for _, is_durable in ipairs({ true, false }) do
    local subject = { start = start_clients, check = check, acknowledges_copies = true, far = FAR,
      args = { "durable=" .. tostring(is_durable) }, nodes = { 2, 3, 3, 3, 4, 5, 5 },
      survives = { loss = true, restart = is_durable, disk = is_durable, new_disk = is_durable,
        late_messages = is_durable, low_memory = true } }
    for name, value in pairs(script) do
      subject[name] = value
    end
    subject.name = "raft " .. script.name .. (is_durable and " durable" or "")
    table.insert(subjects, subject)
  end
end
return subjects
