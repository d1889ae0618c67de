-- #slow
-- The usual idioms and libraries of Lua work in a node, in the simulator as in a process.

local json = require "hearsay.json"
local node_lab = dofile("tests/lua/hearsay/node_lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local talk = dofile("tests/helpers/talk.lua")(sh)

describe("a body", function()
  local VALUE = '{"empty":[],"list":[1,[],{"a":[null]}],"object":{}}'

  -- The JSON text of an expression of `value`, from the simulator and from a process.
  local function texts_of(expression)
    local script = ([[
      local json, seen = require "hearsay.json", require "hearsay.seen"
      local function copy(value, of_metatable)
        if type(value) ~= "table" then return value end
        local result, metatable = {}, getmetatable(value)
        for key, item in next, value do result[key] = copy(item, of_metatable) end
        return setmetatable(result, of_metatable and copy(metatable, true) or metatable)
      end
      node.on("go", function(msg)
        local value = msg.body.value
        return { type = "go_ok", text = json.encode(%s, true) }
      end)]]):format(expression)
    local body = { type = "go", msg_id = 2, value = json.decode(VALUE) }
    local path = sh:write("script.lua", 'local node = require "hearsay"\n' .. script)
    local real = talk.to(path, { talk.message(body) }).replies[1].body
    local simulated, err = node_lab.answer(script, body)
    return { (simulated or err).text, real.text }
  end

  for expression, expected in pairs({
    ["copy(value)"] = VALUE,
    ["copy(value, true)"] = VALUE,
    ['require("pl.tablex").deepcopy(value)'] = VALUE,
    ['require("luassert.util").deepcopy(value)'] = VALUE,
    ['require("luassert.util").deepcopy(value, true)'] = VALUE,
    ['require("luassert.util").deepcompare(value, copy(value))'] = "true",
    ['require("pl.tablex").imap(type, value.list)'] = '["number","table","table"]',
    ['require("pl.tablex").imap(type, value.empty)'] = "[]",
    ['require("pl.tablex").merge(value, { list = 1 }, true)'] = '{"empty":[],"list":1,"object":{}}',
    ['require("pl.List")(value.list):slice(1, 1)'] = "[1]",
    ["setmetatable(value.list, { __index = table }):remove(1)"] = "1",
    ["setmetatable((seen.new({ 1, 2 }):since(0)), { __index = table }):concat()"] = '"12"',
    ["copy((seen.new({ 1, json.array() }):since(0)))"] = "[1,[]]",
    ["json.is_array(copy(value.empty))"] = "true",
    ['copy({ json.raw("1.50") }, true)'] = "[1.50]",
  }) do
    it("works with " .. expression, function()
      assert.same({ expected, expected }, texts_of(expression))
    end)
  end
end)

describe("the two results of set:since", function()
  it("break next, and the reference says so", function()
    assert.has_error(function() return next(require("hearsay.seen").new({ 7 }):since(1)) end)
    assert.matches("`next(set:since(v))` takes the count for a key",
      shell.read("lua/docs/api/hearsay.seen.md"), 1, true)
  end)
end)

describe("io.stderr in the simulator", function()
  it("writes lines to the node's log, also one that has no end", function()
    local nodes = node_lab.start([[node.on("go", function()
      io.stderr:write("got ", 1):write("00%\n\nsecond\nunfinished"):flush()
      return { type = "go_ok" }
    end)]], { strict = true })
    assert(nodes:ask("n0", { type = "go" }))
    nodes:run(0.1)
    assert.equal("got 100%\n\nsecond\nunfinished\n", (nodes:log("n0"):gsub(" *[%d.]+ n0 ", "")))
  end)

  it("is the only file for io.type, which luassert needs to load", function()
    sh:write("checked.lua", [[local node, check = require "hearsay", require "luassert"
      node.on("echo", function(msg)
        check.same({ "file" }, { io.type(io.stderr), io.type(io.stdout), io.type({}) })
        check.is_nil(io.type(false))
        check.has_error(function() check.same({}, msg.body) end)
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local ran = sh:run(("./sim test %s --time-limit 1 --strict --no-report --store %s"):format(
      sh:path("checked.lua"), sh:path("store")))
    assert.matches("✔ VALID", ran.out)
  end)

  it("is advised in place of io.stdout", function()
    assert.matches("io.stdout is the network, so use node.log or io.stderr",
      node_lab.load_error("io.stdout:write('x')"))
  end)
end)

describe("a module beside the script", function()
  os.execute("mkdir " .. sh:path("installed") .. " " .. sh:path("mine"))
  sh:write("installed/util.lua", "return 'installed'")
  sh:write("mine/util.lua", "return 'own'")
  sh:write("mine/other.lua", "return 'other'")
  sh:write("mine/main.lua", [[assert(require "util" == "own" and require "other")
    local node = require "hearsay"
    node.on("echo", function(m) return { type = "echo_ok", echo = m.body.echo } end)]])

  for _, engine in ipairs({ "", "--real-time" }) do
    it("hides an installed one, with a warning " .. engine, function()
      local ran = sh:run(("LUA_PATH='installed/?.lua;mine/?.lua;;' %s/sim test mine/main.lua "
        .. "--node-count 1 --time-limit 0.2 --rate 50 --no-report %s"):format(sh.root, engine),
        { cwd = sh.folder })
      assert.equal(0, ran.status, ran.out .. ran.err)
      assert.matches("mine/util.lua hides the installed installed/util.lua",
        (ran.out:gsub("%s+", " ")))
      assert.not_matches("other.lua", sh:read("store/latest/node-logs/n0.log"))
    end)
  end
end)

describe("--data after the script", function()
  it("names the node's folder, and is no parameter", function()
    for folder, words in pairs({ a = "--data %s durable=true", b = "durable=true --data=%s" }) do
      local said = talk.to("challenges/kafka_5a.lua " .. words:format(sh:path(folder)),
        { talk.message({ type = "send", msg_id = 2, key = "k", msg = 1 }) })
      assert.equal("send_ok", said.replies[1].body.type)
      assert.not_equal("", shell.output("ls " .. sh:path(folder)))
    end
  end)

  it("takes the place of the temporary folder of --real-time", function()
    local ran = sh:run(("./sim test challenges/kafka_5a.lua --real-time --node-count 1 --rate 50 "
      .. "--time-limit 0.2 --store %s -- durable=true --data %s"):format(sh:path("s"),
      sh:path("c")))
    assert.equal("n0", shell.output("ls " .. sh:path("c")), ran.out .. ran.err)
  end)
end)
