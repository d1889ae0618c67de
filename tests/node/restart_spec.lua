-- What a real node learns from the `id` in the envelope of its init, which only Maelstrom sets.

local shell = dofile("tests/helpers/shell.lua")

describe("a real node that gets only init", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)

  local function init(id)
    return (talk.init({ "n1", "n2", "n3" }):gsub("^{", id and ('{"id":%d,'):format(id) or "{"))
  end

  it("knows that all nodes run once each may have answered its init", function()
    local script = sh:write("started.lua", [[
      local node = require "hearsay"
      node.on_init(function() node.log("started: %s", node.all_started()) end)]])
    for id, expected in pairs({ [false] = "false", [0] = "false", [5] = "false", [6] = "true" }) do
      assert.matches("started: " .. expected, talk.raw("./node " .. script, { init(id) }).errors[1])
    end
  end)

  it("runs durable 5c without writing to a peer at Maelstrom's first start", function()
    local said = talk.raw(("(cat; sleep 0.5) | ./node --data %s %s")
      :format(sh:path("kafka"), "challenges/variants/kafka_5c_durable.lua"), { init(0) })
    assert.equal(1, #said.replies, said.out)
    assert.equal("init_ok", said.replies[1].body.type)
  end)

  it("lets Raft vote without a log only at Maelstrom's first start", function()
    local vote = talk.message({ type = "raft_vote", msg_id = 1, term = 1, is_trial = false,
      last_index = 0, last_term = 0 }, "n2")
    for id, is_granted in pairs({ [false] = false, [5] = true, [6] = false }) do
      local folder = sh:path("data " .. tostring(id))
      local said = talk.raw(("./node --data %s challenges/lin_kv.lua"):format(shell.quote(folder)),
        { init(id), vote })
      assert.matches('"is_granted":' .. tostring(is_granted), said.out)
    end
  end)
end)
