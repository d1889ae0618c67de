-- #full
-- ./sim explore: the failures that it finds, the commands that repeat them, and the same outcome on
-- any number of threads.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

-- Floods each value once, and so loses values where messages are lost.
local FLOOD = "challenges/broadcast_3b.lua durable=false "

describe("./sim explore", function()
  local sh = shell.open(teardown)

  -- Returns what ran, and its results as the JSON output has them.
  local function explore(arguments)
    local ran = sh:run("./sim explore --json " .. arguments)
    return ran, json.decode(ran.out)
  end

  -- Runs a command that was printed; returns its results.
  local function test(command)
    return json.decode(sh:run(command .. " --json --store " .. quote(sh:path("store"))).out)
  end

  local function echo_script(name, main, handler)
    return sh:write(name, ('local node = require "hearsay"\n%s\nnode.on("echo", function(msg)\n'
      .. '%s\nreturn { type = "echo_ok", echo = msg.body.echo } end)'):format(main, handler))
  end

  it("prints its totals and what it tried when all is well", function()
    local ran = sh:run("./sim explore challenges/unique_ids_2.lua --seeds 20 --verbose")
    local errors = ran.err:gsub("%d+ of 20 seeds[^\n]*\n", "")
      :gsub("^Note: the search kills.-\n", "")
    assert.same({ 0, "" }, { ran.status, errors })
    assert.matches("20 seeds: 20 valid, 0 invalid, 0 unknown [%d,]+ operations · [%d,]+ messages · "
      .. "fingerprint %x+ .* ! WARNING No failure, but 20 seeds could not", shell.flat(ran.out))
    assert.matches("loss (also at services), churn, crash, zero-tail, disk-error, full-disk, "
      .. "flip-bit, cut-file, new-disk, low-memory, drift (off by default; add them with --also)",
      shell.flat(ran.out), 1, true)
  end)

  it("stops at the first failure, and prints its story and one command", function()
    local ran = sh:run("./sim explore --seeds 50 " .. FLOOD)
    assert.equal(1, ran.status)
    assert.matches("^ Seed (%d+) fails: [^\n]* lost\n.*failed at seed %1\n", ran.out)
    assert.matches("2 nodes, 1 fault, 1 operation\n[^\n]*\n +[%d.]+ s  partition: n%d | n%d\n"
      .. ".* gets broadcast %d+: ok\n.* sends flood {value=%d+} to n%d, which is lost\n"
      .. ".* Lost: value ",
      ran.out)
    assert.matches("The partition fault causes this failure: .* This can also happen under "
      .. "Maelstrom.", shell.flat(ran.out))
    assert.equal(1, test(shell.next_command(ran.out)).workload["lost-count"])
    assert.equal(1, select(2, ran.out:gsub("%./sim test ", "")))
  end)

  it("prints the failure as it was found with --no-shrink", function()
    local ran = sh:run("./sim explore --nemesis loss --seeds 50 --no-shrink " .. FLOOD)
    local lost, command = ran.out:gsub(" \\\n +", " ")
      :match("^ Seed %d+ fails: .-(%d+) values? lost[^\n]*\n +(%./sim test [^\n]+)")
    local shrink = shell.next_command(ran.out)
    assert.equal(command, (shrink:gsub("^%./sim shrink", "./sim test")))
    assert.equal(tonumber(lost), test(command).workload["lost-count"])
  end)

  it("leaves --disk out of its command once no kill is left", function()
    local shrunk = select(2, explore("--seeds 50 challenges/broadcast_3b.lua")).failures[1].shrunk
    assert.matches("--faults partition", shrunk.command, 1, true)
    assert.not_matches("--disk", shrunk.command, 1, true)
  end)

  it("names a fault only if the run passes without it, and says what Maelstrom lacks", function()
    local function cause(arguments)
      local shrunk = select(2, explore("--seeds 100 " .. arguments)).failures[1].shrunk
      return { shrunk.causes, shrunk.maelstrom, shrunk.needs }
    end
    assert.same({ {}, true, {} }, cause("--nemesis skew,spike tests/sim/broken/kafka_apart.lua"))
    assert.same({ { "pause" }, true, {} }, cause(echo_script("late.lua", [[
      local last
      node.every(0.1, function()
        node.always(node.now() - (last or node.now()) < 0.5, "timers are on time")
        last = node.now()
      end)]], "")))
  end)

  it("keeps to the faults of a challenge", function()
    assert.equal(0, explore("--challenge 3b --seeds 40 " .. FLOOD).status)
    local failure = select(2, explore("--challenge 3c --seeds 40 " .. FLOOD)).failures[1]
    assert.matches("-w broadcast --node-count 5 ", failure.shrunk.command, 1, true)
    assert.is_true(failure.shrunk.maelstrom)
  end)

  it("lists the situations that no run reached, even if their line never ran", function()
    local ran = sh:run("./sim explore --seeds 3 " .. echo_script("rare.lua", [[
      -- node.sometimes(true, "a comment")
      node.on("never", function() node.sometimes(true, "dead code") end)]], [[
      node.sometimes(true, "an echo") node.sometimes(msg.src == "", "a nameless client")]]))
    assert.equal(0, ran.status)
    assert.matches("\n Not reached +a nameless client\n +dead code\n %S", ran.out)
  end)

  it("draws the values that a script finds worth trying", function()
    local _, found = explore("--seeds 30 " .. echo_script("sized.lua", [[
      local parameters = node.parameters({ size = 100 }, ...)
      node.worth_trying({ size = { 0, 1 } })]],
      'node.always(parameters.size > 0, "there is room")'))
    assert.matches("sized.lua size=0 ", found.failures[1].shrunk.command)
  end)

  it("ends when the time is up, even within a seed", function()
    local ran, found = explore("--for 0.3 --rate 100 --time-limit 100000 challenges/echo_1.lua")
    assert.same({ 2, 0, true }, { ran.status, found.seeds, found["out-of-time"] })
    assert.is_nil(found.interrupted)
  end)

  it("has the same outcome on any number of threads, and lists all failures with --collect",
    function()
      local one, found = explore("--seed 70 --seeds 30 --collect --threads 1 " .. FLOOD)
      assert.equal(one.out, explore("--seed 70 --seeds 30 --collect --threads 3 " .. FLOOD).out)
      assert.same({ 1, 30, #found.failures },
        { one.status, found.seeds, found["invalid-count"] })
      assert.equal(30, found["valid-count"] + found["invalid-count"] + found["unknown-count"])
      assert.is_true(#found.failures > 3)
      local last = 69
      for _, failure in ipairs(found.failures) do
        assert.is_true(failure.seed > last and failure.seed < 100)
        last = failure.seed
        assert.matches(" %-%-seed " .. failure.seed .. "%f[%D]", failure.command)
      end
      assert.is_false(test(found.failures[1].command)["valid?"])
      assert.not_equal(found.fingerprint, select(2,
        explore("--seed 71 --seeds 29 --collect " .. FLOOD)).fingerprint)
    end)

  it("adds up what several machines have found", function()
    local _, all = explore("--seeds 9 --collect " .. FLOOD)
    for i, seeds in ipairs({ "--seeds 4 ", "--seed 5 --seeds 5 " }) do
      sh:write("part" .. i, explore(seeds .. "--collect " .. FLOOD).out)
    end
    local _, merged = explore(("--merge %s %s"):format(sh:path("part2"), sh:path("part1")))
    all.seed = nil
    assert.same(all, merged)
  end)

  it("draws nothing that was given", function()
    local given = "--nodes a,b,c,d --topology line --rate 40 --time-limit 6 --latency 7 "
      .. "--latency-dist uniform --nemesis loss,skew --nemesis-interval 2 "
    local _, found = explore("--seeds 6 " .. given .. FLOOD)
    local failure = found.failures[1]
    for option in given:gmatch("%S+ %S+ ") do
      assert.matches(option, failure.command, 1, true)
    end
    assert.is_nil(failure.command:find("node%-count") or failure.command:find("ambush"))
    assert.matches("nodes a,b,c,d %S+ line .*latency 7 ", failure.shrunk.command)
    _, found = explore("-w echo --bin ./node --seeds 3 -- challenges/unique_ids_2.lua counter")
    assert.matches(" -- challenges/unique_ids_2.lua counter$", found.failures[1].command)
  end)

  it("finds nodes that differ, with --converge", function()
    local options = "-w txn-rw-register tests/sim/broken/txn_alone.lua --node-count 3 --rate 50 "
      .. "--consistency-models read-committed --time-limit 5 --seeds 5 "
    assert.equal(0, explore(options).status)
    local _, found = explore(options .. "--converge")
    assert.matches("nodes differ in %d+ of %d+ keys", found.failures[1].verdict)
    assert.matches("--converge", found.failures[1].command, 1, true)
  end)

  it("shows its progress within the terminal, and removes it", function()
    if sh:run("script -qec 'test -t 2' /dev/null").status ~= 0 then
      pending("needs script(1)")
    end
    local out = sh:run("script -qec " .. quote("export TERM=xterm; stty cols 50; ./sim explore "
      .. "challenges/unique_ids_2.lua --seeds 20 --time-limit 1") .. " /dev/null").out
    local drawn = 0
    for text in out:gmatch("\r(%[?[#.]*%]? ?%d[^\r\27]* of 20 seeds[^\r\27]*)\27%[K") do
      assert.is_true(#text <= 47, text)
      drawn = drawn + 1
    end
    assert.is_true(drawn > 1)
    assert.matches("\r\27%[K \27%[1munique%-ids", out)
  end)

  it("says that it was interrupted, as compare does", function()
    local function interrupt(command)
      return sh:interrupt("./sim " .. command
        .. " challenges/echo_1.lua --rate 100 --time-limit 100000",
        { after = 2 }) -- with a sanitizer, the start alone may take a second
    end
    local ran = interrupt("explore --seeds 100000")
    assert.equal(2, ran.status)
    assert.matches("\n %? UNKNOWN +Interrupted\n$", ran.out)
    assert.same({ out = "", err = "hearsay: interrupted\n", status = 2 }, interrupt("compare"))
  end)
end)
