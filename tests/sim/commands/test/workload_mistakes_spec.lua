-- #slow
-- A mistake in a user's workload is reported as the workload's, and never as a node's.

local shell = dofile("tests/helpers/shell.lua")

describe("a workload's mistake", function()
  local sh = shell.open(teardown)
  local script = sh:write("node.lua", [[
    require("hearsay").on("put", function() return { type = "put_ok", had = true } end)]])

  -- Runs a correct workload `w` after a change. Returns the status, and the output as one line.
  local function run(change, command, prefix)
    local workload = sh:write("load.lua", [[
      local schema = require "sim.base.schema"
      local put = { value = schema.integer, reply = { had = schema.boolean },
        request = function(n) return { value = n } end }
      local w = { operations = { put = put },
        generator = function() return function() return "put", 1 end end,
        check = function() return { ["valid?"] = true } end }
      ]] .. change .. "\nreturn w")
    local ran = sh:run(("%s%s/sim %s %s -w %s --time-limit 1 --node-count 1"):format(prefix or "",
      sh.root, command or "test --no-report", script, workload), { cwd = sh.folder })
    return ran.status, ((ran.out .. ran.err):gsub("%s+", " "))
  end

  for _, case in ipairs({
    { "put.reply.had = schema.bolean", "there is no schema.bolean; did you mean boolean%?" },
    { "put.reply.had = schema.list(schema.string)", "no schema.string; the schemas are any, " },
    { 'put.reply.had = "boolean"', "operations.put.reply.had is a string, not a schema" },
    { "put.reply.had = schema.list", "had is schema.list, which needs arguments" },
    { "put.reply = schema.object({})", "operations.put.reply is not a table" },
    { "w.operations.put = true", "operations.put is a boolean, not a table" },
    { 'w.generator = function() return "put" end', "generator returned a string, not a function" },
    { "w.timeout = 5", "timeout is a number, not a function" },
    { 'w.setup = { type = "put" }', "setup is a table, not a function" },
    { "w.timeout = function() return -1 end", "timeout returned %-1, not seconds" },
    { "w.setup = function() return {} end", "setup returned a table, not a function" },
    { "put.request = { key = 1 }", "operations.put.request is a table, not a function" },
    { "put.perform = true", "operations.put.perform is a boolean, not a function" },
    { "put.request = function() return { key = print } end", "a request is not JSON: key: " },
    { "w.generator = function() end", "generator returned nothing" },
    { "w.final = function() end", "final returned nothing" },
    { "w.generator = function() return print, 5 end", "second result of generator is a number" },
    { "w.generator = function() return function() return {} end end", "returned a table" },
    { "w.setup = function() return function() end end", "setup must give a request for n0" },
    { 'put.perform = function(_, ask) ask({ type = "put" }) end', "function that gets the reply" },
    { 'put.reply = { "had" }', "operations.put.reply is not a table with a schema" },
    { "w.replies = { put = true }", "replies.put is not a table with a schema" },
    { 'w.operations = { "put" }', "operations is a list" },
    { "w.generator = function() return require('sim.workloads').deck({}) end", "deck takes" },
    { 'put.reply.had = schema.object({ a = "integer" }) put.reply.had({ a = 1 })',
      "expected a schema such as schema.integer, got string" },
    { 'w.words = "fine"', "words is a string, not a table" },
    { 'w.final = "put"', "final is a string, not a function" },
    { 'w.final = require("sim.workloads").once("read")', "read, but its operations are put" },
  }) do
    it("is an error that names the file: " .. case[1], function()
      local status, text = run(case[1])
      assert.equal(254, status, text)
      assert.matches("load%.lua.*" .. case[2], text)
      assert.not_matches("traceback", text)
    end)
  end

  it("is an error if the final operations never end #slow", function()
    local status, text = run("w.final = w.generator")
    assert.equal(254, status)
    assert.matches("final never returns nil", text)
  end)

  it("names a cycle in the checker's result", function()
    local status, said = run([[w.check = function()
      local a = {}
      a.next = { prev = a }
      return { ["valid?"] = false, errors = { "bad" }, ring = a }
    end]])
    assert.equal(1, status)
    assert.matches("has a cycle: ring.next.prev is ring again", said)
  end)

  it("is not seen in a final read without a value", function()
    local status, said = run([[w.final = require("sim.workloads").once("put")]])
    assert.equal(0, status)
    assert.not_matches("no value", said)
  end)

  it("keeps the verdict of a result that is not JSON, and says so in its place", function()
    assert.equal(1, (run([[w.check = function()
      return { ["valid?"] = false, seen = { [3] = true }, errors = { "mine" } } end]])))
    assert.matches('"seen": "the workload.s checker returned something that is not JSON',
      sh:read("store/latest/results.json"))
  end)

  for fields, shown in pairs({
    ['errors = { "first", "caf\\xc3" }'] = "first %(and 1 more error%).* caf\\xc3",
    ['errors = { "first", print }'] = "first %(and 1 more error%).* not JSON",
    ['errors = { { why = "caf\\xc3" } }'] = 'Errors: {"why":"caf\\\\xc3"}',
    ['errors = { a = "stale" }'] = 'Errors: {"a":"stale"}',
    ['errors = "it is stale"'] = "INVALID it is stale",
    ["errors = 3"] = "INVALID 3 errors",
    ["witness = { history[1] }"] = "Witness: the checker names 1 operation",
  }) do
    it("does not hide a result with " .. fields, function()
      local status, text = run(
        ('w.check = function(history) return { ["valid?"] = false, %s } end'):format(fields))
      assert.equal(1, status)
      assert.matches(shown, (text:gsub("%s+", " ")))
    end)
  end

  it("gets no clean mark if a valid result also reports an error", function()
    for fields, shown in pairs({ ['errors = { "two leaders" }'] = "errors: two leaders",
      ["errors = 3"] = "errors: 3", ['error = "stale"'] = "error: stale",
      ['errors = { lost = { 7 } }'] = "errors: .*lost", ["valid = false"] = "valid: false" }) do
      local status, text = run(
        ('w.check = function() return { ["valid?"] = true, %s } end'):format(fields))
      assert.equal(0, status)
      assert.matches("! WARNING .*" .. shown, text)
    end
    for _, fields in ipairs({ "errors = {}", "errors = 0", "errors = { timeouts = 0 }",
      "errors = { lost = {}, stale = {} }", "error = 0.02", "valid = true" }) do
      assert.matches("✔ VALID", select(2, run(
        ('w.check = function() return { ["valid?"] = true, %s } end'):format(fields))))
    end
  end)

  it("may fail an operation with a plain text", function()
    local status, text = run('put.perform = function(_, _, done) done(nil, "no leader") end')
    assert.equal(2, status)
    assert.matches("no put succeeded.*n0: no leader", text)
  end)

  it("is the same error in a search", function()
    local status, text = run("put.reply.had = schema.bolean", "explore --seeds 2")
    assert.equal(254, status)
    assert.matches("a mistake in the workload .*no schema.bolean", text)
  end)

  it("leaves the verdict unknown if the checker gives none", function()
    for _, result in ipairs({ "true", "{ valid = true }", '{ ["valid?"] = "false" }' }) do
      local status, text = run("w.check = function() return " .. result .. " end")
      assert.equal(2, status)
      assert.matches("the workload's checker failed: it must return a table", text)
    end
  end)

  it("is only a warning if the run works all the same", function()
    for change, warning in pairs({ ["put.value = schema.int"] = "there is no schema.int",
      ["put.request = tostring"] = "does not send its value, since its request does not return",
      ["function w:check() return { ['valid?'] = true } end"] = "check is written as a method",
      ["w.generator = function() return function() end end"] = "generator returned no operation",
      ["w.finall = print"] = "does not read finall; did you mean final",
      ["put.is_raed = true"] = "does not read operations.put.is_raed" }) do
      local status, text = run(change, "test --no-report --strict")
      assert.equal(0, status)
      assert.matches("✔ VALID.*" .. warning, text)
    end
  end)

  it("is a warning if an operation is drawn without its value", function()
    -- Such a history cannot be read back, which the simulator checks only under test.
    local _, text = run('w.generator = function() return function() return "put" end end', nil,
      "env -u HEARSAY_CHECK_STORE ")
    assert.matches("operations.put has a schema for its value, but the generator gave it no", text)
  end)

  it("is not seen in a value that is meant only for the checker", function()
    for _, change in ipairs({ "put.request = nil", "put.request = function() end" }) do
      assert.not_matches("mistake", select(2, run(change)))
    end
  end)

  it("is not seen in a table of operations that refuses unknown names", function()
    assert.equal(0, (run("setmetatable(w.operations, { __index = function() error('no') end })")))
  end)

  it("is not seen in a missing value if any value is allowed", function()
    assert.not_matches("mistake", select(2, run("put.value, put.request = schema.any, nil\n"
      .. 'w.generator = function() return function() return "put" end end', nil,
      "env -u HEARSAY_CHECK_STORE ")))
  end)

  it("is not seen in a correct workload with fields of its own", function()
    assert.not_matches("mistake", select(2, run("w.name, w.keys, put.weight = 'mine', 3, 2")))
  end)
end)

it("a wrong argument of math.random names that function, and the workload's line", function()
  local own = dofile("tests/helpers/shell.lua").open(finally)
  own:write("empty.lua", [[return { operations = { echo = {} }, check = function() end,
    generator = function() return function() return "echo", { echo = math.random(1, 0) } end
    end }]])
  local ran = own:run(("%s/sim test %s/challenges/echo_1.lua -w empty.lua"):format(own.root,
    own.root), { cwd = own.folder })
  assert.matches("^hearsay: empty.lua:2: bad argument #%d to 'random' %(interval is empty%)\n",
    ran.err)
end)
