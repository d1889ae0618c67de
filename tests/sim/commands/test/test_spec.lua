-- #slow
-- ./sim test: the forms in which it takes a program, its statuses, and what it prints where.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("./sim test", function()
  local sh = shell.open(teardown)
  local store = " --store " .. quote(sh:path("store")) .. " "

  local function sim(arguments, options)
    return sh:run(quote(sh.root) .. "/sim test" .. store .. arguments, options)
  end

  it("takes the program in every form, from any folder", function()
    os.execute(("mkdir %s && cp challenges/echo_1.lua %s"):format(quote(sh:path("a b")),
      quote(sh:path("a b/echo.lua"))))
    sim("--time-limit 2 challenges/echo_1.lua")
    local expected = assert(json.decode(sh:read("store/latest/results.json")))
    assert.is_true(expected["valid?"])
    for _, form in ipairs({
      "--bin './node challenges/echo_1.lua'", "--bin ./node -- challenges/echo_1.lua",
      "--bin=challenges/echo_1.lua -w echo", "--bin './node \"a b/echo.lua\"'",
      "--bin '" .. sh.root .. "/node --max-line 9999 " .. sh.root .. "/challenges/echo_1.lua'",
    }) do
      local ran = sim("--json --time-limit 2 " .. form, { cwd = sh.folder })
      local printed = assert(json.decode(ran.out))
      printed.command, printed.folder = nil, nil
      assert.same({ expected, "", 0 }, { printed, ran.err, ran.status })
    end
  end)

  it("gives programs the run's folder and the command that repeats it, as check does", function()
    local printed = json.decode(sim("--json --time-limit 2 --seed 5 challenges/echo_1.lua").out)
    local stored = json.decode(shell.read(printed.folder .. "/results.json"))
    assert.equal(stored.fingerprint, printed.fingerprint)
    assert.equal(stored.fingerprint,
      json.decode(sh:run(printed.command .. store .. "--json").out).fingerprint)
    local checked = json.decode(sh:run("./sim check --json " .. quote(printed.folder)).out)
    assert.same({ printed.command, printed.folder, "VALID", "has the same results" },
      { checked.command, checked.folder, checked["verdict-record"].mark,
        checked["stored-results"] })
  end)

  it("passes arguments to the script", function()
    for _, form in ipairs({
      "--bin './node challenges/unique_ids_2.lua counter'",
      "--bin ./node -- challenges/unique_ids_2.lua counter",
      "challenges/unique_ids_2.lua -- counter",
    }) do
      assert.equal(0, sim("--time-limit 1 " .. form).status)
      assert.matches('"result":"n%d%-', sh:read("store/latest/history.jsonl"))
    end
  end)

  it("leaves an empty line between runs", function()
    assert.matches("^ echo[^\n]*seed 1\n.*[^\n]\n\n echo[^\n]*seed 2\n",
      sim("challenges/echo_1.lua --time-limit 1 --test-count 2").out)
  end)

  -- Values stay where they are in 3a, so a run with several nodes and reads is invalid.
  it("exits with the worst verdict of its runs: invalid, then unknown, then valid", function()
    local arguments = "challenges/broadcast_3a.lua --rate 0.1 --time-limit 20 --node-count 2 "
      .. "--no-strict "
    local statuses, of_word = {}, { VALID = 0, WARNING = 0, INVALID = 1, UNKNOWN = 2 }
    for seed, word in sim(arguments .. "--test-count 31").out:gmatch(
      "  seed (%d+)\n.-\n [^ ]+ (%u+) ") do
      statuses[tonumber(seed)] = of_word[word]
    end
    assert.equal(31, #statuses)
    local badness, seen = { [0] = 0, [2] = 1, [1] = 2 }, {}
    for seed = 1, 30 do
      local one, two = statuses[seed], statuses[seed + 1]
      if not seen[one .. " " .. two] then
        seen[one .. " " .. two] = true
        assert.equal(badness[one] > badness[two] and one or two,
          sim(arguments .. "--test-count 2 --seed " .. seed).status)
      end
    end
    for _, pair in ipairs({ "1 0", "0 1", "1 2", "2 1", "0 2" }) do
      assert.is_true(seen[pair], pair)
    end
  end)

  it("has Maelstrom's keys in its results", function()
    local found = json.decode(sim("--json challenges/broadcast_3e.lua --node-count 25 --rate 100 "
      .. "--time-limit 10 --latency 100 --seed 7").out)
    for _, kind in ipairs({ "servers", "clients", "all" }) do
      local counts = found.net[kind]
      assert.equal("integer", math.type(counts["send-count"] + counts["recv-count"]))
      assert.near(counts["msg-count"] / found.stats.count, counts["msgs-per-op"], 1e-9)
    end
    assert.equal(found.net.all["msg-count"],
      found.net.servers["msg-count"] + found.net.clients["msg-count"])
    assert.is_true(found.net.servers["msgs-per-op"] < 0.45)
    assert.is_true(found.workload["stable-latencies"]["1"] < 2000)
    assert.same({ true, 1, 7 },
      { found["valid?"], found.availability["ok-fraction"], found.seed })
  end)

  it("prints colours on a terminal only, and ASCII where the locale has no UTF-8", function()
    local command = "./sim test challenges/echo_1.lua --time-limit 1" .. store
    assert.matches("✔ VALID", sh:run("LC_ALL=C.UTF-8 " .. command).out, 1, true)
    assert.not_matches("[\27\128-\255]", sh:run("LC_ALL= LC_CTYPE= LANG= " .. command).out)
    assert.matches("\27[1;32m", sh:run(command .. "--color always").out, 1, true)
    if sh:run("script -qec 'test -t 1' /dev/null").status ~= 0 then
      pending("needs script(1)")
    end
    for environment, has_color in pairs({ ["unset NO_COLOR; "] = true,
      ["export NO_COLOR=1; "] = false, ["unset NO_COLOR; export TERM=dumb; "] = false }) do
      local out = sh:run(("export TERM=xterm; %sscript -qec %s /dev/null"):format(environment,
        quote(command))).out
      assert.matches(" VALID", out)
      assert.equal(has_color, out:find("\27[1;32m", 1, true) ~= nil, environment)
      assert.not_matches("\27", sh:read("store/latest/screen.txt"))
    end
  end)
end)
