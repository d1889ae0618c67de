-- #slow
-- .ci/run, in a repository where make and the installers are stand-ins.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local MAKE = [[
#!/bin/sh
echo "$1" >>build/made
case $1 in
counted) echo "3 passed, 2 failed" && exit 2 ;;
broken) exit 2 ;;
named) printf 'FAIL x\n    Failure -> x @ 7\nok   y\n' && exit 2 ;;
flaky) [ -e build/mended ] || exit 2 ;;
endless) sleep 100 ;;
editing) echo edited >>core/a.c ;;
partial) echo "${ONLY:-5} passed, 0 failed" ;;
forgetful) [ "${FRESH:-}" ] ;;
waiting) until [ -e build/awaited ]; do sleep 0.05; done; echo "1 passed, 0 failed" ;;
awaited) touch build/awaited && echo "5 passed, 0 failed" ;;
isolated) [ "${IS_ISOLATED:-}" ] && echo "1 passed, 0 failed" ;;
-s) ;;
*) echo "5 passed, 0 failed" ;;
esac
]]

-- It has no network in the namespace, and cannot get the group that LACKING names.
local DEPS = [[
#!/bin/sh
[ -z "${IS_ISOLATED:-}" ] || exit 1
case " $* " in *" ${LACKING:-nothing} "*) exit 1 ;; esac
]]

describe(".ci/run", function()
  if shell.output("uname") ~= "Linux" then
    pending("skipped: it runs on Linux")
    return
  end
  local sh = shell.open(teardown)
  local COMMIT = "git add -A && git -c user.name=a -c user.email=a@example.org commit -q "
    .. "--allow-empty -m a"

  local function run(command)
    return sh:run(('unset FRESH; export PATH="$PWD/bin:$PATH" XDG_CACHE_HOME=%s; %s')
      :format(sh:path("build/memory"), command), { cwd = sh.folder })
  end

  -- Replaces the table of steps, and forgets earlier runs. `more` sets variables.
  local function use(steps, more)
    sh:write(".ci/steps", ("%s\nsteps() { cat <<'END'\n%s\nEND\n}\n%s\n"):format(
      shell.read(".ci/steps"), steps:gsub("\n +", "\n"):match("^%s*(.-)%s*$"), more or ""))
    assert.equal(0, run("rm -rf build && mkdir build && " .. COMMIT).status)
  end

  -- The targets that make got since the last call, sorted.
  local function made()
    return run("grep -v '^-s' build/made | sort | xargs; : >build/made").out:match("[^\n]*")
  end

  assert.equal(0, run(("git init -q . && mkdir -p bin core lua/docs tests/helpers tests/mine "
    .. "tests/other scripts/lint && cp -R %s/.ci ."):format(shell.quote(sh.root))).status)
  sh:write(".gitignore", "build\n.out\n.err\n.status\n")
  sh:write("bin/make", MAKE)
  sh:write("scripts/deps", DEPS)
  sh:write("scripts/lint/install", "#!/bin/sh\n")
  sh:write("scripts/isolated", '#!/bin/sh\nIS_ISOLATED=yes exec "$@"\n')
  run("chmod -R +x bin scripts")

  local TIERS = [[
    a both specs 1 9 make a
    b landing early 1 9 make b
    c full spare 1 9 make c
    r1 full early 1 9 make r1
    r2 full specs 1 9 make r2
    r3 full waits 1 9 make r3
    r4 full alone 1 9 make r4]]

  describe("without arguments", function()
    it("runs the same steps for every commit", function()
      use(TIERS)
      for _ = 1, 3 do
        local ran = run(COMMIT .. " && .ci/run")
        assert.equal(0, ran.status)
        assert.equal("a b", made())
        assert.matches("\nok   b +%d+ s, +%d+ s of CPU\n10 passed, 0 failed\n$", ran.out)
      end
    end)

    it("fails if its own step cannot run, and does not count a skipped one as passed", function()
      use([[
        fixed landing waits 1 9 given no-such-program make a
        other full waits 1 9 given no-such-program make b]])
      local ran = run(".ci/run fixed other")
      assert.matches("\nFAIL fixed .*\nskip other .*\n0 passed, 1 failed, 1 skipped\n$", ran.out)
      assert.equal(1, ran.status)
    end)

    it("installs packages outside the namespace, and runs each step inside", function()
      use("a both specs 1 9 make isolated\nb landing early 1 9 make isolated")
      assert.matches("\n2 passed, 0 failed\n$", run(".ci/run").out)
    end)

    it("fails if it cannot get NATS or Node.js", function()
      use("a both specs 1 9 make a")
      assert.matches("\nFAIL build .* 1 failed\n$", run("LACKING=live .ci/run").out)
      assert.matches("\nFAIL packages .* 1 failed\n$", run("LACKING=wasm .ci/run").out)
    end)

    it("fails in a shallow clone, which lacks the last release", function()
      use(shell.output(".ci/run --list | grep -E '^archives '"))
      local ran = run(("git clone -q --depth 1 file://%s build/clone && build/clone/.ci/run")
        :format(sh.folder))
      assert.matches("cannot run: no history.*\nFAIL archives ", ran.out)
      assert.equal(1, ran.status)
    end)
  end)

  describe("full", function()
    it("runs all steps but the short forms", function()
      use(TIERS)
      assert.matches("has passed[^\n]*\n30 passed, 0 failed\n$", run(".ci/run full").out)
      assert.equal("a c r1 r2 r3 r4", made())
    end)

    it("goes on with the steps that have not passed, and counts the others too", function()
      use(TIERS .. "\nflaky full waits 1 9 make flaky")
      assert.matches("Not passed yet: c r1 r3 r4 flaky%.", run(".ci/run full specs").out)
      assert.equal("a r2", made())
      assert.equal(1, run(".ci/run full").status)
      assert.equal("c flaky r1 r3 r4", made())
      assert.matches("\n30 passed, 0 failed\n$", run("touch build/mended; .ci/run full").out)
      assert.equal("flaky", made())
    end)

    it("starts no further step after Ctrl-C, and goes on from there", function()
      use("a both specs 1 9 make a\nb both specs 1 9 make waiting\nc both specs 1 9 make c")
      run([[{ timeout 60 .ci/run full &
        until grep -qs waiting build/made; do sleep 0.05; done; kill -INT $!; } | cat]])
      assert.equal("a waiting", made())
      assert.equal(0, run("touch build/awaited; .ci/run full").status)
      assert.equal("c waiting", made())
    end)

    it("ends its lanes when it alone gets SIGTERM", function()
      use("a both specs 1 9 make waiting\nb both specs 1 9 make b")
      run([[{ .ci/run full &
        until grep -qs waiting build/made; do sleep 0.05; done; kill $!; } | cat]])
      assert.equal("waiting", made())
    end)

    it("repeats a step that passed after a failed build or installation", function()
      use("a both specs 1 9 make a", "build() { make flaky; }")
      assert.matches("Not passed yet: build a%.", run(".ci/run full").out)
      assert.equal(0, run("touch build/mended; .ci/run full").status)
      use("a both specs 1 9 make a", "install_for() { make flaky; }")
      assert.matches("Not passed yet: packages a%.", run(".ci/run full").out)
      assert.equal(0, run("touch build/mended; .ci/run full").status)
    end)

    local READERS = [[
      all both specs 1 9 make all
      code full specs 1 9 make code
      docs full specs 1 9 make docs
      own full specs 1 9 make own]]
    local READS = [[reads() { printf '%s\n' "code code" "docs code manual" "own tests/mine"; }]]

    it("repeats only the steps that read a changed file, also across commits", function()
      use(READERS, READS)
      run(".ci/run full")
      assert.equal("all code docs own", made())
      for _, case in ipairs({
        { COMMIT, "" },
        { "echo >lua/docs/page.md", "all docs" },
        { COMMIT, "" },
        { "echo >>README.md", "all docs" },
        { "echo >core/a.c", "all code docs" },
        { "chmod +x core/a.c", "all code docs" },
        { "mv core/a.c core/b.c", "all code docs" },
        { "rm core/b.c", "" }, -- these files have passed before
        { "rm lua/docs/page.md", "all docs" },
        { "echo >tests/helpers/a.lua", "all code docs" },
        { "echo >tests/mine/a.lua", "all own" },
        { "echo >tests/other/a.lua", "all" },
        { "sed -i 's/make own/make own MORE=1/' .ci/steps", "all own" },
      }) do
        assert.matches("Every step of the full tier has", run(case[1] .. "; .ci/run full").out)
        assert.equal(case[2], made(), case[1])
      end
      assert.equal("", run("git diff --cached --name-only").out)
    end)

    it("counts what the landing check or another clone has passed", function()
      use(READERS, READS)
      run(".ci/run; git clone -q . build/clone; cd build/clone; mkdir build; .ci/run full own")
      assert.equal("all", made())
      assert.matches("\nok   own [^\n]*, in an earlier run\n.*\n20 passed", run(".ci/run full").out)
      assert.equal("code docs", made())
    end)

    it("repeats a step whose files were edited while it ran", function()
      use("a both specs 1 9 make editing")
      run("echo first >core/a.c; .ci/run full; echo first >core/a.c; .ci/run full")
      assert.equal("editing editing", made())
    end)

    it("runs whole steps, whatever the caller's variables select", function()
      use("a both specs 1 9 make partial")
      assert.matches("\n5 passed", run("ONLY=1 .ci/run full").out)
    end)
  end)

  describe("fresh", function()
    it("runs the steps that have passed too, and tells the lint to do so", function()
      use("a both specs 1 9 make a\nb landing specs 1 9 make b\nc full specs 1 9 make forgetful")
      assert.equal(1, run(".ci/run full").status)
      made()
      assert.equal(0, run(".ci/run fresh").status)
      assert.equal("a forgetful", made())
    end)

    it("takes an earlier pass back if the step fails", function()
      use("a both specs 1 9 make flaky")
      assert.equal(0, run("touch build/mended; .ci/run full").status)
      assert.equal(1, run("rm build/mended; .ci/run fresh").status)
      assert.equal(1, run(".ci/run full").status)
    end)
  end)

  it("points out a step that took twice its usual CPU time, and passes", function()
    use("a both specs 1 10 make a\nb both specs 1 11 make b\nc both specs 1 - make c")
    run(".ci/run full; sed -i 's/ [0-9]*$/ 20/' build/memory/hearsay/steps/*")
    local ran = run(".ci/run full")
    assert.matches("\nok   a [^\n]*: doubled, usually 10 s\nok   b [^\n:]*\n", ran.out)
    assert.matches("\nok   c [^\n]* has no usual time\n", ran.out)
    assert.equal(0, ran.status)
  end)

  it("runs the named steps of any tier, and a lane's steps of the full tier", function()
    use(TIERS)
    assert.matches("\n10 passed, 0 failed\n$", run(".ci/run b c").out)
    assert.equal("b c", made())
    run(".ci/run early")
    assert.equal("r1", made())
  end)

  it("goes on after a failed step, and counts one that gives no count", function()
    use("a both specs 1 9 make counted\nb both specs 1 9 make broken\nc both specs 1 9 make c")
    local ran = run(".ci/run")
    assert.equal(1, ran.status)
    assert.matches("\nFAIL b .*\n8 passed, 3 failed\n$", ran.out)
  end)

  it("names the failed tests again at the end", function()
    use("a both specs 1 9 make named\nb both specs 1 9 make b")
    assert.matches("\na: FAIL x\na: Failure -> x @ 7\n== all steps", run(".ci/run").out, 1, true)
  end)

  it("fails if a step names a lane that does not exist", function()
    use("a both sprae 1 9 make a")
    assert.matches("\nFAIL a did not run\n0 passed, 1 failed\n$", run(".ci/run a").out)
  end)

  it("lets a lane that is done take a spare step, which runs once", function()
    use("a full spare 1 9 make waiting\nb full spare 1 9 make awaited")
    assert.matches("\n6 passed, 0 failed\n$", run(".ci/run a b").out)
    assert.equal("awaited waiting", made())
  end)

  it("ends a step at its time limit, and fails", function()
    use("a both spare 0.002 9 make endless")
    assert.matches("ended at its time limit.*\nFAIL a .*\n0 passed, 1 failed\n$",
      run(".ci/run").out)
  end)

  it("lists the steps for an unknown name", function()
    local ran = sh:run(".ci/run lnit")
    assert.equal(2, ran.status)
    assert.matches("no step 'lnit'.* lint ", ran.err)
  end)

  -- The patterns that .ci/steps has for the words of each step, by its name.
  local function patterns_by_step()
    local patterns = {}
    local listed = shell.output([[bash -fc '. .ci/steps; reads | while read -r name words; do
      for word in $words; do echo $name $(paths_of $word); done; done']])
    for _, line in ipairs(shell.lines(listed)) do
      local name, text = line:match("^(%S+) (.*)")
      patterns[name] = patterns[name] or {}
      table.insert(patterns[name], (text:gsub("%S+", shell.quote)))
    end
    return patterns
  end

  it("lists for each step the test files that its own files name", function()
    if not os.execute("[ -e .git ]") then
      return pending("skipped: this copy has no git repository")
    end
    local steps, missing = "\n" .. shell.output(".ci/run --list"), {}
    for name, patterns in pairs(patterns_by_step()) do
      assert(steps:find("\n" .. name .. " ", 1, true), "there is no step " .. name)
      local files, code = "\n", {}
      for _, pattern in ipairs(patterns) do
        local listed = shell.output("git ls-files -- " .. pattern)
        assert(listed ~= "", ("%s reads %s, which has no file"):format(name, pattern))
        files = files .. listed .. "\n"
        if pattern:find("^'?tests/") then
          table.insert(code, pattern)
        end
      end
      local named = code[1] and shell.output(("git grep -Ih tests/ -- %s ':!*_spec.lua' | "
        .. "grep -vE '^ *(--|//|#|/?[*])' | grep -oE 'tests/[a-z0-9_/]+' | sort -u")
        :format(table.concat(code, " ")))
      for _, path in ipairs(shell.lines(named or "")) do
        if not files:find("\n" .. path, 1, true) then
          table.insert(missing, name .. " also reads " .. path)
        end
      end
    end
    assert.same({}, missing)
  end)

  it("gives each job of the workflows time for its steps", function()
    local jobs, lanes, preparations = {}, {}, nil
    for _, job in ipairs(assert(json.decode(shell.output(".ci/jobs")))) do
      jobs[job.step] = job.minutes
    end
    for _, line in ipairs(shell.lines(shell.output(".ci/run --list"))) do
      local name, tier, lane, minutes = line:match("^(%S+) +(%S+) +(%S+) +(%d+)")
      assert.equal(tier ~= "landing", jobs[name] ~= nil, name)
      if jobs[name] then
        preparations = jobs[name] - minutes
        assert.is_true(preparations > 0, name)
      end
      if tier ~= "full" then
        lanes[lane] = (lanes[lane] or 0) + minutes
      end
    end
    local function limit_of(workflow)
      return tonumber(shell.read(".github/workflows/" .. workflow):match("timeout%-minutes: (%d+)"))
    end
    for lane, minutes in pairs(lanes) do
      assert.is_true(preparations + minutes <= limit_of("test.yml"), lane)
    end
    assert.is_true(jobs.maelstrom <= limit_of("maelstrom.yml"))
    assert.is_true(jobs.dist <= limit_of("release.yml"))
  end)

  it("has only known tiers and lanes, and no step with the name of a lane", function()
    local TIER = { both = true, landing = true, full = true }
    local LANE = { early = true, specs = true, waits = true, spare = true, alone = true }
    for _, line in ipairs(shell.lines(shell.output(".ci/run --list"))) do
      local name, tier, lane = line:match("^(%S+) +(%S+) +(%S+) +%d+ +%S+ +%S")
      assert(TIER[tier] and LANE[lane] and not LANE[name], line)
    end
  end)
end)
