local testing = require "hearsay.testing"

local SCRIPT = [[
  local node, copies = require "hearsay", require "hearsay.raft.guards.copies"
  node.on("copy", function(msg)
    local left = 10
    return { type = "copy_ok", ok = (pcall(copies.write, msg.body.key, function()
      node.sleep(0.1)
      left = left - 1
      assert(left ~= msg.body.raises_at)
      return left > 0 and ("x"):rep(1000) or nil
    end)) }
  end)]]

describe("a copy of Raft's state that fails halfway", function()
  for _, cause in ipairs({ "a full disk", "an error" }) do
    it("frees its space after " .. cause .. ", and keeps the earlier copies", function()
      local nodes, reply = testing.start(SCRIPT, { nodes = 1 }), nil
      assert.is_true(nodes:ask("n0", { type = "copy", key = "upgrade 1" }).ok)
      local before = nodes:file("n0", "raft.rescue")
      nodes.cluster:client():request("n0", { type = "copy", key = "upgrade 2",
        raises_at = cause == "an error" and 2 }, 3, function(body) reply = body end)
      nodes:run(0.5)
      assert.is_true(#nodes:file("n0", "raft.rescue") > #before)
      nodes.world:disk_rule("n0", "append", cause == "an error" and "works" or "full")
      nodes:run(1)
      assert.same({ false, before }, { reply.ok, nodes:file("n0", "raft.rescue") })
      nodes.world:disk_rule("n0", "append", "works")
      assert.is_true(nodes:ask("n0", { type = "copy", key = "upgrade 2" }).ok)
    end)
  end
end)
