-- #slow
-- A bug that a run proves fails every command, even if Maelstrom's checker overlooks it.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

sh:write("raises.lua", [[local node = require "hearsay"
  local count = 0
  node.on("echo", function(msg)
    count = count + 1
    if count % 2 == 0 then return msg.boddy.echo end
    return { type = "echo_ok", echo = msg.body.echo }
  end)]])

local BROADCAST = [[local node = require "hearsay"
  local values, news = require("hearsay.seen").new(), {}
  local function send(list)
    for _, peer in ipairs(node.peers) do node.send(peer, { type = "copy", values = list }) end
  end
  node.on("broadcast", function(msg)
    values:add(msg.body.message)
    table.insert(news, msg.body.message)
    return { type = "broadcast_ok" }
  end)
  node.on("copy", function(msg) if $takes_copy then values:merge(msg.body.values) end end)
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = values } end)
  node.on_init(function() node.every(0.6, function() $on_timer end) end)]]

local function write_broadcast(name, parts)
  sh:write(name, (BROADCAST:gsub("%$([%l_]+)", parts)))
end

describe("a script that raises errors", function()
  local RUN = "raises.lua --time-limit 2 --node-count 1 "

  it("fails test and check, while the results stay Maelstrom's", function()
    local ran = sim("test --no-report --json " .. RUN)
    local results = json.decode(ran.out)
    local verdict = results["verdict-record"]
    assert.same({ 1, true, true, "INVALID", "script error" },
      { ran.status, results["valid?"], results.exceptions["valid?"], verdict.mark, verdict.kind })
    assert.matches(":valid%? true}%s*$", sh:read("store/latest/results.edn"))
    local checked = sim("check")
    assert.equal(1, checked.status)
    assert.matches("Maelstrom's checker overlooks this, and would say valid.", checked.out, 1, true)
    assert.equal(0, sim("check --no-strict").status)
  end)

  it("fails challenge, its JUnit file, and compare", function()
    assert.equal(1, sim("challenge 1 raises.lua --seeds 1 --junit junit.xml").status)
    assert.matches("<failure ", sh:read("junit.xml"))
    assert.equal(1, sim("compare --seeds 1 " .. RUN).status)
  end)

  it("gets Maelstrom's status with --no-strict", function()
    for _, command in ipairs({ "test --no-report", "compare --seeds 1", "explore --seeds 2" }) do
      assert.equal(0, sim(command .. " --no-strict " .. RUN).status, command)
    end
  end)
end)

it("an error that a script returns or raises on purpose is no bug", function()
  sh:write("refuses.lua", [[local errors, node = require "hearsay.errors", require "hearsay"
    local count = 0
    node.on("generate", function()
      count = count + 1
      if count % 5 == 0 then return nil, errors.new("temporarily_unavailable") end
      if count % 5 == 1 then error(errors.new("abort")) end
      return { type = "generate_ok", id = count }
    end)]])
  local ran = sim("test refuses.lua --time-limit 4 --node-count 1 --no-report --json")
  assert.same({ 0, "VALID" }, { ran.status, json.decode(ran.out)["verdict-record"].mark })
end)

it("a second reply or an unknown request to a service fails a spec", function()
  local testing = require "hearsay.testing"
  local script = [[local node = require "hearsay"
    node.on("twice", function(msg)
      node.reply(msg, { type = "twice_ok" })
      return { type = "twice_ok" }
    end)
    node.on("frob", function()
      node.rpc("lin-kv", { type = "frob" }, 1)
      return { type = "frob_ok" }
    end)]]
  for kind, text in pairs({ twice = "answered again", frob = "has no request of type" }) do
    assert.error_matches(function() testing.start(script):ask("n0", { type = kind }) end, text)
    assert.is_table(testing.start(script, { strict = false }):ask("n0", { type = kind }))
  end
end)

describe("the traceback of an error that a program has caught", function()
  local function mark_of(words)
    local ran = sim("test -w echo --time-limit 1 --node-count 1 --no-report --json " .. words)
    local results = json.decode(ran.out)
    assert.matches("the cache is cold", ran.out)
    return results["verdict-record"].mark
  end

  it("is no bug of a script, in a run or in a spec", function()
    sh:write("caught.lua", [[local node = require "hearsay"
      node.on("echo", function(msg)
        node.log("%s", select(2, xpcall(error, debug.traceback, "the cache is cold")))
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    assert.equal("VALID", mark_of("caught.lua"))
    sh:write("caught_spec.lua", [[it("echoes", function()
      local nodes = require("hearsay.testing").start("caught.lua")
      assert.equal(1, nodes:ask("n0", { type = "echo", echo = 1 }).echo)
    end)]])
    assert.equal(0, sim("test caught_spec.lua").status)
  end)

  it("is a bug of another program only if its runtime says so", function()
    sh:write("caught.py", [[
import json, sys, threading, traceback
def fail(): raise KeyError("the cache is cold")
for line in sys.stdin:
    msg = json.loads(line)
    reply = {**msg["body"], "type": msg["body"]["type"] + "_ok"}
    reply["in_reply_to"] = reply.pop("msg_id")
    if sys.argv[1] == "thread":
        threading.Thread(target=fail).start()
    else:
        try: fail()
        except KeyError: traceback.print_exc()
    if sys.argv[1] == "crash" and reply["in_reply_to"] == 2:
        reply = {"type": "error", "code": 13, "in_reply_to": 2}
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": reply}), flush=True)
]])
    for how, mark in pairs({ caught = "DOUBT", thread = "INVALID", crash = "DOUBT" }) do
      assert.equal(mark, mark_of(("--bin 'python3 caught.py %s' --rate 20"):format(how)), how)
    end
  end)
end)

it("a node that lacks values fails, although its final read is not the last", function()
  write_broadcast("misses.lua", { takes_copy = 'node.id ~= "n2"', on_timer = "send(values)" })
  local ran = sim("challenge 3c misses.lua --seeds 1")
  assert.equal(1, ran.status)
  assert.matches("n2 lacks %d+ of %d+ values in the end.*would say valid", ran.out)
  assert.matches("\n +[%d.]+ s  the final read at n2 does not have it\n", ran.out)
end)

it("a missed limit fails test, unless it has --no-strict", function()
  local command = ("test %s/challenges/broadcast_3e.lua topology=line --challenge 3e "
    .. "--time-limit 3 --no-report --json"):format(sh.root)
  local ran = sim(command)
  local results = json.decode(ran.out)
  assert.same({ 1, true, "over the limits" },
    { ran.status, results["valid?"], results["verdict-record"].kind })
  assert.equal(0, sim(command .. " --no-strict").status)
end)

it("a loss in the run with partitions fails 3e", function()
  write_broadcast("once.lua",
    { takes_copy = "true", on_timer = "if news[1] then send(news) news = {} end" })
  local ran = sim("challenge 3e once.lua --seeds 1")
  assert.equal(1, ran.status)
  assert.matches("1 of 1 seed passed without partitions.*with partitions, which 3e must survive",
    ran.out)
end)
