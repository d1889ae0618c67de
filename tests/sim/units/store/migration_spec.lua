-- Stored runs and merge files with content that Hearsay no longer writes.

local json = require "hearsay.json"
local results = require "sim.run.results"
local shell = dofile("tests/helpers/shell.lua")
local store = require "sim.store"
local verdicts = require "sim.show.verdict"

local sh = shell.open(teardown)
local ECHO = shell.quote(sh.root .. "/challenges/echo_1.lua") .. " --time-limit 1 --seed 1"

---@param words string
---@return {status: integer, out: string, err: string}
local function sim(words)
  return sh:run(("%s/sim %s"):format(shell.quote(sh.root), words), { cwd = sh.folder })
end

describe("a stored run", function()
  -- Stores a valid run, replaces fields of its run.json, and returns its new verdict.
  ---@param fields table
  ---@return sim.Verdict
  local function checked_with(fields)
    assert.equal(0, sim("test --no-report " .. ECHO).status)
    local run = json.decode(sh:read("store/latest/run.json"))
    for name, value in pairs(fields) do
      run[name] = value
    end
    sh:write("store/latest/run.json", json.encode(run))
    local opened = assert(store.open(sh:path("store/latest")))
    opened.results, opened.details = results.build(opened)
    return verdicts.of(opened)
  end

  it("keeps the code `other program`", function()
    local verdict = checked_with({ incidents = { { kind = "other program", node = "n0", count = 1,
      text = "a.lua ran", summary = "a.lua ran in place of your script" } } })
    assert.same({ "DOUBT", "other program" }, { verdict.mark, verdict.kind })
  end)

  it("gets the code of a problem from its rule", function()
    for rule, code in pairs({ stuck = "stuck", ["script errors"] = "script error",
      ["fact a.lua:3"] = "broken fact" }) do
      local problem = { node = "n0", time = 0, text = "failed", rule = rule }
      assert.equal(code, checked_with({ problems = { problem } }).kind)
    end
  end)
end)

describe("a merge file", function()
  it("keeps a row that has a colour", function()
    local row = { label = "Carts", text = "one was emptied", severity = "remark",
      about = "history", color = "yellow" }
    local record = { mark = "INVALID", kind = "history", headline = "a lost cart", rows = { row } }
    sh:write("part.json", json.encode({ seed = 1, seeds = 1, operations = 1, messages = 2,
      ["valid-count"] = 0, ["invalid-count"] = 1, ["unknown-count"] = 0, fingerprint = "1",
      failures = { { seed = 1, verdict = "INVALID: a lost cart", command = "./sim test a.lua",
        ["verdict-record"] = record } } }))
    local ran = sim("explore --merge part.json")
    assert.equal(1, ran.status, ran.err)
    assert.matches("Carts.*one was emptied", ran.out)
  end)
end)
