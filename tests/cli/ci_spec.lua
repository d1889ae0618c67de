-- .ci/run, in a folder where make and the installers are stand-ins.

local shell = dofile("tests/cli/shell.lua")

local MAKE = [[
#!/bin/sh
case $1 in
test) echo "3 passed, 2 failed" && exit 2 ;;
soak) exit 2 ;;
cross) sleep 100 ;;
libraries) until [ -e linted ]; do sleep 0.05; done; echo "1 passed, 0 failed" ;;
lint) touch linted && echo "5 passed, 0 failed" ;;
-s) ;;
*) echo "5 passed, 0 failed" ;;
esac
]]

describe(".ci/run", function()
  if shell.output("uname") ~= "Linux" then
    pending("skipped: it runs on Linux")
    return
  end
  local sh = shell.open(teardown)
  assert.equal(0, sh:run(("mkdir -p .ci bin scripts/checkers && cp %s/.ci/run .ci")
    :format(shell.quote(sh.root)), { cwd = sh.folder }).status)
  sh:write("bin/make", MAKE)
  sh:write("scripts/deps", "#!/bin/sh\n")
  sh:write("scripts/checkers/install", "#!/bin/sh\n")
  sh:run("chmod -R +x bin scripts", { cwd = sh.folder })

  local function run(names)
    return sh:run('PATH="$PWD/bin:$PATH" .ci/run ' .. names, { cwd = sh.folder })
  end

  it("runs the named steps of any lane, and no others", function()
    local ran = run("survive test-slow crash lint")
    assert.equal(0, ran.status)
    assert.matches("\nok   crash +%d+ s, +%d+ s of CPU\n", ran.out)
    assert.matches("\n20 passed, 0 failed\n$", ran.out)
  end)

  it("goes on after a failed step, and counts one that gives no count", function()
    local ran = run("test test-slow soak twice")
    assert.equal(1, ran.status)
    assert.matches("\nFAIL soak ", ran.out)
    assert.matches("\n13 passed, 3 failed\n$", ran.out)
  end)

  it("fails if a step names a lane that does not exist", function()
    sh:write(".ci/typo", (sh:read(".ci/run"):gsub("\nsoak +%a+", "\nsoak sprae")))
    local ran = sh:run('PATH="$PWD/bin:$PATH" bash .ci/typo soak', { cwd = sh.folder })
    assert.matches("\nFAIL soak did not run\n0 passed, 1 failed\n$", ran.out)
  end)

  it("runs all steps of a lane", function()
    local out = run("early").out
    assert.matches("\nok   saboteurs .*\nok   planted ", out)
    assert.not_matches("\nok   lint ", out)
  end)

  it("lets a lane that is done take a spare step, which runs once", function()
    os.remove(sh:path("linted"))
    local out = run("libraries lint").out -- the first waits for the second
    assert.equal(1, select(2, out:gsub("== lint begins", "")))
    assert.matches("\n6 passed, 0 failed\n$", out)
  end)

  it("ends a step at its time limit, and fails", function()
    sh:write(".ci/brief", (sh:read(".ci/run"):gsub("\ncross +%a+ +%d+", "\ncross spare 0.002")))
    local ran = sh:run('PATH="$PWD/bin:$PATH" bash .ci/brief cross', { cwd = sh.folder })
    assert.matches("ended at its time limit.*\nFAIL cross .*\n0 passed, 1 failed\n$", ran.out)
  end)

  it("lists the steps for an unknown name", function()
    local ran = run("lnit")
    assert.equal(2, ran.status)
    assert.matches("no step 'lnit'.* lint ", ran.err)
  end)
end)
