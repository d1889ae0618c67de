-- Logs on disk, in nodes that are killed.

local durable_lab = dofile("tests/lua/hearsay/durable_lab.lua")
local logs = require "hearsay.log"
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local start, ask = durable_lab.start, durable_lab.ask
local content, content_of = durable_lab.content, durable_lab.content_of
local NAME = durable_lab.NAME

-- One random change of the logs: the request for it, and a function that does it to logs.
local function draw(random, i)
  local key, value = "k" .. random:upto(3), ("v"):rep(random:upto(20)) .. i
  local kind = random:upto(4)
  if kind == 1 then
    local offset = 1000 + random:upto(100000)
    return "insert", { key = key, offset = offset, value = value }, function(l)
      l:insert(key, offset, value)
    end
  elseif kind == 2 then
    return "commit", { key = key, offset = i }, function(l) l:commit(key, i) end
  end
  return "append", { key = key, value = value }, function(l) l:append(key, value) end
end

describe("logs on disk", function()
  -- A prefix of the changes survives, and it includes all synced ones.
  it("lose a suffix to a kill, never what was synced nor anything in the middle #slow", function()
    local lost, torn, kept = 0, 0, 0
    for seed = 1, 150 do
      local random = randoms.stream(seed, "changes")
      local nodes = start({ seed = seed })
      local model, done, synced = logs.new(), {}, 0
      local states = { [0] = content(model) }
      for _ = 1, 3 do -- lives of the node
        for _ = 1, random:upto(12) do
          local kind, fields, change = draw(random, #done + 1)
          ask(nodes, kind, fields)
          change(model)
          done[#done + 1] = change
          states[#done] = content(model)
          if random:upto(6) == 1 then
            assert.is_true(ask(nodes, "sync").ok)
            synced = #done
          end
        end
        nodes:restart("n0")
        assert.is_nil(ask(nodes, "open").error)
        local found, left = content_of(nodes), #done
        while left > synced and states[left] ~= found do
          left = left - 1
        end
        assert.equal(states[left], found, "seed " .. seed)
        lost = lost + #done - left
        kept = kept + left - synced
        -- The node continues from that state, which is durable now.
        model, synced = logs.new(), left
        done = table.move(done, 1, synced, 1, {})
        for _, change in ipairs(done) do
          change(model)
        end
      end
      torn = torn + select(2, nodes:log("n0"):gsub("cut off", ""))
    end
    assert.is_true(lost > 300 and torn > 100 and kept > 300,
      ("lost %d, torn %d, kept %d"):format(lost, torn, kept))
  end)

  it("say what they cut off, and go on behind it", function()
    local nodes = start()
    ask(nodes, "append", { key = "k", value = "first", sync = true })
    local bytes = nodes:file("n0", NAME)
    nodes:kill("n0")
    nodes:file("n0", NAME, bytes .. bytes:sub(-30, -7))
    nodes:start("n0")
    assert.truthy(nodes:log("n0"):find(NAME .. ": cut off 24 bytes that look like a torn write; "
      .. "they are kept in test.log+cut1", 1, true))
    assert.equal(bytes:sub(-30, -7), nodes:file("n0", NAME .. "+cut1"))
    local reply = ask(nodes, "size")
    assert.same({ { #bytes, 1 }, { records = 1, cut_bytes = 24 } }, { reply.size, reply.recovered })
    assert.same({ 0, 0 }, { logs.new():size() })
    ask(nodes, "append", { key = "k", value = "second", sync = true })
    ask(nodes, "close")
    assert.is_nil(ask(nodes, "reopen").error)
    assert.equal(1, select(2, nodes:log("n0"):gsub("cut off", "")))
    assert.same({ k = { { 0, "first" }, { 1, "second" } } }, ask(nodes, "read").keys)
  end)

  local function refused(name, bytes, why)
    local nodes = start()
    nodes:kill("n0")
    nodes:file("n0", name, bytes)
    nodes:start("n0")
    local message = ask(nodes, "open").error
    assert.truthy(message and message:find(why, 1, true), message)
    assert.equal(bytes, nodes:file("n0", name)) -- nothing was damaged
    return message
  end

  it("refuse a file that is damaged in front of whole records", function()
    local nodes = start()
    for i = 1, 3 do
      ask(nodes, "append", { key = "k", value = i, sync = true })
    end
    local bytes = nodes:file("n0", NAME)
    refused(NAME, bytes:sub(1, 40) .. "X" .. bytes:sub(42), "cannot use test.log: the record at "
      .. "byte 40 is damaged, although it was on the disk")
  end)

  it("start empty when a test has removed their file", function()
    local nodes = start()
    ask(nodes, "append", { key = "k", value = 1, sync = true })
    assert.has_error(function() nodes:file("n0", NAME, false) end)
    nodes:kill("n0")
    assert.is_string(nodes:file("n0", NAME, false))
    assert.same({}, nodes:files("n0"))
    nodes:start("n0")
    assert.same({}, ask(nodes, "read").order)
  end)

  it("are torn at the same byte by the same seed", function()
    local function torn(seed)
      local nodes = start({ seed = seed })
      ask(nodes, "fill", { key = "k", value = "v", count = 100 })
      nodes:kill("n0")
      return nodes:file("n0", NAME)
    end
    local kinds, count = {}, 0
    for seed = 1, 10 do
      local bytes = torn(seed)
      assert.equal(bytes, torn(seed))
      count = count + (kinds[bytes] and 0 or 1)
      kinds[bytes] = true
    end
    assert.is_true(count > 3)
  end)

  it("are opened once at a time, and in a node that has its id", function()
    local nodes = start()
    assert.equal("cannot lock test.log: it is in use by this node", ask(nodes, "reopen").error)
    nodes = start({ strict = false })
    ask(nodes, "append", { key = "k", value = 1 })
    ask(nodes, "close")
    local _, err = nodes:ask("n0", { type = "append", key = "k", value = 2 })
    assert.truthy(err.text:find("the log is closed", 1, true))
    assert.is_nil(ask(nodes, "reopen").error)
    assert.same({ k = { { 0, 1 } } }, ask(nodes, "read").keys)

    local _, message = pcall(testing.start, 'require "hearsay.log".open("x")')
    assert.truthy(message:find("before init a node has no files", 1, true), message)
    assert.has_error(function() logs.open("x") end,
      "log.open: there is no node here, and so no folder for its files")
    for _, name in ipairs({ "", "..", "a/b", ".hidden", "-x", "a b", "a\0b", ("x"):rep(201) }) do
      assert.has_error(function() logs.open(name) end)
      local ok, why = pcall(logs.open, name)
      assert.is_false(ok)
      assert.truthy(why:find("expected the name of a file", 1, true))
    end
  end)
end)
