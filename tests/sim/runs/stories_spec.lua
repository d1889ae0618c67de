-- #slow
-- Whole screens. Each file stories/NAME.txt has a command, a line "----", and all that the command
-- prints. With UPDATE=1 the files get the new output; read the difference.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

describe("the screen", function()
  local sh = shell.open(teardown)
  sh:run("cp tests/sim/runs/stories/*.lua " .. shell.quote(sh.folder))

  local function sim(arguments)
    local ran = sh:run(shell.quote(sh.root .. "/sim") .. " " .. arguments, { cwd = sh.folder })
    return ran.out, ran
  end

  for path in sh:run("ls tests/sim/runs/stories/*.txt").out:gmatch("[^\n]+") do
    it("is that of " .. path, function()
      local command, expected = shell.read(path):match("^(.-)\n%-%-%-%-\n(.*)$")
      local screen, ran = sim(command)
      assert(screen ~= "", ran.err)
      if os.getenv("UPDATE") then
        local file <close> = assert(io.open(path, "w"))
        file:write(command, "\n----\n", screen)
      else
        assert.equal(expected, screen)
      end
    end)
  end

  it("of a long story has only the changes, folds their series, and says so", function()
    sh:write("long.lua", 'local node, ticks = require "hearsay", 0\n'
      .. 'node.every(0.01, function() ticks = ticks + 1 end)\nnode.on("generate", function()\n'
      .. ("math.abs(1)\n"):rep(130) .. 'return { type = "generate_ok", id = 1 } end)')
    local screen = sim("shrink long.lua --node-count 1 --time-limit 1 --seed 1 "
      .. [=[--load '[[0.5,0,"generate"],[0.9,0,"generate"]]']=])
    assert.matches("ticks = 1\n.*more like it.*only lines that change state are shown", screen)
    assert.not_matches("math.abs", screen)
  end)

  it("of a script's error ends at that error, if no later step shows its effect", function()
    sh:write("raises.lua", [[
      local node = require "hearsay"
      node.on("add", function() error("boom") end)
      node.on("read", function() return { type = "read_ok", value = 0 } end)]])
    local story = assert(json.decode((sim("shrink raises.lua -w g-counter --node-count 1 --strict "
      .. "--time-limit 3 --json")))).story
    local texts = table.concat(lists.map(story, function(event) return event.text end), "\n")
    assert.matches("gets add.*boom", texts)
    assert.not_matches("gets read", texts)
  end)

  it("of a very long story has only the last steps, and says so", function()
    sh:write("longer.lua", 'local node, ticks = require "hearsay", 0\nnode.spawn(function()\n'
      .. ("node.sleep(0.001) ticks = ticks + 1\n"):rep(150)
      .. 'end)\nnode.on("generate", function() return { type = "generate_ok", id = 1 } end)')
    local screen = sim("shrink longer.lua --node-count 1 --time-limit 1 --seed 1 "
      .. [=[--load '[[0.5,0,"generate"],[0.9,0,"generate"]]']=])
    assert.matches("ticks = 150.*only the last changes on n0 are shown", screen)
    assert.not_matches("ticks = 100", screen)
  end)

  it("quotes the same lines with each kind of line end", function()
    local function steps(line_end)
      sh:write("ends.lua", (sh:read("helper.lua"):gsub("\n", line_end)))
      return (sim("replay ends.lua -w g-counter --time-limit 1 --seed 1 --steps"))
    end
    assert.matches("return counts%[id%]", steps("\n"))
    assert.equal(steps("\n"), steps("\r\n"))
    assert.equal(steps("\n"), steps("\r"))
  end)

  local DIES = "test tries.lua die=true -w g-set --node-count 2 --time-limit 3 --no-report "
    .. [=[--load '[[1,0,"add",7]]' --faults ]=]

  it("of a failed run names a task that died, and so does the log", function()
    assert.matches("Dead tasks: tries.lua:11: a task died", (sim(DIES .. "partition:n0@0.5-1.5")))
    assert.matches("the task ends at tries.lua:11", sh:read("store/latest/node-logs/n0.log"))
  end)

  it("of a run that passes does not", function()
    local screen = sim(DIES .. "pause:n1@0.5-2.5 --strict")
    assert.matches("the task ends at tries.lua:11", sh:read("store/latest/node-logs/n0.log"))
    assert.matches("✔ VALID", screen)
    assert.not_matches("Dead tasks", screen)
  end)
end)
