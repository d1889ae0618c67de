-- The playground's Lua code says which options it cannot follow. This needs no browser.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("The playground", function()
  local sh = shell.open(teardown)

  local function run(options)
    sh:write("mine.lua", shell.read("challenges/echo_1.lua"))
    sh:write("page.lua", [[local playground = require "playground"
      playground("", "mine.lua", "--time-limit", "1", ...)
      if not io.open("run/results.json"):read("a"):find('"problem"') then playground() end]])
    sh:run("mkdir -p run/node-logs", { cwd = sh.folder })
    local ran = sh:run(("%s/node --lua page.lua %s"):format(sh.root, options), { cwd = sh.folder })
    assert.equal(0, ran.status, ran.err)
    return json.decode(sh:read("run/results.json"))
  end

  it("names the options that have no effect", function()
    assert.is_true(run("--json --log-stderr --key-count 3").isCorrect)
    local page = sh:read("run/report.html")
    assert.truthy(page:find("--json and --log-stderr have no effect: the playground has", 1, true))
    assert.truthy(page:find("--key-count has no effect", 1, true))
  end)

  it("does not let one run stand for several", function()
    assert.matches("it has no --test-count", run("--test-count 3").problem, 1, true)
  end)
end)
