-- How ./sim watch shows a run beside the run before.

local accounts = require "sim.show.account"
local changes = require "sim.show.changes"
local items = require "sim.show.account.items"

local FIGURES = { -- name, kind, before, now, the line
  { "messages/op", "ratio", 1.5, 0.75, "1.50 0.75 ▼ 50 %" },
  { "more of them", "ratio", 1.5, 14.9, "1.50 14.9 ▲ 893 %" },
  { "about the same", "ratio", 1.5, 1.501, "1.50 1.50" },
  { "from nothing", "ratio", 0, 1.5, "0.0 1.50 ▲ from 0" },
  { "most ms", "ms", 100, 1500, "100 ms 1,500 ms ▲ 15 x" },
  { "a little more", "ms", 100, 101, "100 ms 101 ms ▲ 1.0 %" },
  { "new", "count", nil, 1234, "1,234" },
  { "operations ok", "part", 1, 0.5, "100.00 % 50.00 % ▼ 50 %" },
}

-- A run with the figures of one column.
local function run(column, verdict, evidence)
  local figures = {}
  for _, figure in ipairs(FIGURES) do
    figures[#figures + 1] = figure[column]
      and { name = figure[1], kind = figure[2], value = figure[column] } or nil
  end
  verdict = verdict or { mark = "VALID", headline = "every echo came back" }
  return { fingerprint = tostring(column), figures = figures,
    account = accounts.with(accounts.new(verdict.mark, "any", verdict.headline),
      { evidence and items.new("wrong result", "", evidence) }) }
end

describe("./sim watch", function()
  it("keeps a figure that has just become perfect, also if the run still fails", function()
    local failed = { mark = "INVALID", headline = "1 value lost" }
    local before, now = run(3, failed), run(4, failed)
    for _, figure in ipairs(now.figures) do
      figure.is_minor = figure.name == "operations ok"
    end
    assert.matches("operations ok", changes.render(before, now))
    assert.not_matches("operations ok", changes.render(nil, now))
    assert.matches("operations ok", changes.render(nil, now, { is_verbose = true }))
  end)

  it("shows how much each figure has changed", function()
    local text = changes.render(run(3), run(4)):gsub(" +", " ")
    assert.matches("^ before now\n.*\n ✔ VALID every echo came back\n$", text)
    for _, figure in ipairs(FIGURES) do
      assert.matches("\n " .. figure[1] .. " " .. figure[5] .. "\n", text, 1, true)
    end
  end)

  it("shows a change of the verdict, and what handlers raised", function()
    local bad = run(4, { mark = "INVALID", headline = "3 echoes wrong" },
      "Script errors: n1: x.lua:3: boom")
    assert.matches(" ✘ INVALID %(was VALID%)  3 echoes wrong Script errors: n1: x.lua:3: boom",
      (changes.render(run(3), bad):gsub("\n+", "")))
    assert.matches("\n X INVALID   3 echoes wrong\n", changes.render(bad, bad, { ascii = true }))
  end)

  it("breaks long errors between words, at the width of the terminal", function()
    local long = ("use a colon "):rep(20)
    local text = changes.render(nil, run(4, { mark = "INVALID", headline = long },
      long), { width = 80 })
    for line in text:gmatch("[^\n]+") do
      assert(utf8.len(line) <= 80, line)
    end
    assert.equal(40, select(2, text:gsub("colon", "")))
  end)

  it("shows no figures when it is the same run", function()
    assert.equal(" No change: every message is the same as in the last run.\n "
      .. ("─"):rep(78) .. "\n ✔ VALID     every echo came back\n",
      changes.render(run(3), run(3)))
  end)

  it("shows a metric that has changed, although the messages are the same", function()
    local function measuring(size)
      local measured = run(3)
      table.insert(measured.figures, { name = "size, mean", kind = "own", value = size })
      return measured
    end
    assert.matches("\n size, mean +3\n", changes.render(run(3), measuring(3)))
    assert.matches("\n size, mean +3 +5 ", changes.render(measuring(3), measuring(5)))
    assert.matches("No change", changes.render(measuring(5), measuring(5)))
  end)

  it("keeps the earlier figures after a run that has none", function()
    local broken = run(5, { mark = "INVALID", headline = "x.lua:1: boom" })
    broken.figures = {}
    local kept = changes.baseline(run(3), broken)
    assert.matches("messages/op +1.50 +0.75 .*VALID %(was INVALID%)", changes.render(kept, run(4)))
    assert.matches("messages/op +1.50 +1.50\n", changes.render(kept, run(3)))
  end)

  it("shows better figures in green and worse ones in red", function()
    local text = changes.render(run(3), run(4), { color = true })
    assert.matches("\27[32m▼ 50 %\27[0m\n messages", text:gsub("more of them", "messages"), 1, true)
    assert.equal(5, select(2, text:gsub("\27%[31m", "")))
  end)
end)
