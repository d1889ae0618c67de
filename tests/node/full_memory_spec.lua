-- Above --max-memory, a real node refuses new data, and goes on with all other work.

local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local talk = dofile("tests/helpers/talk.lua")(sh)

local LIMIT = "--max-memory 2000000 "

local function value(number, bytes)
  return number .. ("x"):rep(bytes or 10000)
end

-- Sends 600 writes of 10 kB and then the other requests. Returns the bodies of the replies to each.
local function overfill(command, write, others)
  local lines = {}
  for i = 1, 600 do
    lines[i] = write(i)
  end
  table.move(others, 1, #others, #lines + 1, lines)
  for i, body in ipairs(lines) do
    body.msg_id = i + 1
    lines[i] = talk.message(body)
  end
  local bodies = {}
  for _, reply in ipairs(talk.to(LIMIT .. command, lines).replies) do
    bodies[reply.body.in_reply_to - 1] = reply.body
  end
  local accepted = 0
  for i = 1, 600 do
    assert.is_true(bodies[i].type ~= "error" or bodies[i].code == 11, bodies[i].text)
    accepted = accepted + (bodies[i].type == "error" and 0 or 1)
  end
  assert.is_true(accepted > 50 and accepted < 300, tostring(accepted))
  return accepted, table.move(bodies, 601, 600 + #others, 1, {})
end

describe("a node whose memory is full", function()
  for _, script in ipairs({ "broadcast_3a.lua", "broadcast_3c.lua", "broadcast_3e.lua" }) do
    it("has exactly the values that it has acknowledged: " .. script, function()
      local accepted, after = overfill("challenges/" .. script,
        function(i) return { type = "broadcast", message = value(i) } end, { { type = "read" } })
      assert.equal(accepted, #after[1].messages)
    end)
  end

  it("makes no part of a refused transaction, and answers those that only read", function()
    local null, reads = require("hearsay.json").null, {}
    for i = 1, 600 do
      reads[i] = { "r", -i, null }
    end
    local accepted, after = overfill("challenges/txn_6b.lua", function(i)
      return { type = "txn", txn = { { "w", -i, 1 }, { "w", i, value(i) } } }
    end, { { type = "txn", txn = reads } })
    local found = 0
    for _, op in ipairs(after[1].txn) do
      found = found + (op[3] == null and 0 or 1)
    end
    assert.equal(accepted, found)
  end)

  it("still polls and commits a log", function()
    local _, after = overfill("challenges/kafka_5a.lua",
      function(i) return { type = "send", key = "k", msg = value(i) } end,
      { { type = "poll", offsets = { k = 0 } }, { type = "commit_offsets", offsets = { k = 1 } } })
    assert.same({ "poll_ok", "commit_offsets_ok" }, { after[1].type, after[2].type })
  end)

  it("removes entries, lets a request that has begun finish, and takes data again", function()
    local script = sh:write("map.lua", [[
      local node, map = require "hearsay", require("hearsay.crdt.map").new()
      local function ok() return { type = "ok" } end
      node.on("put", function(msg) map:put(msg.body.key, msg.body.value) return ok() end)
      node.on("move", function()
        local value = map:get("1")
        map:remove("1")
        map:put("moved", value)
        return ok()
      end)
      node.on("empty and put", function()
        node.spawn(function() for i = 2, 100 do map:remove(tostring(i)) end end)
        return ok()
      end)
      node.on("put later", function() node.sleep(1) map:put("late", 1) return ok() end)
    ]])
    local _, after = overfill(script,
      function(i) return { type = "put", key = tostring(i), value = value(i) } end,
      { { type = "move" }, { type = "put", key = "new", value = 1 }, { type = "empty and put" },
        { type = "put later" } })
    assert.same({ "ok", 11, "ok", "ok" },
      { after[1].type, after[2].code, after[3].type, after[4].type })
  end)

  it("refuses a request whose copies would not fit, and takes a small one", function()
    local replies = talk.to(LIMIT .. "challenges/broadcast_3e.lua", {
      talk.message({ type = "broadcast", msg_id = 2, message = value(1, 900000) }),
      talk.message({ type = "broadcast", msg_id = 3, message = 1 }) }).replies
    assert.same({ 11, "broadcast_ok" }, { replies[1].body.code, replies[2].body.type })
  end)
end)
