-- #full
-- The files that ./sim test writes. The same seed gives the same files.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("./sim test stores", function()
  local sh = shell.open(teardown)

  -- Runs into a store of its own; returns what ran and a function that reads the store's files.
  local function run(name, arguments)
    local ran = sh:run(("./sim test --store %s %s"):format(quote(sh:path(name)), arguments))
    return ran, function(file)
      return sh:read(name .. "/latest/" .. file)
    end
  end

  local function decode_lines(text)
    local values = {}
    for i, line in ipairs(shell.lines(text)) do
      values[i] = assert(json.decode(line, true), line)
    end
    return values
  end

  local BROADCAST = "challenges/broadcast_3d.lua --node-count 3 --rate 20 --time-limit 3 "
    .. "--latency 20 "

  it("a folder for each run, with a link to the last", function()
    run("it's odd; $HOME", "--time-limit 1 challenges/echo_1.lua")
    run("it's odd; $HOME", BROADCAST)
    local ran, read = run("it's odd; $HOME", BROADCAST)
    local found = sh:run("ls && ls echo | wc -l && ls broadcast | wc -l && ls -R latest/ && "
      .. "readlink latest", { cwd = sh:path("it's odd; $HOME") })
    assert.matches("^broadcast\ncurrent\necho\nlatest\n *2\n *3\nlatest/:\n"
      .. "drops.jsonl\nhistory.edn\n"
      .. "history.jsonl\nhistory.txt\njepsen.log\nmessages.jsonl\nnode%-logs\nreport.html\n"
      .. "results.edn\nresults.json\nrun.json\nscreen.txt\n"
      .. "\nlatest/node%-logs:\nn0.log\nn1.log\nn2.log\nbroadcast/%d+T%d+%-?%d*\n$", found.out)
    assert.matches(found.out:match("broadcast/%d+T%d+"), ran.out, 1, true)
    assert.matches(" VALID ", read("screen.txt"))
  end)

  it("in ./store without --store, and nothing when the script does not load", function()
    os.execute("mkdir " .. quote(sh:path("cwd")))
    local options = { cwd = sh:path("cwd") }
    sh:run(quote(sh.root) .. "/sim test nosuch.lua", options)
    assert.equal("", sh:run("ls", options).out)
    sh:run(quote(sh.root) .. "/sim test --time-limit 1 challenges/echo_1.lua", options)
    assert.is_string(sh:read("cwd/store/latest/results.json"))
    local ran = sh:run("./sim test --time-limit 1 challenges/echo_1.lua --store /dev/null/x")
    assert.equal(255, ran.status)
    assert.matches(" VALID ", ran.out)
    assert.matches("^hearsay: cannot write results to /dev/null/x/echo/%w+: Not a dir", ran.err)
  end)

  it("no half run when the disk is full, and still prints the verdict", function()
    local _, read = run("full", "--time-limit 1 challenges/echo_1.lua")
    local before = read("run.json")
    local function limited(blocks, arguments)
      return sh:run(("ulimit -f %d; ./sim test --store %s %s"):format(blocks, sh:path("full"),
        arguments))
    end
    local ran = limited(4, BROADCAST)
    assert.equal(255, ran.status)
    assert.matches(" VALID ", ran.out)
    assert.not_matches(sh:path("full/broadcast"), ran.out, 1, true)
    assert.matches("^hearsay: cannot write .*: File too large\n$", ran.err)
    assert.equal(before, read("run.json"))
    assert.equal("", sh:run("ls " .. sh:path("full/broadcast")).out)
    assert.equal(1, limited(4, BROADCAST .. "-w echo").status)
    ran = limited(40, "--time-limit 1 challenges/echo_1.lua --seed 5")
    assert.matches("cannot write .*report.html: File too large", ran.err)
    assert.is_nil(read("report.html"))
    assert.equal(0, sh:run("./sim check " .. sh:path("full/latest")).status)
  end)

  it("a folder for each of several programs that run at once", function()
    sh:run(("for i in 1 2 3 4; do ./sim test --time-limit 1 challenges/echo_1.lua --store %s & "
      .. "done; wait"):format(sh:path("shared")))
    assert.equal(4, #shell.lines(sh:run("ls " .. sh:path("shared/echo/2*/report.html")).out))
  end)

  it("every operation and message that the results count", function()
    local ran, read = run("all", BROADCAST .. "--log-net-send --log-net-recv")
    assert.equal(read("messages.jsonl"), ran.err)
    local results = assert(json.decode(read("results.json"), true))
    local history = decode_lines(read("history.jsonl"))
    assert.equal(results.stats.count, #history)
    assert.equal(results.workload["attempt-count"], #history[#history].result)
    local counts, sent_at = { send = 0, recv = 0 }, {}
    for _, entry in ipairs(decode_lines(read("messages.jsonl"))) do
      counts[entry.event] = counts[entry.event] + 1
      if entry.event == "send" then
        sent_at[entry.id] = entry.time
      elseif entry.message.src:find("^n") and entry.message.dest:find("^n") then
        assert.equal(20000, entry.time - sent_at[entry.id])
      end
    end
    assert.same({ send = results.net.all["send-count"], recv = results.net.all["recv-count"] },
      counts)
    for event, count in pairs(counts) do
      local shown = run("all", BROADCAST .. "--log-net-" .. event).err
      assert.equal(count, select(2, shown:gsub('"event":"' .. event, "")))
      assert.equal(count, #shell.lines(shown))
    end
  end)

  it("what each node wrote to stderr", function()
    local command = "--time-limit 20 " .. sh:write("talks.lua", [[
      local node = require "hearsay"
      print("loaded")
      node.on("echo", function(msg)
        node.log("echo for %s", msg.src)
        if msg.body.echo:find("[13579]$") then error("odd") end
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]])
    local ran, read = run("logs", command)
    assert.same({ 1, "" }, { ran.status, ran.err })
    local all = ""
    for i = 1, 5 do
      local log = read("node-logs/n" .. i .. ".log")
      assert.matches("^ *0%.000 node loaded\n.*\n *%d+%.%d%d%d n" .. i .. " echo for c%d+\n", log)
      assert.matches("talks.lua:5: odd\nstack traceback:\n", log, 1, true)
      all = all .. log
    end
    assert.equal(all, run("logs", command .. " --log-stderr").err)
  end)

  for name, arguments in pairs({
    ["random ids"] = "--time-limit 3 challenges/unique_ids_2.lua -- uuid7",
    ["hub rounds with faults"] = "challenges/broadcast_3d.lua --time-limit 10 --rate 20 "
      .. "--latency 30 --latency-dist exponential --nemesis partition,kill --nemesis-interval 2",
  }) do
    it("the same for the same seed: " .. name, function()
      local ran, first = run("first", "--json --seed 11 " .. arguments)
      local _, second = run("second", "--seed 11 " .. arguments)
      local _, other = run("other", "--seed 12 " .. arguments)
      for _, file in ipairs({ "results.json", "history.jsonl", "messages.jsonl",
        "node-logs/n1.log" }) do
        assert.is_true(first(file) ~= nil and first(file) == second(file), file)
      end
      local fingerprint = json.decode(ran.out).fingerprint
      assert.matches(fingerprint, first("results.json"), 1, true)
      assert.not_matches(fingerprint, other("results.json"), 1, true)
      -- The printed command gives the same run again.
      local to_store = " --json --store " .. quote(sh:path("again"))
      local command = json.decode(ran.out).command:gsub(" test", function(word)
        return word .. to_store
      end, 1)
      assert.matches(fingerprint, sh:run(command).out, 1, true)
    end)
  end
end)
