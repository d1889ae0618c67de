-- #slow
-- A run goes on until its outcome is known. The mailer and its workload are those of the manual.

local json = require "hearsay.json"
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

local sh = shell.open(teardown)
page.write_borrowed_files("lua/docs/", "<!-- files: testing.md -->", sh.folder)

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

local function results(words)
  local ran = sim(words .. " --json")
  return assert(json.decode(ran.out), ran.err)
end

local function test(words)
  return results("test --no-report --time-limit 3 " .. words)
end

-- Writes a node that stores each signup in `rows`, and returns the words that run it.
local function node_with(code)
  return sh:write("node.lua", [[
local node, rows = require "hearsay", {}
local function send(row)
  return node.rpc("mailer", { type = "send_mail", to = row.user, key = row.user }, 1)
end
node.on("signup", function(msg)
  table.insert(rows, { user = msg.body.user, at = node.now() })
  return { type = "signup_ok" }
end)
]] .. code) .. " -w signups.lua"
end

describe("a run with a service", function()
  local OUTBOX = [[node.on_init(function() node.spawn(function()
    while true do
      node.sleep(7)
      while rows[1] do
        local row = table.remove(rows, 1)
        while row.user ~= %q and not send(row) do end
      end
    end
  end) end)]]

  -- It sends each mail at once, and a sweep sends it again without its key.
  local DUPLICATES = [[node.every(1, function()
    for _, row in ipairs(rows) do
      row.is_sent = row.is_sent or send(row)
      if not row.is_swept and node.now() - row.at > 120 then
        row.is_swept = true
        node.send("mailer", { type = "send_mail", to = row.user })
      end
    end
  end)]]

  -- It loses one mail, and wakes up often.
  local BUSY = [[node.every(%g, function()
    local row = table.remove(rows, 1)
    if row and row.user ~= %q then send(row) end
  end)]]

  it("waits for an outbox, and still finds a mail that the outbox forgets", function()
    assert.equal("VALID", test(node_with(OUTBOX:format("nobody")))[KEY].mark)
    assert.same({ "user9 got 0 mails" }, test(node_with(OUTBOX:format("user9"))).workload.errors)
  end)

  it("waits for a slow outbox although the checker reports only its first error", function()
    sh:write("first.lua", [[local workload = dofile("signups.lua")
      local check = workload.check
      function workload.check(...)
        local result = check(...)
        return { ["valid?"] = result["valid?"], errors = { result.errors[1] } }
      end
      return workload]])
    local program = node_with(BUSY:format(10, "nobody") .. "node.every(0.01, function() end)")
    assert.equal("VALID",
      test(program:gsub("signups", "first") .. " --node-count 1 --rate 20")[KEY].mark)
  end)

  it("waits while a service's state changes, although the checker's result does not", function()
    sh:write("terse.lua", [[local workload = dofile("signups.lua")
      local check = workload.check
      function workload.check(...) return { ["valid?"] = check(...)["valid?"] } end
      return workload]])
    local program = node_with(BUSY:format(10, "nobody") .. "node.every(0.01, function() end)")
    assert.equal("VALID",
      test(program:gsub("signups", "terse") .. " --node-count 1 --rate 20")[KEY].mark)
    program = node_with(BUSY:format(1000, "nobody") .. "node.every(0.01, function() end)")
    assert.equal("UNKNOWN",
      test(program:gsub("signups", "terse") .. " --node-count 1 --rate 20")[KEY].mark)
  end)

  it("reaches a second call after a sleep of hours, and names a longer sleep", function()
    local REMINDS = [[node.after(5, function()
      for _, row in ipairs(rows) do send(row) end
      node.sleep(%d)
      for _, row in ipairs(rows) do node.send("mailer", { type = "send_mail", to = row.user }) end
    end)]]
    assert.equal("user1 got 2 mails", test(node_with(REMINDS:format(7200))).workload.errors[1])
    assert.matches("timer of over a day", test(node_with(REMINDS:format(200000))).warnings[1].text)
  end)

  it("skips to an hourly timer of busy nodes, and shrinks their failure to one node", function()
    local program = node_with(BUSY:format(0.05, "user2") .. [[
      node.on("beat", function() end)
      node.every(0.02, function()
        for _, peer in ipairs(node.peers) do node.send(peer, { type = "beat" }) end
      end)
      node.every(3600, node.now)]])
    local found = test(program)
    assert.equal("INVALID", found[KEY].mark)
    assert.matches("still failed 6%d s after", json.encode(found))
    assert.equal(1, results("shrink --time-limit 3 " .. program).nodes)
  end)

  it("ends at the deadline of --quiet-time if it fails then", function()
    assert.equal("history", test(node_with(OUTBOX:format("nobody")) .. " --quiet-time 1")[KEY].kind)
    assert.equal("VALID", test(node_with(OUTBOX:format("nobody")) .. " --quiet-time 9")[KEY].mark)
  end)

  it("finds a second call that comes minutes later, or says that a deadline hides it", function()
    local found = test(node_with(DUPLICATES))
    assert.same({ "user1 got 2 mails", "later calls" },
      { found.workload.errors[1], found.warnings[1].kind })
    found = test(node_with(DUPLICATES) .. " --quiet-time 5")
    assert.same({ "VALID", "checks off" }, { found[KEY].mark, found.warnings[1].kind })
  end)

  it("compares a service's state only with fresh final reads", function()
    sh:write("meter.lua", [[local node, count = require "hearsay", 0
      node.on("read", function() return { type = "read_ok", value = count } end)
      node.every(30, function()
        node.send("bank", { type = "charge" })
        count = count + 1
      end)]])
    sh:write("charges.lua", [[local workloads = require "sim.workloads"
      return {
        services = { workloads.service("bank", { count = 0 }, function(_, state)
          state.count = state.count + 1
        end) },
        operations = { read = { reply = { value = require("sim.base.schema").integer } } },
        generator = function() return function() return "read" end end,
        final = workloads.once("read"),
        check = function(history, opts)
          return { ["valid?"] = history[#history].result == opts.services.bank.state.count }
        end }]])
    for _, deadline in ipairs({ "", " --quiet-time 10" }) do
      local found = test("meter.lua -w charges.lua --node-count 1" .. deadline)
      assert.equal("VALID", found[KEY].mark)
      assert.not_matches("late values", json.encode(found.warnings))
    end
  end)

  it("waits for a due time that only the node's own table has", function()
    local program = node_with([[node.every(1, function()
      for _, row in ipairs(rows) do
        if not row.is_sent and row.at <= node.now() then
          row.at = node.now() + 90
          node.spawn(function() row.is_sent = send(row) end)
        end
      end
    end)]])
    assert.equal("VALID", test(program .. " --faults cut:mailer@0-5")[KEY].mark)
    local found = results("explore --seeds 4 " .. program)
    assert.same({ 4, {} }, { found["valid-count"], found.doubts })
  end)

  -- It sends all mails in one batch, and polls or sleeps until then.
  local POLLS = [[node.every(0.01, function()
    while rows[1] and node.now() > rows[1].at + %d do send(table.remove(rows, 1)) end
  end)]]
  local NIGHTLY = [[node.every(86400, function()
    while rows[1] do send(table.remove(rows, 1)) end
  end)]]

  it("waits for a nightly batch of nodes that sleep", function()
    assert.equal("VALID", test(node_with(NIGHTLY))[KEY].mark)
  end)

  it("is unknown if busy nodes have work that is due after the wait", function()
    for _, code in ipairs({ POLLS:format(900), NIGHTLY .. " node.every(0.01, node.now)" }) do
      local found = test(node_with(code))
      assert.same({ "UNKNOWN", "unknown" }, { found[KEY].mark, found["valid?"] })
      assert.matches("got 0 mails.*due later", found[KEY].headline)
      assert.matches("has the same results", sim("check").out)
    end
    local search = results("explore --seeds 1 " .. node_with(POLLS:format(900)))
    assert.equal("UNKNOWN", search[KEY].mark)
  end)

  it("is unknown if a weekly timer makes the calls, and invalid if it makes none", function()
    assert.equal("UNKNOWN", test(node_with((NIGHTLY:gsub("86400", "604800"))))[KEY].mark)
    assert.equal("INVALID", test(node_with("node.every(604800, node.now)"))[KEY].mark)
  end)

  it("reports nothing that only the skipped time has caused", function()
    local found = test(node_with(BUSY:format(0.01, "user9") .. [[
      local last = node.now()
      node.every(1, function()
        local gap = node.now() - last
        last = node.now()
        assert(gap < 100, "paused")
      end)]]))
    assert.same({ "INVALID", "user9 got 0 mails" }, { found[KEY].mark, found[KEY].headline })
    assert.not_matches("paused", json.encode(found))
  end)

  it("waits no longer for a failure of busy nodes than for their pass", function()
    local function seconds(user, pattern)
      local found = test(node_with(BUSY:format(0.001, user)))
      return assert(json.encode(found):match(pattern))
    end
    assert.equal(seconds("nobody", "still active when the run ended, (%d+) s"),
      seconds("user9", "still failed (%d+) s"))
  end)

  it("leaves an idle wait out of its figures and its duration", function()
    local found = test(node_with(BUSY:format(0.5, "nobody") .. [[
      node.on("beat", function() end)
      node.after(40, function()
        node.every(1, function() node.send(node.peers[1], { type = "beat" }) end)
      end)]]))
    assert.same({ true, 2 }, { found["valid?"], found.net.servers["msgs-per-op"] })
    assert.is_true(json.decode(sh:read("store/latest/run.json")).duration_us < 40e6)
  end)

  it("names a lost mail although the nodes have a quick timer", function()
    local verdict = test(node_with(BUSY:format(0.001, "user9")) .. " --node-count 1")[KEY]
    assert.same({ "INVALID", "user9 got 0 mails" }, { verdict.mark, verdict.headline })
  end)

  it("is unknown if the nodes are too busy to wait for, in each command", function()
    local program = node_with(BUSY:format(0.0001, "user2")) .. " --node-count 5"
    local ran = sim("test --no-report --time-limit 3 " .. program)
    assert.equal(2, ran.status)
    for _, out in ipairs({ ran.out, sim("check").out }) do
      assert.matches("user2 got 0 mails so far.*n0 had woken up .*node.lua:9: a timer every 0.0001",
        (out:gsub("%s+", " ")))
    end
    local search = results("explore --seeds 1 --time-limit 3 " .. program)[KEY]
    assert.equal("UNKNOWN", search.mark)
    assert.matches("user2 got 0 mails", search.headline)
  end)

  it("says so if it passes before a slow timer of busy nodes has fired", function()
    local found = test(node_with(BUSY:format(0.01, "nobody") .. " node.after(3000, node.now)")
      .. " --node-count 1")
    assert.is_true(found["valid?"])
    assert.matches("too busy to simulate until all their timers", found.warnings[1].text)
  end)

  it("waits equally long under each command", function()
    local program = node_with(BUSY:format(0.05, "user2") .. [[
      node.on("beat", function() end)
      node.every(0.3, function() node.send(node.peers[1], { type = "beat" }) end)]])
    local search = results("explore --seeds 1 --no-shrink " .. program)
    local again = sim(search.failures[1].command:match(" (test .*)") .. " --json --no-report")
    local WAITED = "still failed [%d,]+ s after the load"
    assert.equal(assert(json.encode(search.failures[1]):match(WAITED)), again.out:match(WAITED))
  end)

  it("waits for a program in another language", function()
    if not os.execute("command -v python3 >/dev/null && [ $(uname) = Linux ]") then
      return pending("skipped: needs python3 on Linux, for virtual time")
    end
    sh:write("outbox.py", [[
import json, sys, threading
def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    msg = json.loads(line)
    body = msg["body"]
    send(msg["dest"], msg["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
    for delay in sys.argv[1:] if body["type"] == "signup" else []:
        mail = {"type": "send_mail", "to": body["user"]}
        threading.Timer(int(delay), send, [msg["dest"], "mailer", mail]).start()
]])
    local function outbox(options)
      return json.decode(sim("test outbox.py -w signups.lua --json --no-report --time-limit 1 "
        .. "--node-count 1 " .. options).out)
    end
    assert.is_true(outbox("--virtual-time -- 90")["valid?"])
    assert.equal("user1 got 2 mails", outbox("--virtual-time -- 1 120").workload.errors[1])
    assert.is_true(outbox("--real-time -- 3")["valid?"])
    local screen = sim("test outbox.py -w signups.lua --no-report --time-limit 1 --node-count 1 "
      .. "--real-time -- 90").out:gsub("[%s\\]+", " ")
    assert.matches("got 0 mails.* real time cannot wait", screen)
    local again = assert(screen:match("result is final:? %S+ (test .*%-%-virtual%-time.*)"), screen)
    assert.equal(0, sim(again).status)
  end)
end)

-- A set whose nodes send their own values to one peer after another.
local ROUND_ROBIN = [[local node, seen = require "hearsay", require "hearsay.seen"
  local own, values = seen.new(), seen.new()
  node.on_init(function() node.spawn(function()
    while true do
      for _, peer in ipairs(node.peers) do
        node.sleep(3)
        node.send(peer, { type = "copy", values = own })
      end
    end
  end) end)
  node.on("copy", function(msg) values:merge(msg.body.values) end)
  node.on("add", function(msg)
    own:add(msg.body.element)
    values:add(msg.body.element)
    return { type = "add_ok" }
  end)
  node.on("read", function() return { type = "read_ok", value = values } end)]]

-- A set of one node without timers. The gap decides whether a read shows its values.
local SHY = [[local node, values, reads = require "hearsay", require("hearsay.seen").new(), 0
  local none, began = require("hearsay.json").array(), node.now()
  node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
  node.on("read", function()
    reads = reads + (node.now() - began > 5 and 1 or 0)
    return { type = "read_ok", value = %s and values or none }
  end)]]

describe("a run of one of Maelstrom's workloads", function()
  it("calls values late that reach one peer after another, and names a wait that passes", function()
    local words = sh:write("round_robin.lua", ROUND_ROBIN) .. " -w g-set --node-count 25 --rate 20"
    local verdict = test(words)[KEY]
    assert.same({ "INVALID", "late" }, { verdict.mark, verdict.kind })
    local from, to = verdict.headline:match("arrived only (%d+) to (%d+) s after the load")
    assert.is_true(tonumber(from) < 72 and tonumber(to) >= 69)
    local option = json.encode(verdict):match("%-%-quiet%-time %d+")
    assert.equal("VALID", test(words .. " " .. option)[KEY].mark)
  end)

  it("only explains a loss after a long outage, so it does not pay for an hour", function()
    local script = SHY:format("false") .. " node.every(0.01, node.now)"
    local found = test(sh:write("shy.lua", script) .. " -w g-set --node-count 2 --time-limit 30 "
      .. "--faults partition:n1@1-25")
    assert.equal("INVALID", found[KEY].mark)
    assert.matches("still missing %d%d%d s after", json.encode(found))
  end)

  it("calls no value late that comes and goes", function()
    local found = test(sh:write("shy.lua", SHY:format("(reads == 0 or reads % 3 == 2)"))
      .. " -w g-set --node-count 1 --concurrency 1")
    assert.equal("history", found[KEY].kind)
  end)

  it("ends the wait for a loss that only goes back and forth", function()
    local script = sh:write("flaps.lua", [[local node, count, reads = require "hearsay", 0, 0
      node.on("add", function() count = count + 1 return { type = "add_ok" } end)
      node.on("read", function()
        reads = reads + 1
        local has_one = count > 0 and reads % 2 == 0
        return { type = "read_ok", value = require("hearsay.json").array({ has_one and 0 or nil }) }
      end)
      node.every(1, node.now)]])
    local found = test(script .. " -w g-set --node-count 1 --time-limit 3 --recovery 10")
    local waited = json.encode(found):match("still missing ([%d,]+) s after"):gsub(",", "")
    assert.is_true(tonumber(waited) < 4000, waited)
  end)

  it("proves the delay of values that --recovery allows after a fault of our own", function()
    local function mark(condition)
      return test(sh:write("shy.lua", SHY:format(condition)) .. " -w g-set --node-count 1 "
        .. "--concurrency 1 --recovery 60 --faults pause:n0@1-2")[KEY].mark
    end
    assert.equal("VALID", mark("node.now() - began > 30"))
    assert.equal("INVALID", mark("reads > 1"))
  end)

  it("calls no value late that only a probe's write would bring", function()
    local script = SHY:format("has_late_add"):gsub("values:add", "has_late_add = reads > 0 %0")
    assert.equal("history",
      test(sh:write("shy.lua", "local has_late_add " .. script)
        .. " -w g-set --node-count 1 --recovery 60")[KEY].kind)
  end)
end)

describe("a run of a user's workload with final reads", function()
  local function workload(change)
    return " -w " .. sh:write("own_set.lua", ([[local workload = {}
      for key, value in pairs(require "sim.workloads.g_set") do workload[key] = value end
      %s
      return workload]]):format(change))
  end
  local UNDECLARED = "workload.is_behind = nil"

  it("passes if the values come late, unless the user has set a deadline", function()
    for _, change in ipairs({ "", UNDECLARED }) do
      local words = sh:write("turns.lua", ROUND_ROBIN) .. " --node-count 9" .. workload(change)
      local found = test(words)
      assert.same({ "VALID", "late values" }, { found[KEY].mark, found.warnings[1].kind })
      assert.matches("has the same results", sim("check").out)
      assert.equal("INVALID", test(words .. " --quiet-time 10")[KEY].mark)
    end
  end)

  local function shy(condition)
    return sh:write("shy.lua", SHY:format(condition)) .. " --node-count 1 --concurrency 1"
  end

  it("waits for a cache that expires without a timer", function()
    assert.equal("VALID", test(shy("node.now() - began > 100") .. workload(""))[KEY].mark)
  end)

  it("passes if a read repairs a cache, and so does a slow timer", function()
    local script = "local has_fired " .. SHY:format("(reads > 1 or has_fired)")
      .. " node.every(60, function() has_fired = true end)"
    local words = sh:write("slow.lua", script) .. " --node-count 1 --concurrency 1"
    assert.equal("VALID", test(words .. workload(""))[KEY].mark)
  end)

  it("fails if the first read repairs a cache, also in a search and when checked again", function()
    for _, change in ipairs({ "", UNDECLARED }) do
      local words = shy("reads > 1") .. workload(change)
      local found = test(words)
      assert.same({ "INVALID", "history" }, { found[KEY].mark, found[KEY].kind })
      assert.not_matches("late values", json.encode(found.warnings))
      assert.matches("only because of the earlier.*has the same results",
        (sim("check").out:gsub("%s+", " ")))
      assert.equal(1, results("explore --seeds 1 --no-shrink " .. words)["invalid-count"])
    end
  end)

  it("fails with its first final reads if the values never come", function()
    local found = test(shy("false") .. workload(""))
    assert.equal("history", found[KEY].kind)
    assert.equal(test(shy("false") .. " -w g-set").stats.count, found.stats.count)
  end)

  it("fails if only some of the repeated reads pass", function()
    for _, change in ipairs({ "", UNDECLARED }) do
      local found = test(shy("(reads == 0 or reads == 2 or reads == 3)") .. workload(change))
      assert.equal("INVALID", found[KEY].mark)
    end
  end)

  it("keeps a final read that is not linearizable, although later reads would be right", function()
    local script = sh:write("stale.lua", [[local node, value, reads = require "hearsay", nil, 0
      node.on("write", function(msg)
        value = msg.body.value
        return { type = "write_ok" }
      end)
      node.on("read", function()
        reads = reads + 1
        return { type = "read_ok", value = reads == 1 and 1 or value }
      end)]])
    local register = sh:write("register.lua", [[
      local operations = require("sim.workloads.lin_kv").operations
      return { operations = { read = operations.read, write = operations.write },
        generator = function()
          local count = 0
          return function()
            count = count + 1
            return "write", { key = 0, value = count }
          end
        end,
        final = function()
          local has_read = false
          return function()
            if not has_read then
              has_read = true
              return "read", { key = 0 }
            end
          end
        end,
        check = require("sim.checkers.linearizable").check }]])
    local found = test(script .. " --node-count 1 -w " .. register)
    assert.same({ "INVALID", "history" }, { found[KEY].mark, found[KEY].kind })
  end)

  local JUDGES_EACH_READ = [[
    workload = { generator = workload.generator, final = workload.final,
      operations = { add = workload.operations.add,
        read = { reply = workload.operations.read.reply, is_read = true } } }
    function workload.check(history)
      for _, op in ipairs(history) do
        if op.f == "read" and op.invoke_us > 5e6 and not op.result[1] then
          return { ["valid?"] = false }
        end
      end
      return { ["valid?"] = true }
    end
    ]]

  it("shows its checker only the latest final reads, unless they may have written", function()
    local words = shy("node.now() - began > 30")
    assert.equal("VALID", test(words .. workload(JUDGES_EACH_READ))[KEY].mark)
    assert.matches("has the same results", sim("check").out)
    assert.equal("INVALID", test(words .. workload(JUDGES_EACH_READ
      .. "workload.operations.read.is_read = nil"))[KEY].mark)
  end)
end)
