-- Runs in a node, in front of a correct solution, and spoils how it answers one type of request.
-- faulty_nodes.lua puts the two together.

local mistake_name, request_type, victim = ... -- victim: a node id, or "all"

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local node = require "hearsay"

local BOGUS = 987654
local LATE, LAG = 6, 3 -- seconds

local function plain(reply)
  return reply and json.decode(json.encode(reply))
end

-- The reply of a node that has no data, and stores none.
local function blank(body)
  local fields = {
    echo = { echo = "" }, generate = { id = 0 }, send = { offset = 0 }, poll = { msgs = {} },
    list_committed_offsets = { offsets = {} }, txn = { txn = body.txn },
  }
  local reply = fields[body.type] or {}
  reply.type = body.type .. "_ok"
  return reply
end

-- The field of a read's reply that has its data.
local function data_of(reply)
  return reply.messages and "messages" or "value"
end

local function forget_data(reply)
  local field = data_of(reply)
  reply[field] = json.is_array(reply[field]) and json.array() or 0
end

local function invent_data(reply)
  local field = data_of(reply)
  if json.is_array(reply[field]) then
    table.insert(reply[field], BOGUS)
  else
    reply[field] = BOGUS
  end
end

-- By type, how to add something to a reply that nobody has sent.
local INVENTIONS = {
  echo = function(reply) reply.echo = reply.echo .. "!" end,
  generate = function(reply) reply.id = BOGUS end,
  read = invent_data,
  send = function(reply) reply.offset = reply.offset + BOGUS end,
  poll = function(reply)
    for _, list in pairs(reply.msgs) do
      list[#list + 1] = list[1] and { list[#list][1] + 1, BOGUS }
    end
  end,
  list_committed_offsets = function(reply, body) reply.offsets[body.keys[1]] = BOGUS end,
  txn = function(reply)
    for _, micro in ipairs(reply.txn) do
      if micro[1] == "r" and json.is_array(micro[3]) then
        table.insert(micro[3], BOGUS)
      elseif micro[1] == "r" and type(micro[3]) == "number" then
        micro[3] = BOGUS
      end
    end
  end,
}

-- Each mistake gets the solution's handler and the message, and returns as a handler does.
local mistakes = {}

function mistakes.drops(handle, msg)
  handle(msg)
end

function mistakes.delays(handle, msg)
  node.sleep(LATE)
  return handle(msg)
end

function mistakes.refuses()
  return nil, errors.new("temporarily_unavailable")
end

mistakes["answers twice"] = function(handle, msg)
  local reply, err = handle(msg)
  node.reply(msg, reply or errors.body(err))
  return reply, err
end

mistakes["does and refuses"] = function(handle, msg)
  handle(msg)
  return nil, errors.new("temporarily_unavailable")
end

function mistakes.denies(_, msg)
  return nil, errors.new(msg.body.type == "cas" and "precondition_failed" or "key_does_not_exist")
end

function mistakes.repeats(handle, msg)
  local first = plain(handle(plain(msg)))
  local list = first and msg.body.type == "read" and first[data_of(first)]
  if json.is_array(list) then
    table.insert(list, list[1])
    return first
  end
  return handle(msg)
end

function mistakes.forgets(handle, msg)
  if msg.body.type ~= "read" then
    return blank(msg.body)
  end
  local reply, err = handle(msg)
  reply = plain(reply)
  if reply then
    forget_data(reply)
  end
  return reply, err
end

function mistakes.invents(handle, msg)
  local reply, err = handle(msg)
  reply = plain(reply)
  if reply then
    local invent = INVENTIONS[msg.body.type] or function() reply.extra = BOGUS end
    invent(reply, msg.body)
  end
  return reply, err
end

local older = {} -- by key, the last reply to a read

-- A read gets the answer of the read before it, and a change takes effect after its reply.
function mistakes.lags(handle, msg)
  if msg.body.type ~= "read" then
    node.after(LAG, function() handle(msg) end)
    return blank(msg.body)
  end
  local key, reply, err = tostring(msg.body.key or ""), handle(msg)
  local before = older[key]
  older[key] = plain(reply)
  if before then
    return before
  end
  return reply, err
end

-- Clients may see a time-out or a refusal at any time. So these count only if they last.
local LASTING = { drops = true, delays = true, refuses = true }

-- A poll may be empty, and the next commit replaces one that was forgotten.
local is_lasting = LASTING[mistake_name]
  or mistake_name == "forgets" and (request_type == "poll" or request_type == "commit_offsets")

local on, count = node.on, 0
function node.on(message_type, fields, handle)
  if not handle then
    fields, handle = {}, fields
  end
  on(message_type, fields, function(msg)
    if message_type ~= request_type or not msg.src:find("^c")
      or victim ~= "all" and victim ~= node.id then
      return handle(msg)
    end
    count = count + 1
    if is_lasting or count % 2 == 0 then
      return mistakes[mistake_name](handle, msg)
    end
    return handle(msg)
  end)
end
