-- The host records what the main part of a real script reads and defers. Raft's fingerprint shows
-- that record: two starts have the same `apply` only if they have read the same.

local shell = dofile("tests/helpers/shell.lua")

local DIGITS = 16 -- of one hash of a fingerprint
-- If `apply` reaches `chance`, which differs at each start, only the whole script can prove that
-- it is unchanged.
local SCRIPT = [[
local node, raft = require "hearsay", require "hearsay.raft"
local path, step, chance = ..., 0, io.open("/dev/urandom"):read(8)
%s
local group = raft.start { save = print, load = print, apply = function() return %s end }
node.on("look", function() return { type = "look_ok", print = group.options.rules.fingerprint } end)
]]

describe("a real Raft script has another `apply`", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)

  local function fingerprint_with(source, setting)
    local command = ("env STEP=%d ./node %s %s"):format(setting, sh:write("script.lua", source),
      sh:write("step", "return " .. setting))
    local messages = { talk.init(), talk.message({ type = "look", msg_id = 2 }) }
    return talk.raw(command, messages).replies[2].body.print
  end

  local function are_alike(source, setting, other)
    local a, b = fingerprint_with(source, setting), fingerprint_with(source, other)
    return a:sub(1, DIGITS) == b:sub(1, DIGITS)
      or #a > DIGITS and a:sub(DIGITS + 1) == b:sub(DIGITS + 1)
  end

  for _, read in ipairs({ "os.getenv('STEP')", "io.open(path)", "io.open(path, 'rb')",
    "io.lines(path)", "io.input(path)", "dofile(path)", "loadfile(path)" }) do
    it("only if it gets something else from " .. read, function()
      local source = SCRIPT:format(read, "chance")
      assert.same({ true, false }, { are_alike(source, 1, 1), are_alike(source, 1, 2) })
    end)
  end

  it("if it has read a pipe, but not if it has written to one or to a file", function()
    assert.is_false(are_alike(SCRIPT:format("io.popen('true'):close()", "chance"), 1, 1))
    assert.is_true(are_alike(SCRIPT:format("io.popen('true', 'w'):close() io.open(path, 'a')",
      "chance"), 1, 2))
  end)

  it("if a task or a timer of its main part sets another value", function()
    for _, defer in ipairs({ "node.spawn(function(n) step = n end, dofile(path))",
      "local n = dofile(path)\nnode.after(0, function() step = n end)" }) do
      assert.is_false(are_alike(SCRIPT:format(defer, "step"), 1, 2))
    end
    assert.is_true(are_alike(SCRIPT:format("node.spawn(print, dofile(path))", "step"), 1, 2))
  end)
end)
