-- #slow
-- The check of kafka's committed offsets under --converge.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

-- The gaps: what it does with an `offset` of a `key`, and what it lists for that key.
local NODE = [[local node, logs, kept = require "hearsay", require("hearsay.log").new(), {}
  node.on("send", function(m)
    return { type = "send_ok", offset = logs:append(m.body.key, m.body.msg) }
  end)
  node.on("poll", function(m)
    local msgs = {}
    for key, from in pairs(m.body.offsets) do
      local entries, count = logs:read(key, from)
      msgs[key] = count > 0 and entries or nil
    end
    return { type = "poll_ok", msgs = msgs }
  end)
  node.on("commit_offsets", function(m)
    for key, offset in pairs(m.body.offsets) do %s end
    return { type = "commit_offsets_ok" }
  end)
  node.on("list_committed_offsets", function(m)
    local offsets = {}
    for _, key in ipairs(m.body.keys) do offsets[key] = %s end
    return { type = "list_committed_offsets_ok", offsets = offsets }
  end)]]
local HIGHEST = "if offset > (kept[key] or 0) then kept[key] = offset end"

describe("committed offsets", function()
  local sh = shell.open(teardown)

  local function test(options)
    local ran = sh:run(("./sim test %s --json --no-report --store %s"):format(options,
      sh:path("store")))
    local results = assert(json.decode(ran.out), ran.err)
    return results["verdict-record"], results, ran.status
  end

  local function one_node(commit, listed, options)
    return test(sh:write("node.lua", NODE:format(commit, listed))
      .. " --challenge 5a --time-limit 2 " .. options)
  end

  it("that one node loses are a doubt", function()
    local verdict, _, status = one_node("kept[key] = kept[key] or offset", "kept[key]",
      "--converge")
    assert.same({ "DOUBT", "different commits", 0 }, { verdict.mark, verdict.kind, status })
  end)

  it("of 0 and missing ones are the same", function()
    for _, listed in ipairs({ "kept[key]", "kept[key] or 0" }) do
      for _, options in ipairs({ "--converge", "--recovery 60 --max-writes-per-key 2" }) do
        local verdict = one_node(HIGHEST, listed, options)
        assert.same({ "valid", {} }, { verdict.kind, verdict["checks-off"] })
      end
    end
  end)

  it("that a node does not list are not checked, with a note", function()
    local verdict = one_node(HIGHEST, "node.sleep(0.5) or kept[key]",
      "--converge --time-limit 20")
    assert.equal("the committed offsets", verdict["checks-off"][1].name)
  end)

  it("stay out of Maelstrom's figures", function()
    local _, plain = one_node(HIGHEST, "kept[key]", "")
    local _, checked = one_node(HIGHEST, "kept[key]", "--converge")
    assert.same({ plain.net, plain.stats }, { checked.net, checked.stats })
  end)

  it("get the whole quiet time", function()
    assert.equal("valid", test("challenges/kafka_5c.lua window=15 --node-count 2 --time-limit 40 "
      .. "--rate 50 --converge --quiet-time 100").kind)
  end)
end)
