-- Reading a server file, and its sandbox.

local failure = require "sim.base.failure"
local files = require "sim.server.file"
local source = require "sim.server.source"
local shell = dofile("tests/helpers/shell.lua")

describe("a server file", function()
  local sh = shell.open(teardown)

  -- Runs a file whose line 2 is the code. Returns what that has put into `result`, or the failure.
  local function run(code, ...)
    local path = sh:write("mine.lua", 'local server, result = require "sim.server", nil\n' .. code
      .. "\nreturn { nodes = { 3, min = 2, max = 4 }, programs = {}, operations = {},"
      .. " ready = function() return result end }")
    local file, why = failure.catch(files.run, path, { ... }, 1)
    return file and file.fields.ready(), why and why:gsub("^.-mine.lua", "mine.lua")
  end

  it("is one that requires sim.server when it runs", function()
    local is_one = source.is_server_file
    assert.is_true(is_one(sh:write("a.lua", "local s = require('sim.server') error()")))
    assert.is_false(is_one(sh:write("b.lua", '-- require "sim.server"\nrequire "hearsay"')))
    sh:write("common.lua", "return function(server) return server end")
    assert.is_true(is_one(sh:write("c.lua", "return require('common')(require 'sim.server')")))
    assert.is_false(is_one(sh:path("missing.lua")))
    for _, name in ipairs({ "etcd", "redis", "sentinel", "serf" }) do
      assert.is_table(files.run("challenges/servers/" .. name .. ".lua", {}, 1).fields.packages)
    end
  end)

  it("names a wrong option of a ready-made role", function()
    for code, expected in pairs({
      ["postgres('schema.sql')"] = "postgres: expected a table of options",
      ["postgres({ schema = {} })"] = "postgres: schema: expected a string, got a table",
      ["redis({ schema = 'a' })"] = "redis: there is no option schema; the options are clients, ",
      ["redis({ settings = { '--save' } })"] = "redis: settings: expected names with",
    }) do
      assert.matches("mine.lua:2: " .. expected, select(2, run("server." .. code)), 1, true)
    end
  end)

  it("adds its own variables and commands to those of a ready-made role", function()
    local role = run("result = server.postgres({ env = { A = 1 }, prepare = { 'mine' } })")
    assert.same({ 1, "mine" }, { role.env.A, role.prepare[#role.prepare] })
    assert.matches("postgresql", role.env.PATH)
    assert.matches("^initdb", role.prepare[1])
  end)

  it("has parameters", function()
    local code = "result = server.parameters({ n = 1, on = false, how = { 'a', 'b' } }, ...)"
    assert.same({ n = 1, on = false, how = "a" }, (run(code)))
    assert.same({ n = 2.5, on = true, how = "b" }, (run(code, "n=2.5", "on=true", "how=b")))
    assert.equal("mine.lua:2: argument how=c: expected one of a, b",
      (select(2, run(code, "how=c"))))
    assert.equal("mine.lua:2: argument n=x: expected a number for n, as in n=1",
      (select(2, run(code, "n=x"))))
    assert.matches("one of the names how, n, on; got m=1", (select(2, run(code, "m=1"))))
  end)

  it("takes a list that begins with false", function()
    local code = "result = server.parameters({ on = { false, true } }, ...)"
    assert.same({ { on = false }, { on = true } }, { (run(code)), (run(code, "on=true")) })
  end)

  it("requires the files beside it, and no others", function()
    sh:write("helper.lua", "return { pi = 3 }")
    assert.equal(3, (run("result = require('helper').pi")))
    for _, name in ipairs({ "sim.base.system", "../helper", "os" }) do
      assert.matches("^mine.lua:2: no module", (select(2, run(("require %q"):format(name)))))
    end
  end)

  it("has no files, processes, finalizers or globals", function()
    for code, why in pairs({ ["io.open('x')"] = "io is not available", ["x = 1"] = "not declared",
      ["os.time()"] = "os is not available", ["load('')"] = "load is not available",
      ["setmetatable({}, { __gc = print })"] = "finalizer" }) do
      assert.matches("^mine.lua:2: .*" .. why, (select(2, run(code))))
    end
  end)

  it("cannot change the simulator", function()
    assert.same({}, { run("string.rep, require('hearsay.json').encode, result = nil, nil, "
      .. "getmetatable('')") })
    assert.same({ "aa", "1" }, { ("a"):rep(2), require("hearsay.json").encode(1) })
  end)

  it("repeats", function()
    local code = "result = { math.random(1000000) } "
      .. "for key in pairs({ b = 1, a = 1, 5, [true] = 1 }) do table.insert(result, key) end"
    assert.same({ run(code)[1], true, 1, "a", "b" }, (run(code)))
  end)

  it("is stopped in an endless loop, even inside pcall #slow", function()
    assert.matches("^mine.lua:2: .* endless loop",
      (select(2, run("while true do pcall(function() while true do end end) end"))))
  end)
end)
