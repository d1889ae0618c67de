-- #slow
-- A workload's own services, and a script's own errors, through the commands. The node, the service
-- and the workload are those of the manual.

local json = require "hearsay.json"
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
page.write_borrowed_files("lua/docs/", "<!-- files: testing.md -->", sh.folder)

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

local function results(words)
  local ran = sim("test --json --no-report --node-count 1 --time-limit 2 " .. words)
  return assert(json.decode(ran.out), ran.err)
end

-- Writes the manual's workload `w` with a change, and returns the option that names it.
local function changed(change)
  return " -w " .. sh:write("changed.lua",
    'local w = dofile("signups.lua")\n' .. change .. "\nreturn w")
end

describe("a workload's service", function()
  local LOST_REPLY = " -w signups.lua --faults drop:mailer/n0@0-1"

  it("counts in the figures", function()
    local found = results("signup.lua -w signups.lua")
    assert.same({ true, 2 }, { found["valid?"], found.net.servers["msgs-per-op"] })
  end)

  it("has the same dates in every time zone", function()
    local workload = changed([[
      w.services = { require("sim.workloads").service("mailer", {}, function(_, state)
        local noon = os.time({ year = 2026, month = 7, day = 1 })
        state.seen = ("%s %d"):format(os.date("%F %R", noon), noon)
        return { type = "send_mail_ok" }
      end) }
      function w.check(_, opts)
        return { ["valid?"] = false, errors = { opts.services.mailer.state.seen } }
      end]])
    for _, zone in ipairs({ "UTC", "EST5EDT" }) do
      local ran = sh:run(("env TZ=%s %s/sim test signup.lua --time-limit 1%s"):format(zone, sh.root,
        workload), { cwd = sh.folder })
      assert.matches("2026-07-01 12:00 1782907200", ran.out, 1, true)
    end
  end)

  it("can be named in a fault", function()
    assert.is_true(results("signup.lua" .. LOST_REPLY)["valid?"])
    assert.same({ "user1 got 2 mails" },
      results("signup.lua key=false" .. LOST_REPLY).workload.errors)
    assert.matches("there is no node mailr",
      sim("test signup.lua -w signups.lua --faults drop:mailr/n0@0-1").err)
  end)

  it("is rebuilt for the checker of a stored run, and drawn in its report", function()
    local ran = sim("test signup.lua key=false --node-count 1 --time-limit 2" .. LOST_REPLY)
    assert.equal(1, ran.status)
    assert.matches("user1 got 2 mails.*has the same results", sim("check").out)
    assert.matches('"services":%[[^]]*"mailer"', sh:read("store/latest/report.html"))
  end)

  it("gets the same times and random numbers when a stored run is checked", function()
    sh:write("early.lua", sh:read("signup.lua")
      .. '\nnode.on_init(function() node.send("mailer", { type = "hello" }) end)')
    local seen = results("early.lua --seed 7" .. changed([[
      w.services = require("sim.workloads").service("mailer", {}, function(msg, state)
        table.insert(state, { msg.time_us, os.clock(), os.time(), math.random(1000000) })
        return { type = "send_mail_ok" }
      end)
      function w.check(_, opts)
        local mailer = opts.services.mailer
        assert(mailer.received[1].time_us < 0 and mailer.state[1][1] == 0)
        assert(mailer.received[3].time_us == mailer.state[3][1])
        return { ["valid?"] = true, seen = mailer.state }
      end]])).workload.seen
    assert.is_true(#seen > 3)
    assert.matches("has the same results", sim("check").out)
  end)

  it("loses requests and replies in a search", function()
    local script = sh:read("signup.lua"):gsub("0%.5%)", "3)") -- longer than any delay
    local repeated = sim(("explore %s key=false -w signups.lua --seeds 60"):format(
      sh:write("patient.lua", script))).out
    assert.matches("got 2 mails", repeated)
    assert.matches("the reply is lost", (repeated:gsub("%s+", " ")))
    local forgotten = sim(("explore %s -w signups.lua --seeds 60"):format(
      sh:write("careless.lua", (script:gsub("if reply then", "if true then"))))).out
    assert.matches("got 0 mails", forgotten)
    assert.matches("to mailer, which is lost", (forgotten:gsub("%s+", " ")))
  end)

  -- Writes the manual's node with another time-out, and perhaps a pause before each repeat.
  local function slow(seconds, pause)
    local script = sh:read("signup.lua"):gsub("0%.5%)", seconds .. ")")
      :gsub("\n    end\n", ("%%0    node.sleep(%d)\n"):format(pause or 0))
    return sh:write("slow.lua", script)
  end

  it("still gets a call that a node repeats long after the load", function()
    for _, waits in ipairs({ { 9 }, { 30 }, { 30, 60 }, { 400 } }) do
      local script = slow(table.unpack(waits)) .. " --concurrency 2n"
      assert.same({ "user1 got 2 mails" },
        results(script .. " key=false" .. LOST_REPLY).workload.errors)
      local correct = results(script .. LOST_REPLY)
      assert.same({ true, {} }, { correct["valid?"], correct.warnings })
    end
  end)

  it("has a story that goes on to the repeated call", function()
    local story = sim(("shrink %s key=false --node-count 1 --time-limit 2%s"):format(slow(30),
      LOST_REPLY)).out:gsub("%s+", " ")
    assert.matches("times out after 30.000 s.* sends send_mail .* Errors: user1 got 2 mails", story)
  end)

  it("is said to be unchecked in real time", function()
    assert.matches("real time does not wait",
      results("signup.lua --real-time" .. LOST_REPLY).warnings[1].text)
  end)

  it("shows the checker its messages on the history's clock, without those of probes", function()
    assert.is_true(results("signup.lua --recovery 10 --faults pause@0-1" .. changed([[
      function w.check(history, opts)
        local received = opts.services.mailer.received
        return { ["valid?"] = #received == #history and received[1].time_us > history[1].invoke_us
          and received[1].time_us < history[1].complete_us }
      end]]))["valid?"])
  end)

  it("serves a program in another language", function()
    if not os.execute("command -v python3 >/dev/null") then
      return pending("skipped: there is no python3")
    end
    sh:write("signup.py", [[
import json, sys
waiting = {}
for number, line in enumerate(sys.stdin):
    msg = json.loads(line)
    body = msg["body"]
    if body["type"] == "signup":
        waiting[number] = msg
        dest, answer = "mailer", {"type": "send_mail", "to": body["user"], "msg_id": number}
    else:
        asked = waiting.pop(body.get("in_reply_to"), msg)
        dest = asked["src"]
        answer = {"type": asked["body"]["type"] + "_ok", "in_reply_to": asked["body"]["msg_id"]}
    print(json.dumps({"src": msg["dest"], "dest": dest, "body": answer}), flush=True)
]])
    local found = results("signup.py -w signups.lua")
    assert.same({ true, 2 }, { found["valid?"], found.net.servers["msgs-per-op"] })
  end)

  it("is blamed for its own mistakes", function()
    local ran = sim("test signup.lua" .. changed([[
      w.services = { require("sim.workloads").service("mailer", {}, function(msg)
        return msg.bdy.to
      end) }]]))
    assert.equal(254, ran.status)
    assert.matches("changed.lua:3: attempt to index", ran.err)
  end)

  it("is not confused with a workload's own field of that name", function()
    sh:write("plain.lua", [[
      require("hearsay").on("signup", function() return { type = "signup_ok" } end)]])
    local function run(fields)
      local found = results("plain.lua" .. changed(fields .. [[

        function w.check(_, opts) return { ["valid?"] = opts.services == nil } end]]))
      return { found["valid?"], found.fingerprint, found.warnings }
    end
    local without = run("w.services = nil")
    assert.same({ true, {} }, { without[1], without[3] })
    for _, fields in ipairs({ "w.services = { mailer = print }", 'w.services = "mail"',
      "w.services, w.service = nil, {}" }) do
      assert.same(without, run(fields))
    end
    assert.matches("did you mean services",
      run("w.services, w.service = nil, w.services")[3][1].text)
  end)
end)

describe("an error that a script defines", function()
  local REFUSE = [[
    local errors, node = require "hearsay.errors", require "hearsay"
    %s
    for _, name in ipairs({ "signup", "write", "read", "cas" }) do
      node.on(name, function() return nil, errors.new(1001, "no") end)
    end]]
  sh:write("defined.lua", REFUSE:format('errors.define(1001, "taken", { definite = true })'))
  sh:write("vague.lua", REFUSE:format('errors.define(1001, "busy")'))
  sh:write("unnamed.lua", REFUSE:format(""))

  local function first_write(words)
    local fingerprint = results(words).fingerprint
    for _, line in ipairs(shell.lines(sh:read("store/latest/history.jsonl"))) do
      local op = json.decode(line)
      if op.f ~= "read" then
        return { op.error.name, op.error.definite, op.outcome }, fingerprint
      end
    end
  end

  it("keeps its name and meaning in a history, and changes no message", function()
    local defined, fingerprint = first_write("defined.lua -w signups.lua")
    assert.same({ "taken", true, "fail" }, defined)
    assert.same({ { "busy", false, "info" }, fingerprint },
      { first_write("vague.lua -w signups.lua") })
    assert.same({ { "code_1001", false, "info" }, fingerprint },
      { first_write("unnamed.lua -w signups.lua") })
    assert.same(defined, (first_write("defined.lua -w signups.lua --real-time")))
  end)

  it("has Maelstrom's outcome under Maelstrom's workloads", function()
    assert.same({ "taken", true, "info" }, (first_write("defined.lua -w lin-kv --concurrency 2n")))
  end)

  it("keeps its name in a spec, for each script apart", function()
    for script, expected in pairs({ defined = { "taken", true }, vague = { "busy", false } }) do
      local nodes = require("hearsay.testing").start(sh:path(script .. ".lua"))
      local _, err = nodes:ask("n0", { type = "signup" })
      assert.same(expected, { err.name, err.definite })
    end
  end)
end)

describe("a spec with another name", function()
  local SPEC = 'it("starts", function() require("hearsay.testing").start("signup.lua") end)'

  it("runs if the command names it", function()
    sh:write("mine_test.lua", 'local _ = require "hearsay.testing"\n' .. SPEC)
    sh:write("plain_test.lua", 'local _ = [[\nlocal node = require "hearsay"]]\n' .. SPEC)
    assert.matches("1 success ", sim("test mine_test.lua").out)
    assert.matches("1 success ", sim("test plain_test.lua").out)
    assert.matches("2 successes ", sim("test mine_test.lua plain_test.lua").out)
  end)

  it("runs with its folder if it matches the pattern in .busted", function()
    local own = shell.open(finally)
    for _, name in ipairs({ "a_spec.lua", "b_test.lua", "old_test.lua", "helper.lua" }) do
      own:write(name, 'it("passes", function() end)')
    end
    own:write(".busted", 'return { default = { pattern = "_test", ["exclude-pattern"] = "old" } }')
    assert.matches("1 success ", own:run(own.root .. "/sim test .", { cwd = own.folder }).out)
    assert.matches("1 success ", own:run("./sim test " .. own.folder).out)
  end)

  it("is not confused with a node that has tests of its own", function()
    sh:write("both.lua", sh:read("signup.lua") .. "\nlocal function it() end\n" .. SPEC)
    assert.is_true(results("both.lua -w signups.lua")["valid?"])
    sh:write("broken.lua", sh:read("both.lua") .. '\nerror("does not load")')
    local ran = sim("test broken.lua -w signups.lua")
    assert.matches("does not load", ran.out .. ran.err)
    assert.not_matches("busted", ran.err)
  end)
end)

describe("a failing spec", function()
  sh:write("typo.lua", [[
    local node = require "hearsay"
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.mesage } end)
    node.on("raise", function(msg) return msg.body.a.b end)]])

  local function output(script, steps, options)
    local ran = sim("test " .. sh:write("mine_spec.lua", ([[
      it("a", function()
        local nodes = require("hearsay.testing").start(%q, { %s })
        %s
      end)]]):format(script, options or "", steps)))
    return ran.out .. ran.err, ran.out
  end
  local ECHO = 'nodes:ask("n0", { type = "echo", message = 1 }).echo'

  it("shows a misspelt field, after an assertion and after a wait", function()
    local hint = 'uses the field "mesage", which does not exist; the message has "message" '
      .. "instead\n +typo.lua:2 |"
    assert.matches(hint, output("typo.lua", "assert.equal(1, " .. ECHO .. ")"))
    assert.matches(hint, output("typo.lua",
      "nodes:eventually(1, function() return " .. ECHO .. " == 1 end)"))
    assert.not_matches("mesage", output("typo.lua", "assert.is_nil(" .. ECHO .. ")"))
  end)

  it("has the script's errors and hints in each of busted's reports", function()
    output("typo.lua", 'nodes:ask("n0", { type = "raise" }) assert.equal(1, ' .. ECHO .. ")",
      "strict = false")
    for _, form in ipairs({ "junit", "TAP", "json" }) do
      local ran = sim("test mine_spec.lua -- -o " .. form)
      assert.equal(1, ran.status)
      assert.equal(1, select(2, ran.out:gsub("script error on n0: typo.lua:3", "")), ran.out)
      assert.matches("mesage.*which does not exist", ran.out)
    end
  end)

  it("names the script error that has failed it once, with its line", function()
    local said = output("typo.lua", 'nodes:ask("n0", { type = "raise" })')
    assert.equal(1, select(2, said:gsub("script error on n0: typo.lua:3", "")), said)
    assert.matches("\n +typo.lua:3 | ", said)
  end)

  it("quotes the line of a script error, also if errors are ignored", function()
    assert.matches("script error on n0: typo.lua:3: .*msg.body.a.b",
      output("typo.lua", 'assert(nodes:ask("n0", { type = "raise" }) ~= nil)', "strict = false"))
  end)

  local SIGNUP = 'assert(nodes:ask("n0", { type = "signup", user = "a" }))'
  local MAILER = 'services = require("sim.workloads").service("mailer", {}, function(msg) %s end)'

  it("shows an error in a service's function without a traceback", function()
    local said = output("signup.lua", SIGNUP, MAILER:format("return msg.bdy.to"))
    assert.matches("\n[^ ]*mine_spec.lua:2: attempt to index", said)
    assert.not_matches("traceback", said)
    assert.not_matches("testing.lua", said)
  end)

  it("explains a service's error that is a string", function()
    assert.matches("the service mailer answered .* with the error crash: declined",
      output("signup.lua", SIGNUP, MAILER:format('return nil, "declined"')))
  end)

  it("names an undeclared service once in its message", function()
    for _, options in ipairs({ "", "strict = false" }) do
      local _, said = output("signup.lua", SIGNUP, options)
      assert.equal(1, select(2, said:gsub("mailer, which does not exist", "")), said)
    end
  end)

  it("names a message to a name that nobody has declared, even if it passes", function()
    local said = output("signup.lua", 'nodes:ask("n0", { type = "signup", user = "a" })',
      "strict = true")
    assert.matches("1 success", said)
    assert.matches("n0: it sent a message to mailer, which does not exist", said)
  end)
end)
