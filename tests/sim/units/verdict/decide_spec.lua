-- #slow
-- From findings and a policy to a mark.

local aggregate = require "sim.verdict.aggregate"
local codes = require "sim.verdict.codes"
local decide = require "sim.verdict.decide"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local policy = require "sim.verdict.policy"
local shell = dofile("tests/helpers/shell.lua")

-- A code alone stands for a finding at n0, at the time 5.
local function decided(given, ...)
  local decision = decide(lists.map(given, function(of)
    return type(of) == "string" and finding.new(of, { node = "n0", time = 5 }) or of
  end), policy.get(...))
  return { decision.mark, decision.valid, decision.cause and decision.cause.code }
end

local function limit(excuses, node, time)
  return finding.new("cannot judge", { node = node, time = time, evidence = { excuses = excuses } })
end

describe("a decision", function()
  it("has a mark for each code under each policy, and no violation is plainly valid", function()
    for _, record in ipairs(codes) do
      local marks = { policy.get("maelstrom")[record.code] }
      assert.is_string(marks[1], record.code)
      for name, mark in pairs(record.except or {}) do
        assert.equal(mark, policy.get("maelstrom", name)[record.code])
        table.insert(marks, mark)
      end
      assert.is_false(record.class == "violation" and lists.contains(marks, "VALID"))
    end
  end)

  it("follows the policy, and keeps the code", function()
    assert.same({ "VALID", true }, decided({}, "maelstrom"))
    assert.same({ "INVALID", false, "defect" }, decided({ "defect" }, "maelstrom"))
    assert.same({ "DEFECT", true, "defect" }, decided({ "defect" }, "maelstrom", "lenient"))
    assert.same({ "INVALID", false, "defect" }, decided({ "defect" }, "maelstrom", "strict"))
    assert.same({ "INVALID", false, "defect" }, decided({ "defect" }, "hearsay"))
    assert.same({ "INVALID", false, "no success" }, decided({ "no success" }, "maelstrom"))
    assert.same({ "UNKNOWN", "unknown", "no success" }, decided({ "no success" }, "hearsay"))
    assert.same({ "VALID", true }, decided({ "no success" }, "jepsen"))
    assert.same({ "DOUBT", true, "hung" }, decided({ "hung" }, "maelstrom", "strict", "search"))
  end)

  it("gives a cause the mark of its effects, unless the policy has one for it", function()
    local function explained(code, effect, ...)
      local found = finding.new(effect, {})
      local decision = decide({ found, finding.new(code, { evidence = { effects = { found } } }) },
        policy.get("maelstrom", ...))
      assert.equal(code, decision.cause.code)
      return decision.mark
    end
    assert.equal("INVALID", explained("late", "history", "search"))
    assert.equal("INVALID", explained("late", "defect"))
    assert.equal("DEFECT", explained("late", "defect", "lenient"))
    assert.equal("INVALID", explained("late recovery", "stuck"))
    assert.equal("DOUBT", explained("late recovery", "stuck", "search"))
    assert.equal("INVALID", explained("late recovery", "stuck", "search", "deadline"))
    assert.equal("DOUBT", explained("slow reply", "availability", "search", "slowed"))
  end)

  it("lets no gap hide an error under added latency", function()
    assert.same({ "DEFECT", "unknown", "script error" },
      decided({ "no final read", "script error" }, "maelstrom", "strict", "search", "latency"))
  end)

  it("names the first code of the worst mark, in whatever order they were found", function()
    assert.same({ "INVALID", false, "exited" },
      decided({ "hung", "history", "exited", "broken fact" }, "maelstrom"))
    assert.same({ "INVALID", false, "defect" }, decided({ "too little", "defect" }, "maelstrom"))
    assert.same({ "UNKNOWN", "unknown", "interrupted" },
      decided({ "history", "interrupted" }, "maelstrom"))
  end)

  it("lets a limit of ours excuse only a later crash or hang that it can have caused", function()
    local EXCUSED, BLAMED = { "UNKNOWN", "unknown", "cannot judge" }, { "INVALID", false, "exited" }
    assert.same(EXCUSED, decided({ limit("node", "n0", 1), "exited", "no success" }, "maelstrom"))
    assert.same(EXCUSED, decided({ limit("run", "n1", 1), "stuck" }, "hearsay"))
    assert.same(BLAMED, decided({ limit("node", "n1", 1), "exited" }, "maelstrom"))
    assert.same(BLAMED, decided({ limit("run", "n0", 9), "exited" }, "maelstrom"))
    assert.same(BLAMED, decided({ limit("nothing", "n0", 1), "exited" }, "maelstrom"))
    assert.same({ "VALID", true }, decided({ limit("run", "n0", 1) }, "hearsay"))
  end)

  it("lets such a limit excuse a script error, and the figures that it distorts", function()
    for _, other in ipairs({ "script error", "exited" }) do
      assert.same({ "UNKNOWN", "unknown", "cannot judge" },
        decided({ limit("run", "n0", 1), other, "over the limits" }, "maelstrom"))
    end
  end)

  it("never lets it hide a violation", function()
    for _, code in ipairs({ "history", "defect", "diverged", "broken fact" }) do
      assert.same({ "INVALID", false, code },
        decided({ limit("run", "n0", 1), "exited", code }, "hearsay"))
    end
  end)
end)

describe("two findings", function()
  it("are alike by their codes and locations, whatever their words", function()
    local function at(code, location, evidence)
      return finding.new(code, { location = location, evidence = evidence })
    end
    local crash = at("exited", "a.go:1", { summary = "index 3" })
    assert.is_true(finding.are_alike(crash, at("exited", "a.go:1", { summary = "index 4" })))
    assert.is_false(finding.are_alike(crash, at("exited", "a.go:2", { summary = "index 3" })))
    assert.is_false(finding.are_alike(crash, at("endless loop", "a.go:1")))
    assert.is_true(finding.are_alike(at("history"), at("defect", "workload")))
    assert.is_true(finding.are_alike(at("history"), at("defect", "refused adds")))
    assert.is_false(finding.are_alike(at("history", nil, { symptoms = { "G0" } }),
      at("history", nil, { symptoms = { "G1a" } })))
  end)
end)

describe("many seeds", function()
  it("are plainly valid only if most were judged, and none gave a doubt", function()
    local function mark(passed, failed, unknown, flag)
      return (aggregate.decide({ passed = passed, failed = failed, unknown = unknown,
        [flag or "none"] = true }))
    end
    assert.same({ "VALID", "DOUBT", "DOUBT", "UNKNOWN", "UNKNOWN", "INVALID" },
      { mark(2, 0, 2), mark(1, 0, 2), mark(9, 0, 0, "has_doubt"), mark(0, 0, 1),
        mark(9, 0, 1, "is_limited"), mark(9, 1, 0, "is_interrupted") })
  end)
end)

it("a verdict and its decision are frozen, also when they come from another thread", function()
  local verdicts = require "sim.show.verdict"
  local opts = require("sim.options").describe({ "challenges/echo_1.lua", "--time-limit", "1" })
  local run = assert(require("sim.run").make(opts))
  for _, verdict in ipairs({ run.decision, verdicts.of(run), verdicts.plain(verdicts.of(run)),
    verdicts.new("VALID", "valid", ""), verdicts.with(verdicts.of(run), { mark = "INVALID" }),
    require("sim.batch").run({ opts })[1].verdict }) do
    assert.error_matches(function() verdict.mark = "INVALID" end, "frozen")
    assert.equal("VALID", verdict.mark)
  end
end)

describe("scripts/lint/verdict-names", function()
  local sh = shell.open(teardown)
  sh:run("cp -R lua " .. shell.quote(sh.folder))

  for _, case in ipairs({
    { "verdict/decide.lua", '== "crash"', '== "crahs"' },
    { "show/account/wordings.lua", '%["stuck"%]', '["stuk"]' },
    { "verdict/codes.lua", 'mark = "DOUBT"', 'mark = "DOUTB"' },
    { "verdict/codes.lua", "strict =", "strikt =" },
    { "verdict/detect/limits.lua", "location =", "locaton =" },
    { "show/details.lua", "run.findings", "run.problems" },
    { "explore/search_screen.lua", "page:paragraph%(", "format.wrap(" },
    { "challenge/show.lua", "item.role", "item.rows[1].severity" },
  }) do
    it(("refuses %s in %s"):format(case[3], case[1]), function()
      local path = "lua/sim/" .. case[1]
      sh:write(path, (shell.read(path):gsub(case[2], case[3], 1)))
      local ran = sh:run("scripts/lint/verdict-names " .. shell.quote(sh.folder))
      sh:write(path, shell.read(path))
      assert.equal(1, ran.status)
      assert.matches(path, ran.out, 1, true)
    end)
  end
end)
