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

  -- n1 gets request 7 from c1, which waited through its restart, and then request 21 from c2.
  local function answered_after_restart(folder)
    local function echo(id, src)
      return (talk.message({ type = "echo", msg_id = 1, echo = 0 }, src)
        :gsub("^{", ('{"id":%d,'):format(id)))
    end
    local said = talk.raw(("./node --data %s challenges/echo_1.lua"):format(sh:path(folder)),
      { init(20), echo(7, "c1"), echo(21, "c2") })
    local clients = {}
    for i, reply in ipairs(said.replies) do
      clients[i] = reply.dest
    end
    return table.concat(clients, " ")
  end

  it("answers a request from before its start only if the client cannot have left", function()
    assert.equal("c0 c2", answered_after_restart("none"))
    sh:run(("mkdir -p %s/n1 && touch -d '9 seconds ago' %s/n1/a"):format(sh:path("old"),
      sh:path("old")))
    assert.equal("c0 c2", answered_after_restart("old"))
    sh:run(("touch %s/n1/b"):format(sh:path("old")))
    assert.equal("c0 c1 c2", answered_after_restart("old"))
  end)

  it("answers no request that has waited through a long pause #slow", function()
    local script = sh:write("paused.lua", [[
      local node = require "hearsay"
      node.on("wait", function() node.log("began") node.sleep(3) return { type = "wait_ok" } end)
      node.on("ping", function() return { type = "ping_ok" } end)]])
    local ran = sh:run("sh " .. sh:write("pause.sh", ([[
      cd %s && mkfifo in
      %s/node %s <in 2>err & pid=$!
      exec 3>in
      ask() { echo '{"id":'$1',"src":"c'$1'","dest":"n1","body":{"type":"'$2'","msg_id":1}}' >&3; }
      echo '%s' >&3
      ask 1 wait
      until grep -q began err; do sleep 0.05; done
      kill -STOP $pid; ask 2 ping; sleep 5; kill -CONT $pid
      sleep 2; ask 3 ping
      exec 3>&-; wait]]):format(sh:path("."), sh.root, script, init(0))))
    assert.equal("c0 c3 ", (ran.out:gsub('[^\n]*"dest":"(%w+)"[^\n]*\n', "%1 ")))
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
