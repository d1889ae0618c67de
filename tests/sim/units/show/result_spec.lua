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

local function render(account, view)
  local page = pages.new({ width = 80, is_terminal = true })
  view.form, view.step = "aligned", STEP
  result.add(page, account, view)
  return page:text(), #page.lines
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

describe("evidence that does not fit", function()
  local account = failure(items.new("wrong result", "Wrong", "the first"),
    items.new("defect", "Long", ("word "):rep(400) .. "end"))

  it("moves above the verdict if no option would show it", function()
    assert.matches("Long: word.* end\n.* INVALID .*Wrong: the first\n.*Scroll up to see more "
      .. "evidence.\n Next:  ./sim shrink mine.lua\n$", (render(account, {})))
  end)

  it("is cut and named if an option shows it", function()
    local text, rows = render(account, { verbose_option = "--verbose" })
    assert.matches("Wrong: the first\n Long: word.*Add %-%-verbose to see more evidence", text)
    assert.is_true(rows <= pages.ROWS)
  end)
end)
