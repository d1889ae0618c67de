-- #slow
-- .ci/run, in a repository where make and the installers are stand-ins.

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
    return sh:run('PATH="$PWD/bin:$PATH"; ' .. command, { cwd = sh.folder })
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

  assert.equal(0, run(("git init -q . && mkdir -p .ci bin scripts/lint && cp %s/.ci/run .ci")
    :format(shell.quote(sh.root))).status)
  sh:write(".gitignore", "build\n.out\n.err\n.status\n")
  sh:write("bin/make", MAKE)
  sh:write("scripts/deps", DEPS)
  sh:write("scripts/lint/install", "#!/bin/sh\n")
  sh:write("scripts/isolated", '#!/bin/sh\nIS_ISOLATED=yes exec "$@"\n')
  run("chmod -R +x bin scripts")

  local TIERS = [[
    a both specs 1 make a
    b landing early 1 make b
    c full spare 1 make c
    r1 full early 1 make r1
    r2 full specs 1 make r2
    r3 full waits 1 make r3
    r4 full alone 1 make r4]]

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
        fixed landing waits 1 given no-such-program make a
        other full waits 1 given no-such-program make b]])
      local ran = run(".ci/run fixed other")
      assert.matches("\nFAIL fixed .*\nskip other .*\n0 passed, 1 failed, 1 skipped\n$", ran.out)
      assert.equal(1, ran.status)
    end)

    it("installs packages outside the namespace, and runs each step inside", function()
      use("a both specs 1 make isolated\nb landing early 1 make isolated")
      assert.matches("\n2 passed, 0 failed\n$", run(".ci/run").out)
    end)

    it("fails if it cannot get NATS or Node.js", function()
      use("a both specs 1 make a")
      assert.matches("\nFAIL build .* 1 failed\n$", run("LACKING=live .ci/run").out)
      assert.matches("\nFAIL packages .* 1 failed\n$", run("LACKING=wasm .ci/run").out)
    end)

    it("fails in a shallow clone, which lacks the last release", function()
      use(shell.output(".ci/run --list | grep -E '^(last-release|few-upgrades) '"))
      local ran = run(("git clone -q --depth 1 file://%s build/clone && build/clone/.ci/run")
        :format(sh.folder))
      assert.matches("cannot run: no history.*\nFAIL few%-upgrades .*\nFAIL last%-release ",
        ran.out)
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
      use(TIERS .. "\nflaky full waits 1 make flaky")
      assert.matches("Not passed yet: c r1 r3 r4 flaky%.", run(".ci/run full specs").out)
      assert.equal("a r2", made())
      assert.equal(1, run(".ci/run full").status)
      assert.equal("c flaky r1 r3 r4", made())
      assert.matches("\n30 passed, 0 failed\n$", run("touch build/mended; .ci/run full").out)
      assert.equal("flaky", made())
    end)

    it("starts no further step after Ctrl-C, and goes on from there", function()
      use("a both specs 1 make a\nb both specs 1 make waiting\nc both specs 1 make c")
      run([[{ timeout 60 .ci/run full &
        until grep -qs waiting build/made; do sleep 0.05; done; kill -INT $!; } | cat]])
      assert.equal("a waiting", made())
      assert.equal(0, run("touch build/awaited; .ci/run full").status)
      assert.equal("c waiting", made())
    end)

    it("ends its lanes when it alone gets SIGTERM", function()
      use("a both specs 1 make waiting\nb both specs 1 make b")
      run([[{ .ci/run full &
        until grep -qs waiting build/made; do sleep 0.05; done; kill $!; } | cat]])
      assert.equal("waiting", made())
    end)

    it("tries a failed build or installation again, also if no step is left", function()
      use("a both specs 1 make a", "build() { make flaky; }")
      assert.matches("Not passed yet: build%.", run(".ci/run full").out)
      assert.equal(0, run("touch build/mended; .ci/run full").status)
      use("a both specs 1 make a", "install_for() { make flaky; }")
      assert.matches("Not passed yet: packages%.", run(".ci/run full").out)
      assert.equal(0, run("touch build/mended; .ci/run full").status)
    end)

    it("begins again after a commit, an edit or a new file", function()
      use("a both specs 1 make a")
      for _, change in ipairs({ ":", COMMIT, "echo >>scripts/deps", "echo >new", "echo >>new" }) do
        run(change .. "; .ci/run full; .ci/run full")
        assert.equal("a", made(), change)
      end
    end)
  end)

  it("runs the named steps of any tier, and a lane's steps of the full tier", function()
    use(TIERS)
    assert.matches("\n10 passed, 0 failed\n$", run(".ci/run b c").out)
    assert.equal("b c", made())
    run(".ci/run early")
    assert.equal("r1", made())
  end)

  it("goes on after a failed step, and counts one that gives no count", function()
    use("a both specs 1 make counted\nb both specs 1 make broken\nc both specs 1 make c")
    local ran = run(".ci/run")
    assert.equal(1, ran.status)
    assert.matches("\nFAIL b .*\n8 passed, 3 failed\n$", ran.out)
  end)

  it("names the failed tests again at the end", function()
    use("a both specs 1 make named\nb both specs 1 make b")
    assert.matches("\na: FAIL x\na: Failure -> x @ 7\n== all steps", run(".ci/run").out, 1, true)
  end)

  it("fails if a step names a lane that does not exist", function()
    use("a both sprae 1 make a")
    assert.matches("\nFAIL a did not run\n0 passed, 1 failed\n$", run(".ci/run a").out)
  end)

  it("lets a lane that is done take a spare step, which runs once", function()
    use("a full spare 1 make waiting\nb full spare 1 make awaited")
    assert.matches("\n6 passed, 0 failed\n$", run(".ci/run a b").out)
    assert.equal("awaited waiting", made())
  end)

  it("ends a step at its time limit, and fails", function()
    use("a both spare 0.002 make endless")
    assert.matches("ended at its time limit.*\nFAIL a .*\n0 passed, 1 failed\n$",
      run(".ci/run").out)
  end)

  it("lists the steps for an unknown name", function()
    local ran = sh:run(".ci/run lnit")
    assert.equal(2, ran.status)
    assert.matches("no step 'lnit'.* lint ", ran.err)
  end)

  it("has only known tiers and lanes, and no step with the name of a lane", function()
    local TIER = { both = true, landing = true, full = true }
    local LANE = { early = true, specs = true, waits = true, spare = true, alone = true }
    for _, line in ipairs(shell.lines(shell.output(".ci/run --list"))) do
      local name, tier, lane = line:match("^(%S+) +(%S+) +(%S+) +%d+ +%S")
      assert(TIER[tier] and LANE[lane] and not LANE[name], line)
    end
  end)
end)
