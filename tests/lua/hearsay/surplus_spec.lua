-- The simulator refuses an argument that a function of the reference would ignore.
-- tests/project/docs/arguments_spec.lua tries every function.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local sh = shell.open(teardown)

local SCRIPT = [[
local node, set = require "hearsay", require("hearsay.seen").new({ 1, 2 })
local function m(name) return require("hearsay." .. name) end
node.on("go", function() %s; return { type = "go_ok" } end)
]]

-- Runs the code on the third line of a simulated script. Returns the text of its error, if any.
local function error_of(code)
  local nodes = testing.start(sh:write("mine.lua", SCRIPT:format(code)), { strict = false })
  local _, err = nodes:ask("n0", { type = "go" })
  return err and err.text
end

describe("a second result that is a number passes in", function()
  for _, code in ipairs({
    'assert(m("kv").lin:write("k", set:since(0)))',
    'm("crdt.g_set").new():merge(set:since(0))',
    'm("dict").new():set("k", set:since(0))',
    'node.measure("disk", m("log").new():size())',
    'assert(set:add(("a b"):gsub(" ", "")) and #set == 3)',
    'm("dict").new():get(("a b"):gsub(" ", ""))',
  }) do
    it(code, function()
      assert.is_nil(error_of(code))
    end)
  end
end)

describe("the error names the script's line for", function()
  for code, expected in pairs({
    ['node.send("n0", { type = "x" }, print)'] = "node.send: expected no further argument, got fun",
    ['node.after(1, print, "text")'] = 'node.after: expected no further argument, got "text"',
    ['node.rpc("n0", { type = "x" }, 1, print)'] = "node.rpc: expected no further argument",
    ["set:add(1, false)"] = "seen:add: expected no further argument, got boolean",
    ["node.after(1, print):cancel(true)"] = "timer:cancel: expected no argument",
    ['m("kv").lin:write("k", 1, {})'] = "write: expected no further argument, got table",
    ['m("clock.lamport").new():tick(5)'] = "lamport:tick: expected no argument, got number",
    ['m("dict").new({ a = 1 })'] = "dict.new: expected no argument, got table. It starts empty",
  }) do
    it(code, function()
      local text = error_of(code)
      assert.matches("mine.lua:3: ", text, 1, true)
      assert.matches(expected, text, 1, true)
    end)
  end
end)

it("a callback for Raft gets the advice to wait", function()
  assert.matches("mine.lua:4: .* It takes no callback",
    select(2, testing.start(sh:write("mine.lua", [[local node = require "hearsay"
      local raft = require "hearsay.raft"
      local group = raft.start { state = require("hearsay.dict").new(), apply = type }
      node.on("go", function() group:change(1, print) end)
    ]]), { strict = false }):ask("n0", { type = "go" })).text)
end)

it("a spec's own calls are checked too", function()
  local nodes = testing.start("challenges/echo_1.lua")
  assert.matches("surplus_spec.lua:%d+: nodes:heal: expected no argument",
    select(2, pcall(function() nodes:heal("n0") end)))
  assert.error_matches(function() nodes.world:now_us("n0") end, "world:now_us: expected no arg")
end)

it("a real node counts no arguments", function()
  local script = sh:write("real.lua", [[
    local dict, json = require "hearsay.dict", require "hearsay.json"
    io.stdout:write(json.encode(dict.new():get("k", "surplus") == nil, false, "surplus"))
    os.exit(0)
  ]])
  assert.equal("true", shell.output("./node " .. script .. " </dev/null"))
end)
