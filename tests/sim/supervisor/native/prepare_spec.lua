-- #full
-- Prepared disks between commands.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("prepare", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  local CACHE = "XDG_CACHE_HOME=" .. sh:path("cache")

  local function write(fields)
    sh:write("mine.lua", ([[require "sim.server"
      return { workload = "echo", %s,
        operations = { echo = function(_, request) return { echo = request.echo } end } }
    ]]):format(fields))
  end

  local function prepare(command)
    write(("prepare = { %q }, programs = { 'cat out; sleep 99' }")
      :format(("(%s) >out 2>/dev/null; true"):format(command)))
  end

  -- The pause is there since the cache does not trust the stamp of a file that has just changed.
  local function shell(command)
    local ran = sh:run(command .. " && sleep 0.02", { cwd = sh.folder })
    assert.equal(0, ran.status, ran.err)
    return ran.out
  end

  local function run(cache)
    local results, log = sh.test("mine.lua --time-limit 1", cache or CACHE)
    return log, results.fingerprint
  end

  -- An entry that is written again gets another inode.
  local function entries()
    return shell("ls -i cache/hearsay/prepared/*.image")
  end

  before_each(function()
    shell("rm -rf cache in && mkdir in && echo a >in/a && echo b >in/b && ln -s a in/link && "
      .. "ln -s /bin/true in/tool && echo \"#!$PWD/in/tool\" >in/script && chmod +x in/script")
  end)

  it("gives the same run with a cold, a warm, a damaged and no cache", function()
    prepare("cat {dir}/in/a; date +%N; od -N8 /dev/urandom")
    local cold, stored = { run() }, entries()
    shell("touch in/unrelated")
    assert.same(cold, { run() })
    assert.equal(stored, entries())
    shell("truncate -s -9 cache/hearsay/prepared/*")
    assert.same(cold, { run() })
    assert.not_equal(stored, entries())
    assert.same(cold, { run("XDG_CACHE_HOME=" .. sh:path("in/a")) })
  end)

  it("leaves one whole entry after several commands at once", function()
    prepare("cat {dir}/in/a")
    shell(("seq 4 | %s xargs -P 4 -I@ '%s/sim' test mine.lua --time-limit 1 --store in/@")
      :format(CACHE, sh.root))
    local stored = entries()
    assert.equal("a\n", (run()))
    assert.equal(stored, shell("ls -i cache/hearsay/prepared/*"))
  end)

  it("is suggested for Python's bytecode, and then spares each start the compiler", function()
    shell("cd in; for p in a b c d e f g h; do mkdir -p pack/$p; : >pack/$p/__init__.py; "
      .. "echo import pack.$p >>pack/__init__.py; done")
    local env = 'env = { PYTHONPATH = "{dir}/in", PATH = "/usr/bin:$PATH", '
    local programs = [[programs = { "python3 -S -v -c 'import pack'; sleep 99" }]]
    write(env .. "}, " .. programs)
    assert.matches("code object from [^\n]*/pack/h/__init__.py\n", (run()))
    local hint = sh.sim("explore mine.lua --seeds 1").err
    local variable, step = hint:match("give n0 env = { (.-}) and (prepare = .-})")
    write(("%s%s, %s, %s"):format(env, assert(variable, hint), step, programs))
    local results, log = sh.test("mine.lua --time-limit 1", CACHE)
    assert.matches("code object from [^\n]*/pack/h/__init__[^\n]*%.pyc", log)
    assert.same({}, results.warnings)
  end)

  for _, case in ipairs({
    { "a file that it read", "cat a", "cp -p a old; echo c >a; touch -r old a", "c\n" },
    { "a file that it missed", "cat sub/c", "mkdir sub; echo c >sub/c", "c\n" },
    { "a file that it found", "test -e a || echo gone", "rm a", "gone\n" },
    { "a folder that it listed", "echo ?", "touch c", "a b c\n" },
    { "a link", "cat link", "ln -sf b link", "b\n" },
    { "an interpreter", "./script; echo $?", "ln -sf /bin/false tool", "1\n" },
    { "its command", "echo one", "sed -i s/echo.one/echo/ ../mine.lua", "\n" },
  }) do
    local input, command, change, expected = table.unpack(case)
    it("runs again after a change of " .. input, function()
      prepare("cd {dir}/in; " .. command)
      assert.not_equal(expected, (run()))
      assert.matches("image", entries())
      shell("cd in; " .. change)
      assert.equal(expected, (run()))
    end)
  end
end)
