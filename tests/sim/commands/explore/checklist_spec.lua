-- #full
-- A search earns its ✔: the checklist, and what else keeps it or a challenge from that mark.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local FILES = {
  ["seldom.lua"] = [[local node = require "hearsay"
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    node.on("hello", function() end)
    node.every(6, function() node.send(node.ids[1], { type = "hello" }) end)]],
  ["forgetful.lua"] = [[local node, count = require "hearsay", 0
    node.on("next", function()
      count = count + 1
      return { type = "next_ok", id = node.id .. "-" .. count }
    end)]],
  ["typo.lua"] = [[return {
      operations = { next = { reply = { id = require("sim.base.schema").any } } },
      generator = function() return function() return "next" end end,
      check = function(history)
        local known = {}
        for _, op in ipairs(history) do
          if op.result and known[op.result] then error("a mistake") end
          known[op.result or ""] = true
        end
        return { ["valid?"] = true }
      end }]],
  ["objects.lua"] = [[local node, count = require "hearsay", 0
    node.on("generate", function()
      count = count + 1
      return { type = "generate_ok", id = { node = node.id, count = count } }
    end)]],
  -- Its ids repeat only under a load as dense as that of the survey.
  ["burst.lua"] = [[local node, count = require "hearsay", 0
    node.on("generate", function()
      count = (count + 1) % 10
      return { type = "generate_ok", id = ("%s-%d-%d"):format(node.id, node.now() // 1, count) }
    end)]],
  ["wraps.lua"] = [[local node, count = require "hearsay", 0
    node.on("generate", function()
      count = (count + 1) % 1024
      return { type = "generate_ok", id = node.id .. "-" .. count }
    end)]],
  -- Only its last node forgets what it needs.
  ["last.lua"] = [[local node, count = require "hearsay", 0
    node.on("generate", function()
      count = count + 1
      local time = node.id == "n2" and 0 or node.now()
      return { type = "generate_ok", id = ("%s-%d-%f"):format(node.id, count, time) }
    end)]],
  -- Its last node accepts values, and refuses every read.
  ["unread.lua"] = [[local node, errors = require "hearsay", require "hearsay.errors"
    local values = require("hearsay.seen").new()
    node.on("topology", function() return { type = "topology_ok" } end)
    node.on("tell", function(msg) values:add(msg.body.message) end)
    node.on("broadcast", function(msg)
      values:add(msg.body.message)
      for _, id in ipairs(node.peers) do
        node.send(id, { type = "tell", message = msg.body.message })
      end
      return { type = "broadcast_ok" }
    end)
    node.on("read", function()
      if node.id == node.ids[#node.ids] then return nil, errors.new(11) end
      return { type = "read_ok", messages = values }
    end)]],
}

describe("a search", function()
  local at = desk.open(teardown)
  for name, text in pairs(FILES) do
    at.sh:write(name, text)
  end
  local GOSSIP = "./sim explore challenges/broadcast_3c.lua durable=false "

  local function verdict_of(command)
    local ran = at:run(command .. " --json")
    local verdict = json.decode(ran.out)["verdict-record"]
    return { ran.status, verdict.mark, verdict.kind }, verdict.headline
  end

  it("shows its checklist on the screen and in JUnit", function()
    local ran = at:run(GOSSIP .. "--seeds 32 --verbose --junit j.xml")
    for _, text in ipairs({ ran.out, at.sh:read("j.xml") }) do
      assert.matches("Faults tried: partition pause wrong clock nodes ✔ ✔ 0 ", shell.flat(text),
        1, true)
    end
    assert.matches("up to 12 nodes.*✔ VALID +No failure in 32 seeds", ran.out)
  end)

  it("cuts off nodes that talk only every few seconds", function()
    assert.matches("partition pause", at:run("./sim explore seldom.lua --seeds 2 --verbose").text)
  end)

  it("gives the clock its ✔ only if the program reads it", function()
    local ran = at:run("./sim explore challenges/unique_ids_2.lua --seeds 40 --verbose")
    assert.matches("pause wrong clock nodes ✔ ✔ .* ✔ VALID No failure", ran.text)
  end)

  it("says what it has not tried in place of ✔, and keeps status 0", function()
    local verdict, headline = verdict_of(GOSSIP .. "--seeds 3")
    assert.same({ 0, "DOUBT", "incomplete" }, verdict)
    assert.matches("not tried: cut off %(some variants%), long pause, clock", headline)
    assert.matches("long faults need %-%-time%-limit 46",
      (select(2, verdict_of(GOSSIP .. "--seeds 4 --time-limit 8"))))
  end)

  it("has a load long enough for a counter to wrap", function()
    assert.same({ 1, "INVALID", "failure" },
      (verdict_of("./sim explore wraps.lua --seeds 32 --no-shrink")))
  end)

  it("restarts each node before that cell passes", function()
    local function restart(seeds)
      local ran =
        at:run("./sim explore last.lua --also kill --collect --no-shrink --json " .. seeds)
      local cell = json.decode(ran.out).checklist[1]
      return { cell.column, cell.mark, cell.runs[2].mark }
    end
    assert.same({ "restart", "untried", "untried" }, restart("--seeds 4"))
    assert.same({ "restart", "failed", "failed" }, restart("--seeds 32"))
  end)

  it("reports a failure of its survey from any first seed", function()
    assert.same({ 1, "INVALID", "failure" },
      (verdict_of("./sim explore burst.lua --seed 2 --seeds 1 --no-shrink")))
    assert.matches("first run without faults failed",
      (select(2, verdict_of("./sim explore burst.lua --seeds 3 --rate 3"))))
  end)

  it("is not ✔ if no fault fits, or no load follows one", function()
    for _, option in ipairs({ "--time-limit 1", "--operations 1 --without partition" }) do
      assert.same({ 0, "DOUBT", "incomplete" }, (verdict_of(GOSSIP .. "--seeds 4 " .. option)))
    end
  end)

  it("shows a cell of which only some runs struck", function()
    assert.matches("nodes [^%a]*%(✔%).* 0 no effect %(✔%) only some of its runs had an effect",
      at:run("./sim explore challenges/broadcast_3e.lua window=4 --seeds 32 --verbose").text)
  end)

  it("has one mark for a challenge whose program cannot run", function()
    at.sh:run("mkdir repo && cp challenges/echo_1.lua repo", { cwd = at.sh.folder })
    at.sh:write("repo/broadcast_3b.lua", 'require "hearsay" (')
    local ran = at:run("./sim challenge repo --seeds 1 --json")
    local all = json.decode(ran.out).challenges
    local verdict = all[#all]["verdict-record"]
    assert.same({ 1, "INVALID", "could not run" }, { ran.status, verdict.mark, verdict.kind })
  end)

  it("is complete when the parts of several machines are", function()
    at.sh:write("a.json", at:run(GOSSIP .. "--seeds 2 --json").out)
    at.sh:write("b.json", at:run(GOSSIP .. "--seed 3 --seeds 30 --json").out)
    assert.same({ 0, "DOUBT", "incomplete" }, (verdict_of("./sim explore --merge b.json")))
    assert.same({ 0, "VALID", "valid" }, (verdict_of("./sim explore --merge b.json a.json")))
  end)

  it("is not ✔ if a fault of --also never struck, and does not ask for it again", function()
    local ran = at:run("./sim explore challenges/echo_1.lua --also kill,disk-error --seeds 34")
    assert.matches("! WARNING No failure, but disk%-error had no effect", ran.text)
    assert.not_matches("add %-%-also", ran.text)
  end)

  it("judges the runs with disk faults, whose restart leaves all clients waiting", function()
    local ran = at:run("./sim explore challenges/g_counter_4.lua -w g-counter --seeds 10 --json "
      .. "--also disk-error,full-disk")
    local marks = {}
    for _, cell in ipairs(json.decode(ran.out).checklist) do
      marks[cell.column] = cell.mark
    end
    assert.same({ "passed", "passed" }, { marks["failed sync"], marks["full disk"] })
  end)

  it("has runs whose screen names a node that was restarted after a disk error", function()
    local ran = at:run("./sim test challenges/g_counter_4.lua -w g-counter --disk --time-limit 4 "
      .. "--faults disk-error=sync:n1@0.5-3")
    assert.matches("Faults: disk%-error failed 1 call %S+ restarted n1", ran.text)
  end)

  it("waives a challenge's availability for a fault that stops nodes, and says so", function()
    local IDS = "./sim explore challenges/unique_ids_2.lua --challenge 2 --seeds 6 --no-shrink "
    local ran = at:run(IDS .. "--also pause")
    assert.equal(0, ran.status, ran.text)
    assert.matches("Not checked availability outside the challenge's own test", ran.text)
    assert.matches("INVALID.*availability", at:run(IDS .. "--also pause --availability total").text)
    assert.not_matches("availability", at:run(IDS .. "--also duplicate").text)
  end)

  it("ends at an error in the checker, with its line", function()
    local verdict, headline = verdict_of("./sim explore forgetful.lua -w typo.lua --also kill "
      .. "--seeds 100 --collect")
    assert.same({ 2, "UNKNOWN", "checker failed" }, verdict)
    assert.matches("^in seed 1, .*typo.lua:7", headline)
  end)

  it("doubts a node that accepts changes and never shows them", function()
    assert.same({ 0, "DOUBT", "doubt" },
      (verdict_of("./sim explore unread.lua --challenge 3b --seeds 3")))
  end)

  it("has the status 2 for runs that cannot be judged, as challenge and compare do", function()
    for _, command in ipairs({ "explore objects.lua --seeds 1", "challenge 2 objects.lua --seeds 1",
      "compare objects.lua --time-limit 2",
        "compare objects.lua --time-limit 2 --limits median=9" }) do
      local ran = at:run("./sim " .. command)
      assert.equal(2, ran.status, command)
      assert.not_matches("✘", ran.out)
    end
  end)
end)
