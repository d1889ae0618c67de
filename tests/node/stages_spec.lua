-- #slow
-- The stages of a real node, whose init may come late.

local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local talk = dofile("tests/helpers/talk.lua")(sh)

describe("a real node", function()
  it("runs no task or timer before init", function()
    local script = sh:write("early.lua", [[
      local node = require "hearsay"
      node.spawn(function() node.send(node.peers[1], { type = "task" }) end)
      node.after(0, function() node.send(node.peers[1], { type = "timer" }) end)]])
    local said = talk.raw(("(sleep 0.3; cat) | ./node %s"):format(script),
      { talk.init({ "n1", "n2" }) })
    local types = {}
    for i, reply in ipairs(said.replies) do
      types[i] = reply.body.type
    end
    assert.same({ "init_ok", "task", "timer" }, types)
    assert.same({}, said.errors)
  end)

  it("begins the main part's tasks before a request that comes right behind init", function()
    local script = sh:write("prepare.lua", [[
      local node, value = require "hearsay", nil
      node.spawn(function() value = 100 end)
      node.on("read", function() return { type = "read_ok", value = value } end)]])
    local replies = talk.to(script, { talk.message({ type = "read", msg_id = 2 }) }).replies
    assert.equal(100, replies[1].body.value)
  end)

  it("refuses the requests that would take the memory that its start needs", function()
    local script, lines = sh:write("large.lua", [[
      local node, state, has_all_requests = require "hearsay", nil, false
      node.on_init(function()
        repeat node.sleep(0.01) until has_all_requests
        state = ("x"):rep(1000000)
      end)
      node.on("go", function() has_all_requests = true end)
      node.on("read", function() return { type = "read_ok", bytes = #state } end)]]), {}
    for i = 1, 1500 do
      lines[i] = talk.message({ type = "read", msg_id = i + 1, text = i .. ("x"):rep(10000) })
    end
    table.insert(lines, talk.message({ type = "go" }, "n2"))
    local served, said = 0, talk.to("--max-memory 4000000 " .. script, lines, { "n1", "n2" })
    for _, reply in ipairs(said.replies) do
      assert(reply.body.bytes or reply.body.code == 11, reply.body.text)
      served = served + (reply.body.bytes and 1 or 0)
    end
    assert.is_true(served > 0)
  end)

  it("answers init at once, and then the waiting requests in their order", function()
    local script, lines = sh:write("slow.lua", [[
      local node, count = require "hearsay", nil
      node.on_init(function()
        node.sleep(0.01)
        count = 1
      end)
      node.on("next", function()
        count = count + 1
        return { type = "next_ok", count = count }
      end)]]), {}
    for i = 1, 20000 do
      lines[i] = talk.message({ type = "next", msg_id = i + 1 })
    end
    local replies = talk.to(script, lines).replies
    assert.equal(#lines, #replies)
    for _, reply in ipairs(replies) do
      assert.equal(reply.body.in_reply_to, reply.body.count)
    end
  end)
end)
