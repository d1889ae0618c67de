-- #slow
-- Which styles and faults the seeds of a search get, for each set of traits. Nothing runs here.

local checklist = require "sim.explore.checklist"
local schedule = require "sim.explore.schedule"
local description = require "sim.options.description"
local dimensions = require "sim.explore.checklist.dimensions"
local draw = require "sim.explore.draw"
local engines = require "sim.engines"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local options = require "sim.options"
local parser = require "sim.options.parser"
local plans = require "sim.explore.plan"
local printer = require "sim.options.printer"
local promises = require "sim.explore.promises"
local fault_schedule = require "sim.nemesis.schedule"
local traits_of = require "sim.calibration.traits"

local APP = { { name = "app", count = 2 }, { name = "db", count = 1, clients = false } }

-- An engine for a server file that does not exist.
local function server(count, roles)
  return setmetatable({ launcher = function() return {} end, server = {
    fields = { roles = roles }, roles = roles or { {} },
    why_not_nodes = function(_, nodes) return nodes ~= count and "another number" or nil end,
    locate = function(_, name) return name end,
  } }, { __index = engines.supervised })
end

local NATIVE = setmetatable({ launcher = function() return {} end },
  { __index = engines.supervised })
local RANDOM = "adversary, swarm, overlapping faults"

-- `early`: within so many seeds, each style and each fault has come. `ahead`: the seeds before
-- the checklist.
local PROGRAMS = {
  { name = "a script", engine = engines.lua, early = 60,
    styles = "checklist, small runs, slow timers, each fault, variations, " .. RANDOM },
  { name = "a durable script with a leader", engine = engines.lua, early = 70,
    traits = { has_disk = true, has_leader = true },
    styles = "checklist, small runs, slow timers, each fault, variations, stale leader, "
      .. RANDOM },
  { name = "a membership protocol", engine = engines.lua, early = 70,
    traits = { needs_outages = true, faults = { "kill", "crash" } },
    styles = "checklist, small runs, each fault, long outages, " .. RANDOM },
  { name = "a native program with a disk", engine = NATIVE, early = 45,
    traits = { has_disk = true },
    styles = "checklist, small runs, slow timers, each fault, variations, disk faults, "
      .. RANDOM },
  { name = "one server", engine = server(1), nodes = 1, early = 35, traits = { has_disk = true },
    styles = "checklist, each fault, variations, dense load, disk faults, "
      .. "swarm, overlapping faults" },
  { name = "a cluster of servers", engine = server(3), nodes = 3, early = 50, ahead = 2,
    traits = { has_disk = true, has_leader = true },
    styles = "checklist, slow timers, each fault, variations, stale leader, dense load, "
      .. "disk faults, " .. RANDOM },
  { name = "an application", engine = server(3, APP), nodes = 3, early = 70,
    traits = { has_disk = true },
    styles = "checklist, slow timers, each fault, variations, each node in turn, dense load, "
      .. "disk faults, " .. RANDOM },
}

local ECHO = options.describe({ "challenges/echo_1.lua" })

-- Returns the plan of a search, and what the user gave.
local function plan_of(program, wanted, changes)
  local opts = description.vary(ECHO, { engine = program.engine, ["node-count"] = program.nodes })
  opts = description.vary(opts, changes or {})
  local plan = plans.new(opts, { also = wanted.also or {}, without = wanted.without or {},
    asked = {} })
  plan.traits = traits_of.blank(plans.for_calibration(plan, opts))
  for name, value in pairs(program.traits or {}) do
    plan.traits[name] = value
  end
  return plan, opts
end

-- The styles of the first seeds in the order of the table, and their faults as a set.
local function dealt(plan, opts, seeds)
  local is_dealt, drawn = {}, {}
  for seed = 1, seeds do
    is_dealt[schedule.assignment(plan, seed).strategy] = true
    for _, name in ipairs(nemesis.names(draw(opts, seed, plan))) do
      drawn[name] = true
    end
  end
  return lists.map(schedule.statuses(plan), function(status)
    return is_dealt[status.strategy] and status.strategy.name
  end), drawn
end

local function assert_keeps_promises(plan, opts, seeds)
  local styles, drawn = dealt(plan, opts, seeds)
  local promised = promises(plan, opts)
  for _, name in ipairs(promised.faults) do
    assert(drawn[name], name .. " is promised, and not drawn")
  end
  for _, status in ipairs(schedule.statuses(plan)) do
    assert(status.why_off or status.conflict or status.strategy.is_late
      or lists.contains(styles, status.strategy.name),
      status.strategy.name .. " is promised, and gets no seed")
  end
  return promised
end

local function commands_of(plan, opts)
  local commands = {}
  for seed = 1, 60 do
    commands[seed] = printer.command(draw(opts, seed, plan))
  end
  return table.concat(commands, "\n")
end

describe("the schedule", function()
  it("nests faults for the roles that talk to each other, and counts them for a cell", function()
    local function nestings(callers, wanted)
      local plan, opts = plan_of(PROGRAMS[#PROGRAMS], wanted)
      plan.traits.roles[2].callers = callers
      local texts = {}
      for seed = 1, 50 do
        if schedule.assignment(plan, seed).strategy.name == "nested faults" then
          table.insert(texts, fault_schedule.format(draw(opts, seed, plan).faults))
        end
      end
      return texts, lists.map(checklist.cells(plan), function(cell)
        return cell.column == "nested" and cell.role or nil
      end)
    end
    assert.same({ { "kill:db@2-16.5,kill:app@4-4.5", "pause:db@2-16.5,power:app@4-4.5",
      "partition:db@2-16.5,kill:app@4-4.5", "pause:app@2-6.5,kill:db@4-4.5",
      "pause:db@2-4.25,kill:db@4-4.5" }, { "db", "app" } }, { nestings({ "app" }, {}) })
    assert.same({ {}, {} }, { nestings({}, {}) })
    assert.same({ {}, {} }, { nestings({ "app" }, { without = { "kill" } }) })
  end)

  it("ends each nested restart of a role that has files with a power failure", function()
    local plan, opts = plan_of(PROGRAMS[#PROGRAMS], {})
    plan.traits.roles[2].callers, plan.traits.roles[2].writes_data = { "app" }, true
    local commands = commands_of(plan, opts)
    assert.matches("pause:app@2-6.5,kill:db@4-4.5,power:db@7.5-8 ", commands, 1, true)
    assert.matches("pause:db@2-4.25,kill:db@4-4.5,pause:db@5.5-7.75,power:db@7.5-8 ",
      commands, 1, true)
  end)

  it("puts a load around each scale of timers, also in an outage of each role", function()
    local plan, opts = plan_of(PROGRAMS[#PROGRAMS], {})
    plan.traits.roles[2].callers = { "app" }
    plan.traits.scales = { timers = { 1800, 300, 299, 30 }, reach = 600, start = 1 }
    local commands = commands_of(plan, opts)
    assert.matches("%-%-idle 2%-29,34%-299 ", commands)
    for _, fault in ipairs({ "partition:app", "kill:db" }) do
      assert.matches("%-%-idle 14%-29,34%-299,304%-599 [^\n]*" .. fault .. "@2%-606 ", commands)
    end
    assert.truthy(lists.find(promises(plan, opts).left_out, function(of)
      return of.name == "load or outage at the timer of 1800 s"
    end))
  end)

  it("requires each value of each dimension, and a long outage at each moment", function()
    local has, is_long = {}, {}
    for _, requirement in ipairs(dimensions.required(true)) do
      local choice = requirement.choices[1]
      has[choice.who], has[choice.load], has[choice.fault] = true, true, true
      is_long[choice.when] = is_long[choice.when] or choice.ends_long
    end
    assert.is_true(has.skew and has["each replica"] and has["long load"] and has["large cluster"])
    assert.same({ ["under load"] = false, idle = true, crowded = true, ["at each step"] = true,
      ["while starting"] = true, twice = true }, is_long) -- the columns have the first
    local commands = commands_of(plan_of(PROGRAMS[#PROGRAMS], {}))
    assert.matches("kill:n2@2-3,kill:n2@6-7,kill:n2@10-22,kill:n2@25-37", commands, 1, true)
    assert.matches("pause:db@4.5-6.5,kill:db@6-18", commands, 1, true)
  end)

  it("sizes a crowd by the pools and queues of the survey", function()
    for clients, capacity in pairs({ [24] = { pool = 5 }, [60] = { pool = 30 },
      [58] = { pool = 10, queue = 50 } }) do
      local plan, opts = plan_of(PROGRAMS[#PROGRAMS], {})
      plan.traits.roles[2].capacity = capacity
      assert.matches((" --concurrency %dn "):format(clients), commands_of(plan, opts), 1, true)
    end
  end)

  it("names the required runs that it cannot make", function()
    local function left_out(program, changes)
      return table.concat(lists.map(promises(plan_of(program, {}, changes)).left_out, function(of)
        return of.name .. ": " .. of.why
      end), "\n")
    end
    assert.matches("crowd of clients: you set %-%-rate", left_out(PROGRAMS[1], { rate = 3 }))
    assert.matches("run for each fault: you set %-%-nemesis",
      left_out(PROGRAMS[1], { nemesis = { "skew" } }))
    assert.matches("idle run: you set %-%-operations", left_out(PROGRAMS[1], { operations = 30 }))
    assert.matches("sparse load: needs a built%-in", left_out(PROGRAMS[#PROGRAMS], {}))
    assert.matches("variations: this workload", left_out(PROGRAMS[3], {}))
    assert.not_matches("crowd", left_out(PROGRAMS[1], {}))
  end)

  it("fails the sync of each kind of file on request, and then restarts its role", function()
    local function failed_syncs(wanted, changes)
      local plan, opts = plan_of(PROGRAMS[#PROGRAMS], wanted, changes)
      plan.traits.roles[2].synced_files = { "wal/*", "*.db" }
      local texts = {}
      for seed = 1, #checklist.items(plan) do
        local assignment = schedule.assignment(plan, seed)
        if assignment.strategy.item(plan, assignment.index).file then
          table.insert(texts, fault_schedule.format(draw(opts, seed, plan).faults))
        end
      end
      return texts
    end
    assert.same({ "disk-error=sync/wal/*:db@2-14,kill:db@17-18",
      "disk-error=sync/*.db:db@2-14,kill:db@17-18" }, failed_syncs({ also = { "disk-error" } }))
    assert.same({}, failed_syncs({}))
    assert.same({}, failed_syncs({ also = { "disk-error" }, without = { "kill" } }))
    assert.same({}, failed_syncs({ also = { "disk-error" } }, { ["time-limit"] = 16 }))
  end)

  for _, program in ipairs(PROGRAMS) do
    describe("for " .. program.name, function()
      it("begins with the checklist, and has each style and fault early", function()
        local plan, opts = plan_of(program, {})
        assert_keeps_promises(plan, opts, program.early)
        assert.equal(program.styles, table.concat((dealt(plan, opts, program.early)), ", "))
        local ahead = program.ahead or 0
        for seed = ahead + 1, ahead + #checklist.items(plan) do
          assert.equal(1, #draw(opts, seed, plan).faults)
          assert.equal("checklist", schedule.assignment(plan, seed).strategy.name)
        end
      end)

      it("has each role outlast its timers, and strikes it when idle and crowded", function()
        local plan, opts = plan_of(program, {})
        local roles = #plan.traits.roles
        local commands = commands_of(plan, opts)
        local function count(pattern) return select(2, commands:gsub(pattern, "")) end
        assert.equal(roles, count("%-%-outlast%-timers"))
        if not plan.traits.needs_outages then
          assert.is_true(count("%-%-idle ") >= roles)
          assert.equal(plan.traits.has_peers and 2 * roles or roles, count("%-%-concurrency 24n"))
        end
      end)

      it("loses no fault or style when --also adds a fault", function()
        local usual = promises(plan_of(program, {}))
        for _, name in ipairs(faults.all) do
          if not lists.contains(usual.faults, name) and engines.can(program.engine, name)
            and name ~= "region" then
            local plan, opts = plan_of(program, { also = { name } })
            local promised = assert_keeps_promises(plan, opts, program.early + 15)
            for _, other in ipairs(lists.append({ name }, usual.faults)) do
              assert(lists.contains(promised.faults, other), other .. " is lost with " .. name)
            end
            for i, style in ipairs(usual.styles) do
              assert(style["why-off"] or not promised.styles[i]["why-off"], style.name)
            end
          end
        end
      end)

      it("draws commands that can be read again, also for the first and the last seed", function()
        local plan, opts = plan_of(program, {}, { seed = 7 })
        for _, seed in ipairs({ 0, 1, 101, 150, 999999, math.maxinteger }) do
          assert.equal(schedule.assignment(plan, seed).seed or seed,
            assert(parser.parse_run(printer.words(draw(opts, seed, plan)))).seed)
        end
      end)
    end)
  end

  local CLUSTER, APPLICATION = PROGRAMS[6], PROGRAMS[7]

  it("shares the later seeds by weight, and counts the turns of each style", function()
    local plan, turns = plan_of(CLUSTER, {}), {}
    for seed = 1, 2200 do
      local assignment = schedule.assignment(plan, seed)
      assert.equal(turns[assignment.strategy.name] or 0, assignment.index)
      turns[assignment.strategy.name] = assignment.index + 1
    end
    assert.near(2, turns["stale leader"] / turns["dense load"], 0.05)
  end)

  it("gives write-skew to every other dense load of transactions, and to no other seed", function()
    local function skewed(changes)
      local plan, opts = plan_of(PROGRAMS[5], {}, changes)
      plan.traits.load_styles = { "write-skew" }
      local turns = {}
      for seed = 1, 35 do
        if draw(opts, seed, plan).load_style then
          local assignment = schedule.assignment(plan, seed)
          table.insert(turns, assignment.strategy.name .. " " .. assignment.index)
        end
      end
      return turns
    end
    assert.same({ "dense load 1", "dense load 3", "dense load 5" },
      skewed({ workload = "txn-list-append" }))
    assert.same({}, skewed({ workload = "txn-list-append", ["max-txn-length"] = 1 }))
  end)

  it("puts the promising runs of servers first, and changes none by that", function()
    local function commands(synced_files)
      local plan, opts = plan_of(APPLICATION, {})
      plan.traits.roles[2].synced_files = synced_files
      local list = {}
      for seed = 1, #checklist.items(plan) do
        list[seed] = printer.command(draw(opts, seed, plan))
      end
      return list
    end
    local sorted, plain = commands({ "wal" }), commands({})
    assert.matches("kill:db@2%-14", sorted[1])
    assert.matches("power:db@2%-14", sorted[2])
    table.sort(sorted)
    table.sort(plain)
    assert.same(plain, sorted)

    local plan = plan_of(PROGRAMS[5], {})
    plan.traits.load_styles = { "write-skew" }
    assert.equal("dense load", schedule.assignment(plan, 1).strategy.name)
    assert.equal("stale leader", schedule.assignment(plan_of(CLUSTER, {}), 1).strategy.name)
  end)

  it("covers each pair of the checklist's values with few variations", function()
    local function pairs_in(list)
      local found = {}
      for _, variation in ipairs(list) do
        for _, key in ipairs(dimensions.pairs_of(variation)) do
          found[key] = true
        end
      end
      return found
    end
    local chosen = dimensions.cover(dimensions.product())
    assert.same(pairs_in(dimensions.product()), pairs_in(chosen))
    assert.is_true(#chosen < 45)
  end)

  it("fits the styles into --time-limit, or says that they are off", function()
    local plan, opts = plan_of(CLUSTER, {}, { ["time-limit"] = 11 })
    assert_keeps_promises(plan, opts, CLUSTER.early)
    assert.equal((CLUSTER.styles:gsub("slow timers, ", "")),
      table.concat((dealt(plan, opts, CLUSTER.early)), ", "))
    for seed = 1, 60 do
      for _, window in ipairs(draw(opts, seed, plan).faults) do
        assert.is_true(window.from < 11)
      end
    end
    local left_out = promises(plan_of(CLUSTER, {}, { ["time-limit"] = 3 })).left_out
    assert.same({ name = "stale leader", why = "needs --time-limit 5" }, left_out[#left_out])
  end)

  it("strikes each role alone, briefly and for long", function()
    local plan, opts = plan_of(APPLICATION, { without = { "power", "reset" } })
    local windows = {}
    for seed = 1, #checklist.items(plan) do
      table.insert(windows, draw(opts, seed, plan).given.faults)
    end
    assert.equal("kill:app@2-3 kill:db@2-3 partition:app@2-3 partition:db@2-3 pause:app@2-3 "
      .. "pause:db@2-3 rolling-term:app@2-26 rolling-term:db@2-14 kill:app@2-14 kill:db@2-14 "
      .. "partition:app@2-14 partition:db@2-14 pause:app@2-14 pause:db@2-14 term:app@2-14 "
      .. "term:db@2-14",
      table.concat(windows, " "))
  end)

  it("never cuts a grace period short without kills", function()
    local plan, opts = plan_of(PROGRAMS[5], { also = { "term" }, without = { "kill" } })
    local count = 0
    for seed = 1, 150 do
      local run = draw(opts, seed, plan)
      if lists.contains(nemesis.names(run), "term") then
        count = count + 1
        assert.is_true(run.faults[1].to - run.faults[1].from > 10)
      end
    end
    assert.is_true(count > 1)
  end)

  it("deals no checklist if only long faults apply, and none fits", function()
    local wanted = { also = { "term" }, without = { "kill", "pause", "reset" } }
    local plan, opts = plan_of(PROGRAMS[5], wanted, { ["time-limit"] = 5 })
    local styles, drawn = dealt(plan, opts, 60)
    assert.is_false(lists.contains(styles, "checklist"))
    assert.is_nil(drawn.term)
    assert.equal("untried", promises(plan, opts).cells[1].mark)
  end)

  it("keeps faults of nodes from a spared role", function()
    local plan = plan_of(APPLICATION, {})
    plan.traits.roles[2].is_spared = true
    assert.same({ "cut off" }, lists.map(checklist.cells(plan), function(cell)
      return cell.role == "db" and cell.column or nil
    end))
  end)

  it("keeps stuck disks without kills", function()
    local promised = promises(plan_of(CLUSTER, { without = { "kill" } })).faults
    assert.same({ true, false, false }, lists.map({ "stuck-disk", "power", "term" }, function(name)
      return lists.contains(promised, name)
    end))
  end)
end)
