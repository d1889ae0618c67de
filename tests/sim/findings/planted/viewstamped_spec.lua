-- Each bug of protocols/viewstamped.lua is real: in a schedule that is made for it, a write is
-- acknowledged and then lost. The same schedule does no harm without the bug.

local testing = require "hearsay.testing"

local function write(nodes, id, value)
  return nodes:ask(id, { type = "write", key = 0, value = value }, 3)
end

-- Lets time pass until a message of a type was sent on a link.
local function await(nodes, src, dest, message_type)
  nodes:sent()
  for _ = 1, 2000 do
    nodes:run(0.005)
    for _, message in ipairs(nodes:sent()) do
      if message.src == src and message.dest == dest and message.body.type == message_type then
        return
      end
    end
  end
  error(("%s sends no %s to %s"):format(src, message_type, dest))
end

local function leave_out(nodes, id)
  nodes:heal()
  nodes:isolate(id)
end

-- Each ends with an acknowledged write of 2, and returns the node that must now be left out.
local SCHEDULES = {}

function SCHEDULES.longest_log(nodes)
  leave_out(nodes, "n0")
  write(nodes, "n0", 1) -- n0 appends each retry
  assert(write(nodes, "n1", 2))
  return "n1"
end

function SCHEDULES.keeps_old_log(nodes)
  leave_out(nodes, "n0")
  write(nodes, "n0", 1)
  leave_out(nodes, "n2")
  nodes:run(0.3)
  assert(write(nodes, "n1", 2))
  return "n1"
end

function SCHEDULES.late_prepare(nodes)
  nodes:cut({ "n0" }, { "n1" })
  nodes:cut_one_way({ "n2" }, { "n0" })
  local late = nodes:hold_all("n0", "n2")
  local start = nodes:hold_all("n1", "n2", "start_view")
  local state = nodes:hold_all("n1", "n2", "new_state")
  await(nodes, "n1", "n2", "new_state")
  nodes:run(0.02)
  nodes:heal()
  nodes:cut({ "n0" }, { "n1" })
  nodes:hold_all("n2", "n0", "start_view_change")
  nodes:release(late)
  local reply = nodes:ask("n0", { type = "write", key = 0, value = 2 }, 0.1)
  nodes:release(start)
  nodes:release(state)
  leave_out(nodes, "n0")
  assert(reply or write(nodes, "n1", 2)) -- the right protocol does not answer the first one
  return "n0"
end

function SCHEDULES.stale_start_view(nodes)
  leave_out(nodes, "n0")
  local copy = nodes:hold_copy("n1", "n2", "start_view")
  await(nodes, "n1", "n2", "start_view")
  assert(write(nodes, "n1", 2))
  nodes:release(copy)
  return "n1"
end

function SCHEDULES.truncates_early(nodes)
  leave_out(nodes, "n1")
  nodes:hold_all("n0", "n2", "commit") -- n2 does not learn that the write has committed
  assert(write(nodes, "n0", 2))
  leave_out(nodes, "n2")
  nodes:pause("n2")
  nodes:hold_all("n0", "n1", "commit")
  nodes:hold_all("n1", "n0", "start_view") -- n0 has the write, but stays behind in the old view
  nodes:hold_all("n1", "n0", "commit")
  await(nodes, "n1", "n0", "start_view")
  leave_out(nodes, "n0")
  nodes:hold_all("n1", "n2", "start_view")
  nodes:hold_all("n1", "n2", "new_state")
  nodes:resume("n2")
  await(nodes, "n2", "n1", "get_state")
  return "n1"
end

describe("Viewstamped Replication", function()
  local function last_read(schedule, bug)
    local nodes = testing.start("tests/sim/findings/planted/protocols/viewstamped.lua",
      { nodes = 3, latency = 5, args = { "bug=" .. bug }, strict = true })
    local gone = schedule(nodes)
    leave_out(nodes, gone)
    nodes:run(5)
    local reply, err = nodes:ask(gone == "n2" and "n1" or "n2", { type = "read", key = 0 })
    return reply and reply.value or err.name
  end

  for bug, schedule in pairs(SCHEDULES) do
    it("loses a write with the bug " .. bug, function()
      assert.equal(2, last_read(schedule, "none"))
      local read = last_read(schedule, bug)
      assert(read == 1 or read == "key_does_not_exist", "it reads " .. read)
    end)
  end
end)
