-- #slow
-- When a leader that got SIGTERM tells its host that it may end.

local testing = require "hearsay.testing"

local SCRIPT = [[
  local node = require "hearsay"
  local sum = 0
  local group = require("hearsay.raft").start { durable = true,
    apply = function(n) sum = sum + n end,
    save = function() return sum end, load = function(saved) sum = saved end }
  local function write() assert(group:change(1)) end
  node.on("later", function(msg) node.reply(msg, { type = "later_ok" }) %s end)
  node.on("read", function()
    return group:read() and { type = "read_ok", sum = sum, leader = group:leader_id() }
  end)]]

local sh = dofile("tests/helpers/shell.lua").open(teardown)

describe("a Raft leader that stops", function()
  for _, work in ipairs({ "", "node.spawn(function() node.sleep(1.5) write() end)",
    "node.after(1.5, write)", "node.sleep(1.5) write()",
    "local timer timer = node.every(1.5, function() write() timer:cancel() end)" }) do
    it(("hands over at once, and ends after the work '%s'"):format(work), function()
      local nodes = testing.start(sh:write("stop.lua", SCRIPT:format(work)),
        { nodes = 3, strict = true })
      nodes:run(2)
      local leader, may_end = nodes:ask("n0", { type = "read" }).leader, false
      local follower = leader == "n2" and "n1" or "n2"
      nodes:kill(follower) -- so some appends never get a reply
      nodes:run(0.3)
      nodes:start(follower)
      nodes:run(0.5)
      assert(nodes:ask(leader, { type = "later" }))
      nodes.cluster:client():request(leader, { type = "live_stop" }, 10,
        function() may_end = true end)
      nodes:run(0.2)
      assert.not_equal(leader, nodes:ask(leader, { type = "read" }).leader)
      assert.equal(work == "", may_end)
      nodes:run(1.5)
      assert.is_true(may_end)
      assert.equal(work == "" and 0 or 1, nodes:ask(leader, { type = "read" }).sum)
    end)
  end
end)
