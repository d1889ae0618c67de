-- #slow
-- Gossip policies of one's own: `new policy`, and each way to name one.

local json = require "hearsay.json"
local policies = require "hearsay.gossip.policies"
local shell = dofile("tests/helpers/shell.lua")
local watch = require "sim.commands.watch"

local SMALL = " --node-count 7 --latency 20 --time-limit 3 "
local INIT = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0","n1"]}}\n'

describe("a policy of one's own", function()
  local sh = shell.open(teardown)

  local function sim(words)
    return sh:run(shell.quote(sh.root .. "/sim") .. " " .. words, { cwd = sh.folder })
  end

  local function test(words)
    return sim("test --no-report" .. SMALL .. words)
  end

  local function naming(word)
    return sh:write("named.lua", (sh:read("my_policy_node.lua"):gsub('"%./my_policy%.lua"', word)))
  end

  local written
  setup(function() written = sim("new policy") end)

  it("passes 3c as `new policy` writes it, and is never overwritten", function()
    assert.equal(0, sim(assert(written.out:match("challenge 3c %S+")) .. " --seeds 3").status)
    assert.matches("my_policy.lua already exists", sim("new policy").err)
    sh:write("taken_node.lua", "mine")
    assert.equal(255, sim("new policy taken.lua").status)
    assert.same({ "mine" }, { sh:read("taken_node.lua"), (sh:read("taken.lua")) })
    assert.matches("did you mean hub", sim("new policy hubb").err)
  end)

  it("has each default in one place, so an edit of the policy takes effect", function()
    local function fingerprint(words)
      return assert(json.decode(test(words .. " --json").out).fingerprint)
    end
    sim("new policy edited.lua")
    local slower = fingerprint("edited_node.lua window=1")
    assert.not_equal(slower, fingerprint("edited_node.lua"))
    sh:write("edited.lua", (sh:read("edited.lua"):gsub("default = 0%.2", "default = 1")))
    assert.equal(slower, fingerprint("edited_node.lua"))
  end)

  it("can be compared with a built-in one, which lacks its options", function()
    local ran = sim("compare --json my_policy_node.lua policy=./my_policy.lua,batch" .. SMALL)
    assert.equal(2, #assert(json.decode(ran.out), ran.err))
    sh:write("typo.lua", (sh:read("my_policy_node.lua"):gsub("topology = ", "toplogy = ")))
    assert.matches("unknown option toplogy", test("typo.lua policy=batch").err)
    assert.matches("not btach.* in the row policy=btach",
      sim("compare my_policy_node.lua policy=batch,btach,hub" .. SMALL).err)
  end)

  it("lists all options after a typo, also those that the policy never gets", function()
    sh:write("typo.lua", (sh:read("my_policy_node.lua"):gsub("topology = ", "toplogy = ")))
    assert.matches("unknown option toplogy; known are durable, fanout, name, policy, retry, "
      .. "topology, window\n", test("typo.lua").err)
  end)

  it("is a module, a file or a table, in the simulator and from another folder", function()
    for _, word in ipairs({ '"my_policy"', '"my_policy.lua"', 'require "my_policy"' }) do
      local results = json.decode(test(naming(word) .. " topology=tree4 --json").out)
      assert.same({ true, "tree4" }, { results["valid?"], results.spread.graph.name })
      assert.matches("init_ok", sh:run("./node " .. naming(word), { input = INIT }).out)
    end
  end)

  it("is found in the working folder, but the sandbox looks no further", function()
    assert.equal(0, test("challenges/broadcast_3e.lua policy=my_policy window=0.1").status)
    assert.matches("loads only files below", sh:run("./node --sandbox challenges/broadcast_3e.lua "
      .. "policy=" .. sh:path("my_policy.lua")).err)
  end)

  it("works with compare, explore and watch", function()
    local rows = json.decode(sim("compare --json my_policy_node.lua window=0.1,1" .. SMALL).out)
    assert.is_true(rows[1].msgs_per_op < rows[2].msgs_per_op)
    assert.equal(0, sim("explore my_policy_node.lua --challenge 3c --seeds 5").status)
    sh:write("links.txt", "a b\n")
    local files = table.concat(watch.run({ run = require("sim.options.parser").parse_run({
      sh:path("my_policy_node.lua"), "topology=links.txt", "--time-limit", "1" }) }).files, " ")
    assert.matches(sh:path("my_policy.lua"), files, 1, true)
    assert.matches(sh:path("links.txt"), files, 1, true)
  end)

  it("is told what is wrong with it", function()
    for text, said in pairs({ [""] = "must return a table with a function start",
      ["return {"] = "bad.lua:1:", ["error('mine')"] = "bad.lua:1: mine",
      ["return { start = function() end }"] = "with values and a method add" }) do
      sh:write("bad.lua", text)
      assert.matches(said, test(naming('"bad"')).err, 1, true)
    end
    assert.matches("expected a policy %(flood.*not gone", test(naming('"gone"')).err)
    assert.matches("expected a policy %(flood.*not gone",
      test(naming('"gone"') .. " --real-time").err)
    assert.matches("unknown option fanot", test(naming('"my_policy", fanot = 1')).err)
    sh:write("bad.lua", (sh:read("my_policy.lua"):gsub("spread.neighbours or ", "")))
    assert.matches("Ignored topology", test(naming('"bad"') .. " topology=line").out)
  end)

  for _, name in ipairs(policies.names) do
    it("runs as " .. name .. " does, if it is a copy of it", function()
      assert.equal(0, sim("new policy " .. name).status)
      local function fingerprint(words)
        local ran = test(("my_%s_node.lua --json %s"):format(name, words))
        return assert(json.decode(ran.out).fingerprint)
      end
      assert.equal(fingerprint("policy=" .. name), fingerprint(""))
    end)
  end
end)
