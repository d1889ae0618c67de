-- #slow
-- A server that lacks memory, or meets another limit of its own, while it applies a change.

local testing = require "hearsay.testing"

-- `apply` changes the state in two steps. Between them it meets the shortage that a test has set.
local SCRIPT = [[
  local node = require "hearsay"
  local p = node.parameters({ snapshot = 1000, padding = 0 }, ...)
  local state, shortage = { started = 0, ended = 0, padding = ("x"):rep(p.padding) }, nil
  local TOO_MUCH = (2 << 30) - 1 -- bytes; fails at once, without filling the memory
  local shortages = {
    memory = function() return ("x"):rep(TOO_MUCH) end,
    caught = function() pcall(string.rep, "x", TOO_MUCH) end,
    wrapped = function() error("no room: " .. select(2, pcall(string.rep, "x", TOO_MUCH))) end,
  }
  local group = require("hearsay.raft").start {
    apply = function()
      state.started = state.started + 1
      if shortages[shortage] then shortages[shortage]() end
      state.ended = state.ended + 1
    end,
    save = function() return state end,
    load = function(saved)
      if shortage == "load" then shortages.caught() else state = saved end
    end,
    snapshot = p.snapshot,
  }
  node.on("lack", function(msg) shortage = msg.body.what return { type = "lack_ok" } end)
  node.on("change", function()
    local ok, err = group:change(true)
    return ok and { type = "change_ok" }, err
  end)
  node.on("read", function()
    local ok, err = group:read()
    return ok and { type = "read_ok", counts = { state.started, state.ended } }, err
  end)
]]

local function start(args)
  local nodes = testing.start(SCRIPT, { nodes = 3, latency = 1, args = args, strict = false })
  nodes:run(1)
  for _ = 1, 4 do
    assert(nodes:ask("n1", { type = "change" }))
  end
  nodes:run(0.2)
  return nodes
end

describe("a server whose `apply` meets a shortage", function()
  local CASES = { { "memory", "n2", 1000 }, { "memory", "n0", 2 }, { "wrapped", "n2", 2 },
    { "caught", "n2", 2 } }
  for _, case in ipairs(CASES) do
    local what, id, snapshot = table.unpack(case)
    it(("stops serving, and later applies the change once (%s at %s)"):format(what, id), function()
      local nodes = start({ snapshot = snapshot })
      nodes:ask(id, { type = "lack", what = what })
      nodes:ask("n1", { type = "change" })
      nodes:run(3)
      local _, err = nodes:ask(id, { type = "read" })
      assert.equal(11, err.code)
      assert.matches("cannot apply entry 6: .*not enough memory", err.text)
      assert.matches("does not serve: raft: this node cannot apply entry 6", nodes:log(id))
      assert.matches("raft: this node lags", nodes:log(id))
      assert(nodes:ask("n1", { type = "change" }))
      nodes:ask(id, { type = "lack" })
      nodes:run(10)
      assert.same({ 6, 6 }, assert(nodes:ask(id, { type = "read" })).counts)
      assert.not_matches("may be incomplete", nodes:log(id))
      assert.is_nil(nodes.world:broken().first)
    end)
  end

  it("invariant 12: does not serve after a `load` that has caught one", function()
    local nodes = start({ snapshot = 2 })
    nodes:ask("n2", { type = "lack", what = "memory" })
    nodes:ask("n1", { type = "change" })
    nodes:run(0.2)
    nodes:ask("n2", { type = "lack", what = "load" })
    nodes:run(3)
    assert.matches("a pcall has hidden", select(2, nodes:ask("n2", { type = "read" })).text)
    assert.not_matches("may be incomplete", nodes:log("n2")) -- it tries again
  end)

  it("asks for a restart if it has no state to go back to", function()
    local nodes = start({ padding = 2 << 20 }) -- only n0 takes no early snapshot
    nodes:ask("n0", { type = "lack", what = "memory" })
    assert.equal("timeout", select(2, nodes:ask("n0", { type = "change" })).name)
    nodes:ask("n0", { type = "lack" })
    nodes:run(10)
    assert.matches("restart the node", select(2, nodes:ask("n0", { type = "read" })).text)
  end)
end)
