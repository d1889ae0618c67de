-- The lines that the benchmarks feed to nodes, as Maelstrom writes them, in files.

local inputs = {}

local INIT = '{"id":0,"src":"c0","dest":"n0","body":'
  .. '{"type":"init","msg_id":1,"node_id":"n0","node_ids":[%s]}}\n'

-- Writes a file of init and `count` messages; `body(i, folder)` is the text of the i-th without its
-- braces.
-- @treturn string its path
function inputs.write(folder, name, count, body, is_alone)
  local path = ("%s/%s_%d.txt"):format(folder, name, count)
  local file = assert(io.open(path, "w"))
  assert(file:write(INIT:format(is_alone and '"n0"' or '"n0","n1"')))
  for i = 1, count do
    assert(file:write(('{"id":%d,"src":"c%d","dest":"n0","body":{%s,"msg_id":%d}}\n')
      :format(i, i % 5, body(i, folder), i + 1)))
  end
  assert(file:close())
  return path
end

function inputs.echo(i)
  return ('"echo":"Please echo %d","type":"echo"'):format(i % 100)
end

function inputs.kv_write(i)
  return ('"type":"write","key":%d,"value":"%s"'):format(i % 100, ("v"):rep(100))
end

function inputs.generate()
  return '"type":"generate"'
end

function inputs.broadcast(i)
  return ('"type":"broadcast","message":%d'):format(i)
end

-- A hundred integers, of which each comes ten times, as gossip repeats itself.
function inputs.merge(i)
  local values = {}
  for k = 1, 100 do
    values[k] = 100000 + (i * 10 + k) % 1000000
  end
  return ('"type":"merge","values":[%s]'):format(table.concat(values, ","))
end

-- Broadcasts first, reads then.
function inputs.read(values)
  return function(i)
    return i <= values and inputs.broadcast(i) or '"type":"read"'
  end
end

function inputs.kafka_send(i)
  return ('"type":"send","key":"%d","msg":%d'):format(i % 10, i)
end

-- 100 entries of one key each time, when 2,000 were sent to ten keys.
function inputs.kafka_poll(i)
  if i <= 2000 then
    return inputs.kafka_send(i)
  end
  return ('"type":"poll","offsets":{"%d":%d}'):format(i % 10, i % 100)
end

function inputs.add_delta(i)
  return ('"type":"add","delta":%d'):format(i % 5)
end

function inputs.add_element(i)
  return ('"type":"add","element":%d'):format(i)
end

-- A number below `limit` that looks random, and is the same in each run.
local function scattered(i, limit)
  return (i * 0x9e3779b97f4a7c15 >> 33) * 0x2545f491 // 1024 % limit
end

-- Returns the body of a transaction of one to four operations, of which half are reads.
local function transaction(i, write, first_key, keys)
  local operations = {}
  for k = 1, 1 + scattered(i, 4) do
    local key = first_key + scattered(8 * i + k, keys)
    operations[k] = scattered(8 * i + k + 4, 2) == 0 and ('["r",%d,null]'):format(key)
      or ('["%s",%d,%d]'):format(write, key, i)
  end
  return ('"type":"txn","txn":[%s]'):format(table.concat(operations, ","))
end

function inputs.txn(i)
  return transaction(i, "w", 0, 1000)
end

-- Its keys move on, as Maelstrom's do, so that the lists stay short.
function inputs.txn_append(i)
  return transaction(i, "append", i // 10, 10)
end

-- Sets and gets of 20,000 small records, in turn.
function inputs.records(i)
  local user = scattered(i, 20000)
  if i % 2 == 0 then
    return ('"type":"get","key":"user%d"'):format(user)
  end
  return ('"type":"set","key":"user%d","value":{"name":"User %d","age":%d,'
    .. '"email":"u%d@example.org","tags":["a","b"]}'):format(user, user, i % 90, user)
end

local first -- request

--- The number of a node's first request, with the seed that nodes have here. It is not 1: a node
-- must not take an answer to one of an earlier run for its own.
function inputs.first_request(folder)
  if not first then
    local path = inputs.write(folder, "ask", 1, function() return '"type":"ask","key":1' end)
    local command = "./node --seed 1 tests/project/bench/scripts/rpc.lua 2>&1 <" .. path
    local pipe <close> = assert(io.popen(command))
    first = math.tointeger(pipe:read("a"):match('"msg_id":(%d+)'))
  end
  return first
end

-- A question, and the answer to what the node asks because of it.
function inputs.rpc(i, folder)
  local number = (i + 1) // 2
  if i % 2 == 1 then
    return ('"type":"ask","key":%d'):format(number)
  end
  return ('"type":"get_ok","in_reply_to":%d,"value":%d')
    :format(inputs.first_request(folder) + number - 1, number * 3)
end

function inputs.timers(i)
  return i <= 1000 and '"type":"start","times":100' or '"type":"go"'
end

return inputs
