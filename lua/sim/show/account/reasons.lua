--- Reads from the account of one run what `challenge` says about that run: why it did not pass, or
--- what casts doubt on its pass.

local accounts = require "sim.show.account"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local order = require "sim.show.account.order"
local rows_of = require "sim.diagnosis.rows"
local timing = require "sim.record.timing"

---@class (exact) sim.Reason why a run does not pass its challenge
---@field kind string a code, like the `kind` of an account
---@field text string
---@field short_text string? the text for a screen whose table shows the missed limits

local reasons = {}

local AFTER_QUIET = ("%g s after the load and the faults ended, "):format(timing.QUIET)

---@param code string?
---@param phrase string
---@return string
local function with_time(code, phrase)
  return (code == "diverged" and AFTER_QUIET or "") .. phrase
end

--- Says why a valid run has the mark "!". Returns the headline for any other run.
---@param account sim.Account
---@return string
function reasons.doubt(account)
  return account.reservation and with_time(account.kind, account.reservation) or account.headline
end

--- Says why a run does not pass.
---@param account sim.Account
---@return sim.Reason
function reasons.failure(account)
  if accounts.misses_limits(account) then
    return { kind = account.kind, text = account.headline, short_text = account.short_headline }
  end
  return { kind = account.kind, text = accounts.line(account), short_text = account.short_headline
    and accounts.line({ valid = account.valid, headline = account.short_headline }) }
end

---@param item sim.AccountItem
---@return boolean
local function is_warning(item)
  return order.entry(item.topic).after_pass == "warning" and item.rows[1].severity == "warning"
end

-- Returns whether an item is a warning that adds details to the mark "!" of a run.
---@param item sim.AccountItem
---@param account sim.Account
---@return boolean
local function details_doubt(item, account)
  return account.mark ~= "VALID" and is_warning(item)
end

--- Returns the details of the findings that the headline names, as sentences: the first example of
--- a wrong result, and each warning that says more than the error which the headline quotes.
---@param account sim.Account
---@return string? # nil if there are no details
function reasons.example(account)
  local first = lists.find(account.items, function(item)
    return item.role == "symptom" and item.rows[1].about == "history"
      or item.topic == "aside" and item.is_named
  end)
  local sentences = lists.map(account.items, function(item)
    local is_detail = item.is_named and is_warning(item) and not item.rows[1].quote
    return (item == first or is_detail) and rows_of.sentence(item.rows[1]) or nil
  end)
  for i = 1, #sentences - 1 do
    sentences[i] = sentences[i]:gsub("[^.?]$", "%0.")
  end
  return sentences[1] and table.concat(sentences, " ")
end

--- Returns the lines to show below a warning: the script's lines that raised an error, and the
--- timers and tasks that could still deliver what is missing.
---@param account sim.Account
---@return string[]
function reasons.quoted_lines(account)
  local lines = {}
  for _, item in ipairs(account.items) do
    local label = item.topic == "pending" and item.rows[1].label .. ": "
    for _, row in ipairs(item.rows) do
      if row.kind == "excerpt" or row.kind == "pending" and not row.depth then
        table.insert(lines, (label or "") .. row.text)
        label = false
      end
    end
  end
  return lines
end

--- Says how the nodes' data differ in the end, unless another finding already reports that.
---@param account sim.Account
---@return string?
function reasons.difference(account)
  local item = accounts.find(account, "difference")
  return item and with_time(item.code, assert(item.phrase))
end

--- Returns a sentence for each warning of a run with the mark "!". It leaves out the findings that
--- the headline names, since reasons.example has their details.
---@param account sim.Account
---@return string[]
function reasons.warnings(account)
  return lists.map(account.items, function(item)
    return details_doubt(item, account) and not item.is_named and rows_of.sentence(item.rows[1])
      or nil
  end)
end

--- Returns the items that are worth showing after a pass, but do not count against it.
---@param account sim.Account
---@return sim.AccountItem[]
function reasons.hints(account)
  return lists.filter(account.items, function(item)
    return order.entry(item.topic).after_pass == "hint"
      or (item.role == "cause" or is_warning(item)) and not details_doubt(item, account)
  end)
end

--- Returns the evidence as the sentences that --json has under `notes`: the causes, the warnings,
--- the first example of each symptom, and the tasks that died or were still waiting.
---@param account sim.Account
---@return string[]
function reasons.notes(account)
  local notes = json.array()
  for _, item in ipairs(account.items) do
    local is_noted = item.role == "cause" or item.role == "symptom"
      or order.entry(item.topic).after_pass or item.topic == "pending" or item.topic == "dead tasks"
    for _, row in ipairs(is_noted and item.rows or {}) do
      lists.append(notes, { row.depth ~= "all" and rows_of.sentence(row) or nil })
    end
  end
  return notes
end

return reasons
