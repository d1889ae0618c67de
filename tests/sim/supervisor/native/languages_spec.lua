-- #full
-- Each language runs in virtual time, and repeats. make test runs the quick ones. make test-native
-- runs all (LANGUAGES=all), also in real time, and on a machine that it keeps busy.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local IS_FULL = os.getenv("LANGUAGES") == "all"
local BUILD = os.getenv("HEARSAY_BUILD") or "build/cc"
local OPTIONS = "-w broadcast --node-count 2 --time-limit 2 --rate 20 --latency 20 --json"
local FAULTS = "--faults partition@0.3-0.6,pause@0.8-1,skew@0.5-1.5,stall@0-2"

describe("a program in virtual time", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  elseif BUILD:find("%-address") or BUILD:find("%-undefined") or BUILD:find("%-thread") then
    pending("skipped: with a sanitizer, the one executable has no supervisor")
    return
  end
  local sh = lab.open(teardown)

  -- The one executable runs them, since another user may be unable to read this clone.
  assert(lab.can(("cp %s/hearsay %s && chmod 777 %s"):format(BUILD, sh.folder, sh.folder)))
  local IS_ROOT = shell.output("id -u") == "0"
  local OTHER_USER = IS_ROOT and "setpriv --reuid 65534 --regid 65534 --clear-groups" or ""

  local function command_for(language, options, store, user)
    return ("%s env XDG_CACHE_HOME=%s ./hearsay test %s %s --store %s --bin %s"):format(user or "",
      sh:path("cache"), OPTIONS, options, store, shell.quote(language.command))
  end

  local function run(command)
    local ran = sh:run(command, { cwd = sh.folder })
    assert(ran.out ~= "", ran.err)
    return json.decode(ran.out)
  end

  local function beside_load(command)
    return ("while :; do :; done & one=$!; while :; do :; done & %s; kill $one $!"):format(command)
  end

  local languages = {}
  for _, language in ipairs(dofile("tests/sim/supervisor/native/languages.lua")) do
    if not lab.can(language.has) then
      pending(("skipped: %s is not installed"):format(language.name))
    elseif IS_FULL or language.is_quick then
      languages[#languages + 1] = language
    end
  end

  setup(function()
    for _, language in ipairs(languages) do
      lab.build(sh, language)
    end
  end)

  for number, language in ipairs(languages) do
    it("has one fingerprint in five runs: " .. language.name, function()
      local function command(turn, user)
        return command_for(language, "--virtual-time " .. FAULTS, ("store/%d-%d"):format(number,
          turn), user)
      end
      assert(lab.can("mkdir -p -m 777 " .. sh:path("store")))
      local first = run(command(1))
      assert.is_true(first["valid?"])
      assert.is_true(first.stats["ok-count"] > 20)
      for _, again in ipairs({ command(2), command(3), command(4, OTHER_USER),
        IS_FULL and beside_load(command(5)) or command(5) }) do
        assert.equal(first.fingerprint, run(again).fingerprint)
      end
    end)
  end

  if IS_FULL then
    it("has the verdict of real time", function()
      local commands = {}
      for number, language in ipairs(languages) do
        commands[number] = ("sleep 1; %s >real-%d.json &"):format(
          command_for(language, "", "store/real-" .. number), number)
      end
      sh:run(table.concat(commands, " ") .. " wait", { cwd = sh.folder })
      for number, language in ipairs(languages) do
        local real = json.decode(sh:read(("real-%d.json"):format(number)))
        local virtual = run(command_for(language, "--virtual-time", "store/calm"))
        assert.same({ language.name, true, true },
          { language.name, real["valid?"], virtual["valid?"] }, json.encode(real.exceptions))
        assert.is_nil(real.fingerprint)
      end
    end)

    it("goes on if a thread polls without rest", function()
      assert.is_true(sh.test(lab.quirks("restless"))["valid?"])
    end)

    it("has seeded bits from std::random_device", function()
      if not lab.can(("c++ -o %s %s"):format(sh:path("device"), sh:path("device.cpp"))) then
        return pending("skipped: C++ is not installed")
      end
      local function bits(seed)
        return select(2, sh.test("-w echo --node-count 1 --bin ./device --seed " .. seed))
      end
      assert.matches("^%d+ %d+\n$", bits(1))
      assert.equal(bits(1), bits(1))
      assert.not_equal(bits(1), bits(2))
    end)

    it("goes on if it spins until another thread has run", function()
      assert.is_true(sh.test(lab.quirks("spin_lock"))["valid?"])
    end)

    it("ends the run if it loops without a system call", function()
      assert.matches("^n0 ran for 4 s without a system call, as in an endless loop.*last words",
        sh.test(lab.quirks("loop")).exceptions.exceptions[1].text)
    end)
  end
end)
