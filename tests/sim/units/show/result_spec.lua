-- How the parts of an account are ordered, and fitted into a terminal.

local accounts = require "sim.show.account"
local items = require "sim.show.account.items"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local result = require "sim.show.result"

local STEP = { heading = "Next", command = "./sim shrink mine.lua" }

local function failure(...)
  return accounts.with(accounts.new("INVALID", "history", "1 value lost"), { ... })
end

local function render(account, view, style)
  local page = pages.new(style or {})
  page:line("the header")
  view.step = STEP
  result.add(page, account, view)
  return page:text(), #page.lines
end

local function words(count)
  return ("word "):rep(count) .. "end"
end

describe("an account", function()
  it("puts causes before symptoms and notes last, whatever the order of its items", function()
    local account = failure(items.new("waited", "", "note"), items.new("lost value", "", "symptom"),
      items.new("refused message", "", "cause"))
    assert.same({ "cause", "symptom", "note" },
      lists.map(account.items, function(item) return item.role end))
  end)

  it("lets an item explain another, unless it is explained itself", function()
    local account = failure(items.new("script error", "", ""), items.new("lost value", "", ""),
      items.new("missed limit", "", ""))
    assert.equal("script error", accounts.find(account, "lost value").explained_by)
    assert.is_nil(accounts.find(account, "missed limit").explained_by)
  end)
end)

describe("a finding that does not fit", function()
  local account = failure(items.new("wrong result", "Wrong", "the first"),
    items.new("defect", "Long", words(400)), items.new("remark", "Short", "the last"))

  it("is counted, and leaves its rows to later findings", function()
    assert.matches("\n Wrong: the first\n Short: the last\n\n Add --verbose to see 1 more "
      .. "finding.\n Next:  ./sim shrink mine.lua\n", (render(account, {})), 1, true)
  end)

  it("keeps its first frames if it is a stack", function()
    local stack = { topic = "stack", rows = {}, lines = { "n0 has crashed:" } }
    for frame = 0, 40 do
      table.insert(stack.lines, ("  #%d main"):format(frame))
    end
    local text = render(failure(items.new("wrong result", "Wrong", "the first"), stack), {})
    assert.matches("has crashed:.*#0 main.*#9 main.*Add %-%-verbose to see the rest", text)
  end)

  it("is shown whole by --verbose", function()
    assert.matches("Wrong: the first\n Long: word.* end\n Short: the last\n\n Next:",
      (render(account, {}, { is_verbose = true })))
  end)

  it("is cut if it is the cause, so that the verdict stays in view", function()
    local text, rows = render(failure(items.new("cause", "Long", words(400))), {})
    assert.matches("INVALID.*Long: word.*Add %-%-verbose to see the rest", text)
    assert.equal(pages.ROWS + 2, rows) -- the header and its rule scroll away
  end)
end)

describe("the figures", function()
  local view = { figures = { { " figures", " 1", " 2", " 3", " 4" }, { " faults" } } }

  local function with_cause(count)
    return render(failure(items.new("cause", "Long", words(count))), view)
  end

  it("are shown if everything fits", function()
    assert.matches("figures.*faults.*INVALID", (with_cause(10)))
  end)

  it("are left out, the longest table first, if that keeps the header in view", function()
    local text, rows = with_cause(180)
    assert.matches("^ the header\n\n faults\n.* end\n\n Add %-%-verbose to see all figures", text)
    assert.is_true(rows <= pages.ROWS)
  end)

  it("stay if the header scrolls away without them too", function()
    assert.matches("figures.*faults.*INVALID", (with_cause(400)))
  end)
end)
