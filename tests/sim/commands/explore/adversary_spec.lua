-- #full
-- explore on programs that state no facts: its clock, its stories, and its checkers' patience.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")

local PAXOS = "challenges/examples/caspaxos.lua"

describe("a story", function()
  local at = desk.open(teardown)

  it("shows the late accept of a Paxos that keeps its promise, in a few operations", function()
    local ran = at:run("./sim explore " .. PAXOS .. " bug=accept_keeps_promise --seed 150 "
      .. "--seeds 1000")
    assert.is_true(tonumber(ran.text:match("faults?, (%d+) operations ")) <= 5, ran.out)
    assert.matches("gets the late accept {ballot=%d+", ran.text)
    at:check_regression_test(ran, "accept_keeps_promise", "none")
    assert.is_true(#at:run(desk.printed(ran)).out > 0)
    local arrows = 0
    for _, event in ipairs(at:stored("run.json").story) do
      arrows = arrows + #(event.arrows or {})
    end
    assert.is_true(arrows >= 8)
  end)

  it("shows the votes behind two leaders, and what the nodes logged", function()
    at.sh:write("vote.lua", [[local node = require "hearsay"
      node.on("vote", function(msg)
        node.log("I vote for %s", msg.src)
        return { type = "voted", term = msg.body.term }
      end)
      node.on("echo", function(msg)
        if node.id ~= "n2" and node.rpc("n2", { type = "vote", term = 7 }) then
          node.claim("the leader of term", 7, node.id)
        end
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local ran = at:run("./sim explore vote.lua --node-count 3")
    for _, id in ipairs({ "n0", "n1" }) do
      assert.matches("n2 gets vote {term=7} from " .. id .. " [^:]* replies voted {term=7}",
        ran.text)
      assert.matches("n2 logs: [^:]*I vote for " .. id, ran.text)
    end
  end)

  it("shows the exchange that repeats while a node is stuck", function()
    at.sh:write("stuck.lua", [[local node = require "hearsay"
      local wanted, count = 0, 0
      node.on("next", function(msg)
        count = count + 1
        return { type = count >= msg.body.wanted and "go" or "wait", at = 3 }
      end)
      node.on("echo", function(msg)
        repeat
          local reply = node.rpc("n0", { type = "next", wanted = wanted }, 0.5)
          wanted = reply and wanted or 1000000
        until reply and reply.type == "go" or node.sleep(1)
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    assert.matches("%d+ times from here on, n%d sends next {wanted=1000000} to n0, which answers "
      .. "wait {at=3}", at:run("./sim explore stuck.lua --node-count 2").text)
  end)

  it("leaves out the operations on other keys", function()
    local load = {}
    for i = 1, 20 do
      load[i] = ('[%d,0,"write",{"key":%d,"value":1}]'):format(i, i < 3 and 0 or i)
    end
    load[19] = '[19,1,"read",{"key":0}]'
    at.sh:write("alone.lua", [[local node = require "hearsay"
      node.on("write", function() return { type = "write_ok" } end)
      node.on("cas", function() return { type = "cas_ok" } end)
      node.on("read", function() return { type = "read_ok", value = 2 } end)]])
    at:run(("./sim test alone.lua --time-limit 21 --load '[%s]'"):format(table.concat(load, ",")))
    local texts = {}
    for i, event in ipairs(at:stored("run.json").story) do
      texts[i] = event.text
    end
    assert.matches('16 other operations.*gets read {"key":0}', table.concat(texts, " "))
    assert.not_matches('"key":[1-9]', table.concat(texts, " "))
  end)
end)

describe("./sim explore", function()
  local at = desk.open(teardown)

  it("fits its runs to a Raft with an election time-out of 3 s", function()
    local ran = at:run("./sim explore challenges/lin_kv.lua election=3 --seed 20 --seeds 12 "
      .. "--verbose")
    assert.matches("[34]%.%d s to recover from losing n0%. So loads and faults last [45]", ran.text)
    assert.matches("12 seeds: 12 valid", ran.text)
  end)

  it("waits for a program that needs seconds to its first success", function()
    at.sh:write("late.lua", [[local node, errors = require "hearsay", require "hearsay.errors"
      local began = node.now()
      node.on("generate", function(msg)
        if node.now() < began + 20 then return nil, errors.new("temporarily_unavailable") end
        return { type = "generate_ok", id = msg.src .. " " .. msg.body.msg_id }
      end)]])
    local ran = at:run("./sim explore late.lua --seeds 5 --verbose")
    assert.matches("each run warms up for 2%d s", ran.text)
    assert.matches("5 seeds: 5 valid", ran.text)
  end)

  it("ends a checker that would never return", function()
    at.sh:write("forever.lua", [[local echo = require "sim.workloads.echo"
      return { operations = echo.operations, generator = echo.generator,
        check = function() while true do end end }]])
    local ran = at:run("./sim explore challenges/echo_1.lua -w forever.lua --for 0.5")
    assert.equal(2, ran.status)
    assert.matches("No run could be judged", ran.text)
  end)
end)
