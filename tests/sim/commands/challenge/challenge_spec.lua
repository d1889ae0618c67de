-- #full
-- ./sim challenge: whether a program passes, and what to do next.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("./sim challenge", function()
  local sh = shell.open(teardown)
  os.execute("mkdir " .. shell.quote(sh:path("work")))

  local function challenge(arguments)
    return sh:run(sh.root .. "/sim challenge " .. arguments, { cwd = sh:path("work") })
  end

  it("compares figures with the limits, and remembers who passed", function()
    local ran = challenge("3d challenges/broadcast_3d.lua --seeds 2")
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.matches("^ ✔ 3d ", ran.out)
    local yours, ours = ran.out:match("\n +messages per operation +([%d.]+) +30 +([%d.]+) +5.86\n")
    assert.equal(ours, yours)
    assert.matches("\n +2 of 2 seeds passed · 100%% of operations ok · final node states "
      .. "agree\n", ran.out)
    assert.matches("\n  ./sim explore %-%-challenge 3d challenges/broadcast_3d.lua\n$", ran.out)
    ran = challenge("3e challenges/broadcast_3d.lua window=3 --seeds 1")
    assert.equal(1, ran.status)
    assert.matches("^ ✘ 3e .* maximum stable latency +✘ %d,%d+ ms +2,000 ms ", ran.out)
    local again = shell.next_command(ran.out)
    assert.matches("^./sim test %-%-open %S+_3d.lua window=3 %-%-challenge 3e ", again)
    ran = challenge("")
    assert.matches("\n 3c +Broadcast through partitions\n 3d .* passed by "
      .. "challenges/broadcast_3d.lua\n 3e .* not passed by challenges/broadcast_3d.lua\n", ran.out)
  end)

  it("fails a storm long before the end of its run", function()
    sh:write("work/storm.lua", [[local node = require "hearsay"
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("noise", function() end)
      node.on("read", function() return { type = "read_ok", messages = { 0 } } end)
      node.on("broadcast", function()
        for _ = 1, 10000 do node.send(node.peers[1], { type = "noise" }) end
        return { type = "broadcast_ok" }
      end)]])
    local ran = challenge("3d storm.lua --json")
    local runs = json.decode(ran.out).challenges[1].runs
    assert.same({ 1, 1, "over the limits" }, { ran.status, #runs, runs[1]["verdict-record"].kind })
    assert.is_true(runs[1]["operation-count"] < 500)
  end)

  it("runs all that a program handles, or all parts of a challenge", function()
    local ran = challenge("all challenges/unique_ids_2.lua --seeds 1")
    assert.same({ 0, "2" }, { ran.status, ran.out:match("^ ✔ (%w+) [^✔✘]*$") })
    ran = challenge("3 challenges/broadcast_3b.lua --seeds 1")
    local verdicts = {}
    for mark, name in ran.out:match(".*\n\n(.*)"):gmatch(" ([^%s%w]+) (3%l) ") do
      verdicts[#verdicts + 1] = name .. mark
    end
    assert.same({ "3a✔", "3b✔", "3c✘", "3d✘", "3e✘" }, verdicts)
    assert.matches("\n +✘ INVALID: %d+ values lost\n", ran.out)
  end)

  it("fails a script whose errors no client sees", function()
    sh:write("work/late.lua", [[
      local node = require "hearsay"
      node.on("echo", function(msg)
        node.after(1, function() error("too late") end)
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]])
    assert.matches("^ ✘ 1  Echo\n +0 of 1 seed passed.*\n +✘ INVALID: "
      .. "script error on n0: late.lua:3: too late\n", challenge("1 late.lua").out)
  end)

  it("shows a likely typo, which changes no mark", function()
    sh:write("work/typo.lua", [[
      local node = require "hearsay"
      node.on("echo", function(msg)
        return { type = "echo_ok", echo = msg.bdoy or msg.body.echo }
      end)
    ]])
    assert.matches('^ ✔ 1  Echo\n.*typo.lua:3 uses the field "bdoy"',
      challenge("1 typo.lua").out)
  end)

  -- Runs a printed command.
  local function again(command)
    return sh:run(sh.root .. command:sub(2), { cwd = sh:path("work") })
  end
  local function graded(arguments)
    local ran = challenge(arguments .. " --json")
    return json.decode(ran.out).challenges[1], ran.status
  end

  it("fails a program that fails with only some seeds, and prints one of them", function()
    sh:write("work/moody.lua", [[
      local node = require "hearsay"
      local is_wrong
      node.on("echo", function(msg)
        if is_wrong == nil then
          is_wrong = tonumber(msg.body.echo:match("%d+")) < 50
        end
        return { type = "echo_ok", echo = not is_wrong and msg.body.echo or "?" }
      end)
    ]])
    local result, status = graded("1 moody.lua --seeds 10")
    assert.same({ 1, false, 10, true }, { status, result.passed, result["seed-count"],
      result.runs[1].passed })
    local ran = challenge("echo moody.lua --seeds 10")
    assert.matches(("^ ✘ 1  Echo\n +%d of 10 seeds passed"):format(result["passed-count"]), ran.out)
    assert.equal(1, again(shell.next_command(ran.out)).status)
    local one = graded("1 moody.lua --seed 7 --seeds 1")
    assert.same({ 1, 7, result.runs[7].passed }, { #one.runs, one.runs[1].seed, one.passed })
  end)

  it("doubts a pass in which few operations succeed", function()
    sh:write("work/lazy.lua", [[
      local node, count = require "hearsay", 0
      node.on("echo", function(msg)
        count = count + 1
        return count < 3 and { type = "echo_ok", echo = msg.body.echo } or nil
      end)
    ]])
    local result, status = graded("1 lazy.lua --seeds 1")
    assert.same({ 0, "hung" }, { status, result.doubts[1].kind })
    local last = result.doubts[#result.doubts]
    assert.equal("only 2 of 4 operations ok", last.text)
    assert.matches("successful operations +2 of 4", again(last.command).out)
    assert.matches("^ 1 +Echo +passed, with warnings, by lazy.lua\n", challenge("").out)
  end)

  it("doubts a pass in which the nodes never replicate", function()
    local result, status = graded("6b challenges/txn_6a.lua --seeds 1")
    assert.same({ 0, false }, { status, result.runs[1]["nodes-agree"] })
    assert.matches("nodes differ in", result.doubts[1].text)
    assert.matches(" %-%-converge ", result.doubts[1].command)
  end)

  it("gives cheap challenges three seeds and heavy ones one, when the time is up", function()
    local ran = challenge("3 challenges/broadcast_3d.lua --for 0.001")
    assert.equal(3, select(2, ran.out:gsub(" of 3 seeds passed", "")))
    assert.equal(2, select(2, ran.out:gsub(" of 1 seed passed", "")))
    assert.matches("^ %. 3a ", ran.err)
  end)

  it("prints what is known after an interrupt", function()
    local ran = sh:interrupt(("%s/sim challenge 3d "
      .. "challenges/broadcast_3d.lua --seeds 500 --json"):format(sh.root),
      { cwd = sh:path("work") })
    local results = json.decode(ran.out)
    assert.is_true(results.interrupted)
    assert.equal(2, ran.status)
    assert.is_true((results.challenges[1] or { ["seed-count"] = 0 })["seed-count"] < 500)
  end)

  it("prints what is known after an interrupt, however many seeds are left", function()
    local ran = sh:interrupt(("%s/sim challenge 3 %s/challenges --seeds 10000 --json")
      :format(sh.root, sh.root), { cwd = sh:path("work"), after = 3 })
    assert.equal(2, ran.status)
    assert.not_matches("would have taken too long", ran.err)
    assert.is_true(json.decode(ran.out).interrupted)
  end)

  it("runs each of many seeds once", function()
    local ran = challenge("1 challenges/echo_1.lua --seeds 203 --json")
    local runs, is_run = json.decode(ran.out).challenges[1].runs, {}
    for _, run in ipairs(runs) do
      is_run[run.seed] = true
    end
    assert.equal(203, #runs)
    for seed = 1, 203 do
      assert.is_true(is_run[seed], seed)
    end
  end)

  it("asks a program whose name has two readings", function()
    sh:run("mkdir -p two", { cwd = sh:path("work") })
    sh:write("work/two/kafka-echo.lua", shell.read("challenges/echo_1.lua"))
    assert.matches("^ ✔ 1  Echo\n[^✘]*$", challenge("all two --seeds 1").out)
  end)

  it("names a missing tool once", function()
    sh:run("mkdir -p lack", { cwd = sh:path("work") })
    sh:write("work/lack/echo.py", "#!/no/such/python\n")
    sh:write("work/lack/kafka.py", "#!/no/such/python\n")
    local out = challenge("all lack").out
    assert.equal(1, select(2, out:gsub("not installed", "")))
    assert.matches("The same goes for 5a, 5b, 5c.", out)
  end)

  it("writes JUnit XML and Markdown, in which a program's text stays text", function()
    sh:write("work/a|<b>.lua", 'require("hearsay").on("echo", function() error("<&|\\1]]>") end)')
    local ran = challenge("1 './a|<b>.lua' --seeds 1 --junit r.xml --markdown r.md")
    assert.equal(1, ran.status)
    local xml, row = sh:read("work/r.xml"), sh:read("work/r.md"):match("\n(| 1 Echo[^\n]*)")
    assert.matches('tests="1" failures="1" .*a|&lt;b&gt;.lua.*<failure message="INVALID', xml)
    assert.not_matches("[\1]", xml)
    assert.not_matches("]]>", xml, 1, true)
    assert.matches("a\\|\\<b\\>.lua", row, 1, true)
    assert.equal(254, challenge("1 challenges/echo_1.lua --junit no/r.xml").status)
  end)

  it("shares these files with explore", function()
    sh:write("work/mute.lua", 'require("hearsay").on("echo", function() error("no") end)')
    sh:run(sh.root .. "/sim explore mute.lua --seeds 2 --junit e.xml --markdown e.md",
      { cwd = sh:path("work") })
    assert.matches('failures="1".*name="explore, seed 1".*sim test mute.lua', sh:read("work/e.xml"))
    assert.matches("| explore, seed 1 | mute.lua | ✘ failed | 0 of 1 |", sh:read("work/e.md"))
  end)

  it("judges a repository by the names of its programs", function()
    sh:run("mkdir -p repo/ch1 repo/broadcast/a repo/broadcast/b", { cwd = sh:path("work") })
    sh:write("work/repo/ch1/main.lua", shell.read("challenges/echo_1.lua"))
    sh:write("work/repo/broadcast/a/main.lua", "this is not Lua")
    sh:write("work/repo/broadcast/b/main.lua", shell.read("challenges/broadcast_3b.lua"))
    local ran = challenge("all repo --seeds 1")
    assert.equal(1, ran.status)
    assert.matches("^ ✔ 1  Echo\n +program: ./repo/ch1/main.lua\n.* ✘ 3a .*main.lua:1: .* ✔ 3b .*"
      .. "\n2 of 3 passed.\nFound no program for 2, 3c, ", ran.out)
    ran = challenge("3c repo")
    assert.equal(254, ran.status)
    assert.matches("named after challenge 3c. Choose one:\n  ./sim challenge 3a ./repo/broadcast/a/"
      .. "main.lua\n  ./sim challenge 3b ./repo/broadcast/b/main.lua\n$", ran.err)
  end)
end)
