-- The record of each finding, and what a finding gets from it without any code of its own.

local accounts = require "sim.show.account"
local codes = require "sim.verdict.codes"
local decide = require "sim.verdict.decide"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local options = require "sim.options"
local policy = require "sim.verdict.policy"
local reasons = require "sim.show.account.reasons"
local records = require "sim.record"
local runs = require "sim.run"
local sorted = require "hearsay.sorted"
local wordings = require "sim.show.account.wordings"

local function run_of(...)
  local run = assert(runs.make(options.describe({ "--time-limit", "2", ... })))
  local _ <close> = run.world
  return run
end

-- Returns the account of a run with one more finding, which has nothing but a summary.
local function account_with(run, code, mark)
  local findings = lists.append({ finding.new(code, { evidence = { summary = "a toy" } }) },
    run.findings)
  local marks = policy.of(run)
  marks[code] = mark
  return accounts.of(records.extend(run, { findings = findings }), decide(findings, marks))
end

describe("the record of a finding", function()
  it("has both its marks and its words", function()
    local with_marks = lists.map(codes, function(record) return record.code end)
    table.sort(with_marks)
    assert.same(with_marks, sorted.keys(wordings))
  end)

  it("explains only findings that exist", function()
    for _, wording in pairs(wordings) do
      for _, code in ipairs(wording.explains or {}) do
        assert.is_true(finding.is_code(code), code)
      end
    end
  end)
end)

describe("a finding without words of its own", function()
  local losing = run_of("challenges/broadcast_3a.lua", "--node-count", "2")

  it("is in the headline beside a wrong history, if it fails the run", function()
    local account = account_with(losing, "census failed", "INVALID")
    assert.matches("values lost, a toy$", account.headline)
  end)

  it("gets a row beside a wrong history, if it is only a doubt", function()
    local account = account_with(losing, "data race", "DOUBT")
    assert.not_matches("a toy", account.headline)
    assert.equal("a toy", accounts.find(account, "warning").rows[1].text)
  end)

  it("is one warning of a challenge that passes", function()
    local account = account_with(run_of("challenges/echo_1.lua"), "endless retries", "DOUBT")
    assert.equal("a toy", reasons.doubt(account))
    assert.same({}, reasons.warnings(account))
  end)
end)
