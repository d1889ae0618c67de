-- #slow
-- How `help` ranks the sections of the manual.

local lists = require "sim.base.lists"
local search = require "sim.cli.search"
local stems = require "sim.cli.stems"

local function addresses(words)
  return lists.map(search.words(words), function(result) return result.section.address end)
end

describe("the search of the manual", function()
  for _, case in ipairs({
    { "packet loss", "faults#packet-loss" },
    { "hub dies", "experiments#what-if-the-hub-dies" },
    { "latency matrix", "faults#a-real-network" },
    { "fan-out", "experiments#which-fan-out-reaches-everyone-within-a-second" },
    { "crash", "faults#all-faults" },
    { "kill a node", "faults#kill-a-node" },
    { "stable latency", "experiments#delivery-latency" },
    { "C tests", "tests" },
    { "C module", "nodes#c-modules" },
    { "add a C function", "core#add-a-c-function" },
    { "persist data", "nodes#persist-data-on-disk" },
    { "bytes", "experiments#bytes" },
    { "getting started", "install#getting-started" },
    { "add a node", "operations#add-or-remove-a-node" },
    { "print", "nodes#print" },
    { "examples", "nodes#examples" },
    { "require", "nodes#require-other-libraries" },
    { "save to disk", "nodes#persist-data-on-disk" },
    { "exit code", "results#exit-status" },
    { "what does ! mean", "results#marks" },
    { "gossip interval", "gossip#gossip-policies" },
    { "update to new version", "install#update-to-a-new-version" },
    { "compare and swap", "messages#the-service-lin-kv" },
  }) do
    it(("leads from %q to %s"):format(case[1], case[2]), function()
      assert.equal(case[2], addresses(case[1])[1])
    end)
  end

  it("matches words in any order, and despite a word that the manual lacks", function()
    assert.equal("operations#replace-a-machine", addresses("machine replacing")[1])
    assert.equal("operations#replace-a-machine", addresses("replace a purple machine")[1])
  end)

  it("prefers the label that has a word in the form in which it was typed", function()
    assert.equal("install#windows", addresses("windows")[1])
    assert.equal("gossip#gossip-policies", addresses("window")[1])
  end)

  it("matches a compound word only as a whole", function()
    assert.is_false(lists.contains(addresses("fan-out"), "results#time-outs"))
    assert.same({}, addresses("purple/machine"))
  end)

  it("counts the name of a fault, and a term of the glossary, like a heading", function()
    assert.equal("faults#all-faults", addresses("stutter")[1])
    assert.equal("exploring#state-facts", addresses("invariant")[1])
  end)

  it("puts a page for contributors behind a user's page with the same word", function()
    local found = addresses("specs")
    assert.equal("testing", found[1]:match("^[^#]*"))
    assert(lists.contains(found, "tests"))
  end)

  it("gives the forms of a word one stem", function()
    assert.same(stems.of("policy drop shrink replace die loss"),
      stems.of("The policies dropped, shrinking replaced dies losses"))
  end)
end)
