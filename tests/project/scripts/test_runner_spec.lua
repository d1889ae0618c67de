-- #slow
-- scripts/test, with stand-ins for test programs.

local shell = dofile("tests/helpers/shell.lua")

describe("scripts/test", function()
  local sh = shell.open(teardown)

  ---@param name string of a program in the folder
  ---@return string command
  local function command_for(name)
    return ("ONLY= EXCEPT= PART= scripts/test %s %s"):format(sh.folder, sh:path(name))
  end

  it("counts only its own tests, while another run uses the same build", function()
    sh:write("passes", "#!/bin/sh\necho 1..1; echo ok 1 - a\n")
    sh:write("fails", "#!/bin/sh\necho 1..1; echo not ok 1 - b\n" .. command_for("passes")
      .. " >" .. sh:path("other") .. "\n")
    sh:run("chmod +x passes fails", { cwd = sh.folder })
    local ran = sh:run(command_for("fails"))
    assert.matches("\n1 passed, 0 failed\n$", sh:read("other"))
    assert.matches("\n0 passed, 1 failed\n$", ran.out)
    assert.equal(1, ran.status)
    assert.equal("results\n", sh:run("ls -d results*", { cwd = sh.folder }).out)
  end)

  it("leaves no process of a test behind", function()
    if shell.output("uname") ~= "Linux" then
      return pending("needs /proc")
    end
    sh:write("leaves", "#!/bin/sh\ntrap '' TERM\nexec 3>" .. sh:path("lock") .. "; flock 3\n"
      .. "setsid sleep 600 &\necho 1..1; echo ok 1 - a\n")
    sh:run("chmod +x leaves", { cwd = sh.folder })
    assert.equal(0, sh:run(command_for("leaves")).status)
    assert.equal(0, sh:run("flock --timeout 30 lock true", { cwd = sh.folder }).status)
  end)

  it("shows a failed C assertion in one line", function()
    sh:write("asserts", "#!/bin/sh\nprintf '1..2\\nok 1 - a\\nnot ok 2 - b\\n# f() is 0, expected 1"
      .. "\\n# t.c:12: error: Failure!\\n# not ok - tests\\n'\n")
    sh:run("chmod +x asserts", { cwd = sh.folder })
    assert.matches("1 failed\n    t.c:12: b: f%(%) is 0, expected 1\n1 passed, 1 failed\n$",
      sh:run(command_for("asserts")).out)
  end)

  it("counts skipped tests, and gives each reason once", function()
    sh:write("skips", "#!/bin/sh\nprintf '1..3\\nskipped: no x\\nnot ok 1 # SKIP a\\n"
      .. "skipped: no x\\nok 2 # SKIP b\\nok 3 - c\\n'\n")
    sh:run("chmod +x skips", { cwd = sh.folder })
    assert.matches("2 skipped\n    skipped: no x\n1 passed, 0 failed, 2 skipped\n$",
      sh:run(command_for("skips")).out)
    sh:write("skips_spec.lua", 'it("a", function() pending("needs y") end) pending("b needs z")')
    assert.matches("\n    skipped: needs y\n    skipped: b needs z\n0 passed, 0 failed, 2 skipped",
      sh:run(command_for("skips_spec.lua")).out)
  end)

  it("runs the quick or the slow tests of a spec", function()
    sh:write("mixed_spec.lua", ('it("a", function() end) it("b #%s", function() error() end)')
      :format("slow"))
    assert.matches("\n1 passed, 0 failed\n$", sh:run(command_for("mixed_spec.lua:quick")).out)
    assert.matches("\n0 passed, 1 failed\n$", sh:run(command_for("mixed_spec.lua:slow")).out)
    assert.matches("\n1 passed, 1 failed\n$", sh:run(command_for("mixed_spec.lua")).out)
  end)

  it("deals the tests of a split tier out to its parts", function()
    local tests = { "-- #split slow 3" }
    for i = 1, 7 do
      table.insert(tests, ('it("", function() end) it("#%s", function() print("ran %d") end)')
        :format("slow", i))
    end
    sh:write("split_spec.lua", table.concat(tests, "\n"))
    assert.matches("\n7 passed, 0 failed\n$", sh:run(command_for("split_spec.lua:slow")).out)
    assert.equal("1 4 7\n2 5\n3 6\n", sh:run("for log in results/*.log; do "
      .. "grep -o 'ran .' $log | cut -c 5 | xargs; done", { cwd = sh.folder }).out)
    assert.matches("^ok [^\n]*\n7 passed, 0 f", sh:run(command_for("split_spec.lua:quick")).out)
    assert.matches("@3/3 .*\n14 passed, 0 failed\n$", sh:run(command_for("split_spec.lua")).out)
  end)

  it("runs each test of a split spec once, although pairs() defines them", function()
    sh:write("pairs_spec.lua", "-- #split slow 4\nfor name in pairs(string) do "
      .. 'it(name, function() print("ran " .. name) end) end')
    assert.equal(0, sh:run(command_for("pairs_spec.lua")).status)
    assert.equal("1\n", sh:run("grep -ho 'ran .*' results/*.log | sort | uniq -c "
      .. "| awk '{ print $1 }' | uniq", { cwd = sh.folder }).out)
  end)

  it("points out a part that takes too much processor time, and lets it pass", function()
    sh:write("runner", (shell.read("scripts/test"):gsub("\nMAX_CPU_S=180\n", "\nMAX_CPU_S=-1\n")))
    sh:write("long", "#!/bin/sh\necho 1..1; echo ok 1 - a\n")
    sh:run("chmod +x runner long", { cwd = sh.folder })
    local ran = sh:run((command_for("long"):gsub("scripts/test", sh:path("runner"))))
    assert.matches("1 passed[^\n]*\n    note: this is over .* split it", ran.out)
    assert.equal(0, ran.status)
  end)

  it("runs parts that mostly wait side by side, each with its own network", function()
    if not os.execute("scripts/isolated --new true 2>/dev/null") then
      return pending("needs network namespaces")
    end
    -- Both block until the other has opened the pipe.
    for name, redirection in pairs({ test_real_time = "<", test_unblock = ">" }) do
      sh:write(name, ("#!/bin/sh\nreadlink /proc/self/ns/net >$0.net; : %s%s\n"
        .. "echo 1..1; echo ok 1 - a\n"):format(redirection, sh:path("pipe")))
    end
    sh:run("mkfifo pipe; chmod +x test_*", { cwd = sh.folder })
    local ran = sh:run(command_for("test_real_time") .. " " .. sh:path("test_unblock"))
    assert.matches("\n2 passed, 0 failed\n$", ran.out)
    assert.not_equal(sh:read("test_real_time.net"), sh:read("test_unblock.net"))
  end)

  it("runs each program in just one part", function()
    local paths = {}
    for i = 1, 5 do
      paths[i] = sh:write("program" .. i, "#!/bin/sh\necho 1..1; echo ok 1 - a\n")
    end
    sh:run("chmod +x program*", { cwd = sh.folder })
    local function run(part)
      return sh:run(("ONLY= EXCEPT= PART=%s scripts/test %s %s | grep -o 'program[0-9]' | sort")
        :format(part, sh.folder, table.concat(paths, " ")))
    end
    assert.equal("program1\nprogram3\nprogram5\n", run("1/2").out)
    assert.equal("program2\nprogram4\n", run("2/2").out)
    assert.matches("PART is '3/2'", run("3/2").err)
  end)
end)

describe("scripts/specs", function()
  local sh = shell.open(teardown)

  it("puts each test into exactly one tier", function()
    sh:run(("mkdir tests build && ln -s %s/scripts %s/node ."):format(sh.root, sh.root),
      { cwd = sh.folder })
    for name, text in pairs({ a = [[it("1", f) it('2 @slow, too', f) it("3 (@full)", f)]],
      b = '-- @slow\nit("1", f) it("2 @slow", f) it("3 @full", f)',
      c = '-- @full\nit("1", f) it("2 @slow", f)', d = '-- @servers\nit("1", f) it("2", f)' }) do
      sh:write(("tests/%s_spec.lua"):format(name),
        (text:gsub("@", "#"):gsub("f%)", "function() end)")))
    end
    for tier, count in pairs({ quick = 1, slow = 3, full = 4, servers = 2 }) do
      local command = ("ONLY= EXCEPT= PART= scripts/test build $(scripts/specs %s)"):format(tier)
      assert.matches("\n" .. count .. " passed, 0 failed", sh:run(command, { cwd = sh.folder }).out)
    end
  end)
end)
