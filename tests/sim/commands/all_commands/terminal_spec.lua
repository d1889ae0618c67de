-- #full
-- Every command and help topic under a pseudo-terminal of 80 columns, with and without colour.

local commands = require "sim.commands"
local shell = dofile("tests/helpers/shell.lua")
local topics = require "sim.cli.topics"

local RUN = "challenges/broadcast_3b.lua --node-count 3 --time-limit 2"
local BROKEN = "tests/sim/broken/broadcast_fire_and_forget.lua"

-- The rows that a terminal shows in the end. Raises on a control character that is none of ours.
local function screen_of(output)
  local rows = {}
  for line in output:gsub("\27%[[%d;]*m", ""):gmatch("(.-)\r?\n") do
    local row = ""
    for part in (line .. "\r"):gmatch("(.-)\r") do
      local before, after = part:match("^(.-)\27%[K(.*)$")
      row = before and before .. after or part .. row:sub(#part + 1)
    end
    assert(not row:find("[\0-\8\11-\31]") and not row:find("\\u001b", 1, true), row)
    table.insert(rows, row)
  end
  return rows
end

describe("in a terminal", function()
  if not os.execute("script -qec 'test -t 1' /dev/null </dev/null >/dev/null 2>&1") then
    return pending("needs the program script of util-linux, for a terminal")
  end
  local sh = shell.open(teardown)
  for _, name in ipairs({ "sim", "node", "challenges", "tests", "scripts" }) do
    os.execute(("ln -s %s/%s %s"):format(sh.root, name, sh.folder))
  end

  local function run(variables, lines)
    local ran = sh:run("script -qec " .. shell.quote("unset NO_COLOR PAGER LESS; export TERM=xterm "
      .. "LC_ALL=C.UTF-8 " .. variables .. "; stty cols 80 rows 24\n" .. lines) .. " /dev/null",
      { cwd = sh.folder })
    return ran.out, ran.status
  end

  -- By command, a use of it. A watcher runs until it is interrupted.
  local USES = {
    { "test", RUN }, { "check", "store/latest" }, { "report", "store/latest" }, { "replay", RUN },
    { "challenge", "3b challenges/broadcast_3b.lua --seeds 2" }, { "completion", "bash" },
    { "compare", RUN .. " --latency 0,10 --seeds 2" }, { "new", "3b $$.lua" },
    { "explore", BROKEN .. " --seeds 10" }, { "topology", "random:4 --node-count 200" },
    { "shrink", BROKEN .. " --node-count 2 --time-limit 3 --faults partition:n0@0-3" },
    { "console", "challenges/broadcast_3c.lua", "echo 'nodes:run(3)' | ./sim " },
    { "serve", "--no-open" }, { "watch", RUN, "timeout --foreground -s INT 1 ./sim " },
  }

  it("draws a progress bar if the output goes to a file, but not if it goes to a pipe", function()
    local search = "./sim explore challenges/echo_1.lua --seeds 2 --time-limit 1"
    assert.matches("of 2 seeds[^\n]*\27%[K", (run("", search .. " >out.txt")))
    local piped = run("", search .. " | cat")
    assert.matches(" 2 seeds.*No failure", piped)
    assert.not_matches("\27", piped)
  end)

  it("every command has a use here", function()
    local names, all = {}, { table.unpack(commands.names) }
    for i, use in ipairs(USES) do
      names[i] = use[1]
    end
    table.sort(names)
    table.sort(all)
    assert.same(all, names)
  end)

  for _, mode in ipairs({ { "with colour", "PAGER=", true },
    { "without", "PAGER= NO_COLOR=1", false } }) do
    local title, variables, has_color = table.unpack(mode)

    it("help shows no escape code as text, " .. title, function()
      local lines = { "./sim --help", "./sim help", "./sim help format", "./node --help",
        "./sim help node.rpc", "./sim help fingerprint", "./sim help hearsay.seen" }
      for _, name in ipairs(commands.names) do
        table.insert(lines, ("./sim help %s && ./sim %s --help"):format(name, name))
      end
      for _, name in ipairs(topics.names()) do
        table.insert(lines, "./sim help " .. name)
      end
      local output, status = run(variables, table.concat(lines, " &&\n"))
      assert.equal(0, status)
      assert(#screen_of(output) > 1000)
      assert.equal(has_color, output:find("\27[1mNodes", 1, true) ~= nil)
      assert.equal(has_color, output:find("\27") ~= nil)
    end)

    for _, use in ipairs(USES) do
      it(("%s leaves no progress line and no escape code, %s"):format(use[1], title), function()
        local output = run(variables,
          ("%s%s %s; echo '$'"):format(use[3] or "./sim ", use[1], use[2]))
        local rows = screen_of(output)
        assert.equal("$", rows[#rows]) -- the prompt has a line of its own
        for progress in output:gmatch("\r([^\r\n\27]+)\27%[K") do
          for _, row in ipairs(rows) do
            assert.not_equal(progress, row:sub(1, #progress))
          end
        end
        assert.not_matches("unknown option", output)
        assert(has_color or not output:find("\27%[[%d;]*m"), "it has colours")
      end)
    end
  end

  describe("long help", function()
    os.execute("mkdir " .. sh:path("bin"))
    os.execute("chmod +x " .. sh:write("bin/less", '#!/bin/sh\necho "less $LESS"; head -n 1\n'))
    local PATH = 'PATH="$PWD/bin:$PATH"'

    it("goes to less, which is told to show colours", function()
      assert.equal("less -R FX\r\n\27[1mNodes\27[0m\r\n",
        (run(PATH, "./sim help lua")))
      assert.matches("^less %-R %-i\r\nUsage", (run(PATH .. " LESS=-i", "./sim test --help")))
      assert.matches("^less %-R FX\r\nUsage", (run(PATH, "./node --help")))
    end)

    it("goes to another pager without colours, and that may end early", function()
      assert.same({ "Nodes\r\n", 0 },
        { run("PAGER='head -n 1'", "./sim help lua") })
    end)

    it("is printed if it is short, goes to a pipe, or the pager is missing", function()
      assert.matches("^Usage", (run(PATH, "./sim --help")))
      assert.matches("^Nodes", (run(PATH, "./sim help lua | cat")))
      assert.matches("Nodes.*Profiling", (run("PAGER=./gone", "./sim help lua")))
    end)

    it("survives a missing pager, even if it is longer than a pipe's buffer", function()
      local script = sh:write("long.lua", 'print(require("cli.pager").show(("a\\n"):rep(1000000)))')
      assert.matches("false\r\n$", (run("PAGER=./gone", "./node --lua " .. script)))
    end)
  end)

  it("the demo fits one screen, with the limits, the partitions and what to type next", function()
    local output, status = run("PAGER=", "scripts/demo")
    local rows = screen_of(output)
    assert.equal(0, status)
    assert(#rows < 24, #rows)
    for _, row in ipairs(rows) do
      assert(utf8.len(row) <= 80, row)
    end
    assert.matches("✔ 3e .* limit .*partition lost %d+ messages.*✔ VALID .*Next:", output)
    assert.matches("median stable latency.*maximum stable latency", output)
    local page = sh:read("store/latest/report.html")
    assert.matches('"star with detours"', page)
    assert.not_matches('"challenge":', page) -- its limits are for runs without faults
  end)
end)
