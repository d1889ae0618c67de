local id_rules = dofile("lua/live/id_rules.lua")
local lists = require "sim.base.lists"

-- The set of the words in a text.
local function set_of(text)
  local set = {}
  for word in text:gmatch("%S+") do
    set[word] = true
  end
  return set
end

-- The claim file has the disk "ours", unless the folder is unclaimed or absent.
local function facts_of(text, id)
  local is = set_of(text)
  local holder = {}
  if is.ours or is.theirs or is.old then
    holder = { name = "a", disk = is.ours and "ours" or is.theirs and "theirs" or nil,
      machine = is.elsewhere and "other" or "vm" }
  end
  return { id = id, exists = not is.absent, has_data = is.data == true, holder = holder,
    disk = not (is.unclaimed or is.absent) and "ours" or nil,
    is_same_bucket = not (is.unclaimed or is.absent or is.new_bucket) }
end

describe("the id rules of live", function()
  -- A row has the folder and the disk in the bucket; the situation; and the decision.
  local function check(rows)
    for _, row in ipairs(rows) do
      local is = set_of(row[2])
      local decision = id_rules.decide(facts_of(row[1]), { keeps_data = not is.stateless,
        is_named = is.named == true, is_busy = is.busy == true,
        is_unwritable = is.unwritable == true })
      assert.equal(row[3], decision.action .. (decision.disk and " as " .. decision.disk or "")
        .. (decision.may_evict and ", evict" or ""), row[1] .. "; " .. row[2])
    end
  end

  it("invariant 5: refuse replaced data, unless it has no claim file and --id is given", function()
    check({
      { "data theirs", "", "out_of_date" },
      { "data theirs", "named", "out_of_date" },
      { "data unclaimed theirs", "", "out_of_date" },
      { "data unclaimed theirs", "named", "claim, evict" },
      { "theirs", "", "claim" },
      { "theirs", "named", "claim, evict" },
      { "data theirs", "stateless", "claim" },
      { "data theirs new_bucket", "", "claim as ours" },
    })
  end)

  it("invariant 2: allow an eviction only with --id or the holder's disk", function()
    check({
      { "data ours", "", "claim as ours, evict" },
      { "data", "", "claim as ours" },
      { "data", "named", "claim as ours, evict" },
      { "data old", "", "claim as ours" },
      { "data unclaimed old", "", "claim" },
      { "absent", "", "claim" },
      { "absent theirs", "", "claim" },
      { "absent theirs", "named", "claim, evict" },
    })
  end)

  it("refuse a folder that is locked or unwritable, if the program keeps data", function()
    check({
      { "data ours", "busy named", "busy" },
      { "data ours", "unwritable named", "unwritable" },
      { "ours", "stateless busy", "claim" },
      { "ours", "stateless unwritable", "claim as ours, evict" },
    })
  end)

  it("order the folders of a machine, or find them ambiguous", function()
    local function ids(list)
      return table.concat(lists.map(list, function(facts) return facts.id end))
    end
    for _, row in ipairs({
      { { "data theirs", "unclaimed", "unclaimed data", "ours", "absent", "theirs" }, "4321" },
      { { "data theirs", "unclaimed" }, "2", is_stateless = true },
      { { "unclaimed data", "unclaimed data old" }, "12" },
      { { "unclaimed data", "unclaimed data old elsewhere" }, ", or one of 12" },
      { { "unclaimed data", "unclaimed data", "unclaimed", "ours", "absent" }, "4, or one of 12" },
      { { "unclaimed", "unclaimed", "absent" }, ", or one of 12" },
      { { "unclaimed", "unclaimed", "unclaimed data", "absent" }, "312" },
      { { "unclaimed", "unclaimed", "absent" }, "12", is_stateless = true },
    }) do
      local all = {}
      for i, text in ipairs(row[1]) do
        all[i] = facts_of(text, i)
      end
      local order, ambiguous = id_rules.own_order(all, not row.is_stateless, "vm")
      assert.equal(row[2], ids(order) .. (ambiguous and ", or one of " .. ids(ambiguous) or ""))
    end
  end)

  it("invariant 6: need --id for an id of a formed cluster, if the program keeps data", function()
    for i, row in ipairs({
      { needs = false, formed_size = 0 },
      { needs = false, formed_size = 0, holder = "a" },
      { needs = true, formed_size = 3 },
      { needs = true, formed_size = 2, holder = "a" },
      { needs = false, formed_size = 2 },
      { needs = false, formed_size = 3, holder = "a", is_stateless = true },
    }) do
      assert.equal(row.needs, id_rules.needs_name({ name = row.holder },
        { keeps_data = not row.is_stateless, size = 3, formed_size = row.formed_size }), i)
    end
  end)
end)
