--- An account is the one description of a result: its mark, its headline, its figures, its evidence
--- in order, and the kind of command to try next. Every screen, the report, JSON, JUnit and
--- Markdown are made from it, so none of them has to order evidence or read a sentence.
---
--- An account is plain data. It can be kept after its run, and accounts.plain prepares it for
--- another thread.
---
--- A finding has a record in two tables, because a lower layer decides the mark. sim.verdict.codes
--- has its marks and traits, and sim.show.account.wordings has its words and its topic. To add a
--- finding, record the fact in the run, call `report` in sim.verdict.detect, add both records, and
--- record a screen that shows it.
---
--- Each decision about a result has one place: headline.lua words the headline, order.lua orders
--- the evidence, and figures.lua lists the figures. sim.show.result fits them into a screen, and
--- sim.show.next_step chooses the next command.

local build_items = require "sim.show.account.build"
local copy_of = require "sim.base.copy"
local effects = require "sim.nemesis.effects"
local figures = require "sim.show.account.figures"
local headlines = require "sim.show.account.headline"
local items_of = require "sim.show.account.items"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local next_step = require "sim.show.next_step"
local order = require "sim.show.account.order"
local sources = require "sim.nemesis.sources"

---@alias sim.Word "VALID"|"WARNING"|"UNKNOWN"|"INVALID"

---@class sim.Account
---@field mark sim.Mark
---@field valid sim.Validity
---@field checker_valid sim.Validity the validity without the findings that the checker overlooks
---@field kind string a code for the reason; lua/docs/results.md lists them
---@field headline string the reason, in one line
---@field short_headline string? the headline for a screen whose table shows the missed limits
---@field defect_headline string? the headline for a screen, if the run is valid but has a defect.
---   It begins with the defect
---@field overlooked string? a sentence that says so if the checker overlooks why the run fails
---@field is_qualified boolean? true if the headline continues the word VALID, as in "VALID in
---   Maelstrom, but too slow"
---@field reservation string? the reason for the mark "!"
---@field standing string? says whether the run meets the limits of its challenge
---@field challenge string? the challenge whose limits apply to `figures`
---@field figures sim.Figure[]
---@field items sim.AccountItem[] the evidence, in its final order
---@field next_kind sim.StepKind? the kind of command to suggest
---@field policy sim.PolicyName? the policy that judged the run; nil unless there was a single run
---@field findings sim.Detected[]? the findings with their codes but without their evidence; nil
---   unless there was a single run
---@field limit string? a description of the simulator limit that kept the run from being judged
---@field faults sim.Effects[] the effects of each fault that the options asked for
---@field checks-off sim.Omission[]

local accounts = {}

---@type table<sim.Decision, sim.Account>
local built = setmetatable({}, { __mode = "k" })

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Account
local function build(run, decision)
  local cause, task = decision.cause, figures.task(run)
  local headline = headlines.of(run, decision)
  local items = build_items(run, decision, headline)
  return { mark = decision.mark, valid = decision.valid, policy = run.policy,
    checker_valid = decision.checker_valid, overlooked = headlines.overlooked(run, decision),
    kind = cause and cause.code or "valid",
    headline = headline.text, short_headline = headline.short,
    defect_headline = headline.defect,
    is_qualified = decision.valid == true and decision.mark ~= "VALID",
    reservation = headlines.reservation(run, decision),
    standing = headlines.standing(run, decision), challenge = task and task.name,
    figures = figures.of(run), items = items, next_kind = next_step.kind(run, decision, items),
    findings = lists.map(run.findings, function(found)
      return { code = found.code, class = found.class, node = found.node, time = found.time,
        location = found.location }
    end),
    limit = cause and cause.code == "cannot judge" and headlines.phrase(cause, run) or nil,
    faults = effects.of(sources.names(run.opts), run.faults),
    ["checks-off"] = lists.map(run.warnings, function(warning)
      return warning.kind == "checks off" and { name = warning.node, why = warning.text } or nil
    end) }
end

--- Returns the account of a judged run. It is built on the first call, and then shared, so callers
--- must not change it.
---@param run sim.Run
---@param decision sim.Decision? the decision under a command's own policy; default: the run's
---   decision
---@return sim.Account
function accounts.of(run, decision)
  decision = decision or run.decision
  built[decision] = built[decision] or build(run, decision)
  return built[decision]
end

--- Returns an account without evidence, such as that of a whole search.
---@param mark sim.Mark
---@param kind string
---@param headline string
---@return sim.Account
function accounts.new(mark, kind, headline)
  return { mark = mark, valid = marks.validity(mark), kind = kind, headline = headline,
    checker_valid = marks.validity(mark),
    figures = json.array(), items = json.array(), faults = json.array(),
    ["checks-off"] = json.array() }
end

--- Returns the account of a run that was abandoned. Its mark is UNKNOWN.
---@param kind string
---@param limit string a sentence that says why the run was abandoned
---@return sim.Account
function accounts.given_up(kind, limit)
  local account = accounts.new("UNKNOWN", kind, headlines.CANNOT_JUDGE .. limit)
  account.limit = limit
  return account
end

--- Returns a copy of an account with further items, each in its place in the order.
---@param account sim.Account
---@param items sim.AccountItem[]
---@return sim.Account
function accounts.with(account, items)
  return copy_of(account,
    { items = order.arrange(lists.append(lists.append({}, account.items), items)) })
end

--- Returns the account of a failure that a file has as a verdict record.
---@param record sim.Verdict
---@return sim.Account
function accounts.of_record(record)
  local account = accounts.new(record.mark, record.kind, record.headline)
  account.is_qualified, account.policy = account.valid == true, record.policy
  return accounts.with(account, items_of.of_rows(record.rows or {}))
end

-- Returns a copy of an account with only some of its items.
---@param account sim.Account
---@param is_kept fun(item: sim.AccountItem): any
---@return sim.Account
local function only(account, is_kept)
  return copy_of(account, { items = lists.filter(account.items, is_kept) })
end

--- Returns a copy of an account without the items that never help to explain a failure.
---@param account sim.Account
---@return sim.Account
function accounts.focused(account)
  return only(account, function(item)
    return not (order.entry(item.topic).is_incidental
      or item.qualifies_pass and account.valid == false)
  end)
end

--- Returns a copy of an account for a command that does not take the options of a run. The options
--- that its remedies name are then followed by a command that takes them.
---@param account sim.Account
---@param words string[]? the words of the `test` command that repeats the run, if there is one
---@return sim.Account
function accounts.with_rerun(account, words)
  local remedies = lists.filter(account.items, function(item) return item.role == "remedy" end)
  local last = remedies[#remedies]
  local step = words and last and next_step.with_remedy(words, last.options)
  return copy_of(account, { items = lists.map(account.items, function(item)
    return item == last and copy_of(item, { step = step }) or item
  end) })
end

--- Returns a copy of an account with only the items that its story may quote.
---@param account sim.Account
---@return sim.Account
function accounts.in_story(account)
  return only(account, function(item) return not order.entry(item.topic).follows_story end)
end

--- Returns a copy of an account without the items that its story tells.
---@param account sim.Account
---@return sim.Account
function accounts.after_story(account)
  return only(account, function(item) return order.entry(item.topic).follows_story end)
end

--- Returns a copy of an account that can be sent to another thread. Its rows do not refer to the
--- checker's results.
---@param account sim.Account
---@return sim.Account
function accounts.plain(account)
  local function without_case(row)
    return copy_of(row, { case = false })
  end
  return copy_of(account, { items = lists.map(account.items, function(item)
    return copy_of(item, { rows = lists.map(item.rows, without_case) })
  end) })
end

--- Returns whether a run is correct as far as it was judged, but misses a limit of its challenge.
---@param account sim.Account
---@return boolean
function accounts.misses_limits(account)
  return account.kind == "over the limits" and account.checker_valid ~= false
end

--- Returns the first item with a topic, or nil.
---@param account sim.Account
---@param topic sim.Topic
---@return sim.AccountItem?
function accounts.find(account, topic)
  return lists.find(account.items, function(item) return item.topic == topic end)
end

--- Returns the item that leads the evidence: the first cause, symptom or missed limit, or else the
--- first item of any role.
---@param account sim.Account
---@return sim.AccountItem?
function accounts.lead(account)
  return lists.find(account.items, function(item)
    return item.role == "cause" or item.role == "symptom" or item.role == "limit"
  end) or account.items[1]
end

--- Returns the rows of all items, in order.
---@param account sim.Account
---@return sim.Row[]
function accounts.rows(account)
  local rows = json.array()
  for _, item in ipairs(account.items) do
    lists.append(rows, item.rows)
  end
  return rows
end

--- Returns the word that follows the sign of a verdict, and the text after that word. A valid run
--- with the sign "!" gets the word WARNING, since "! VALID" reads as "not valid".
---@param account sim.Account
---@param is_short boolean? true to prefer the short headline
---@return sim.Word word
---@return string text
function accounts.words(account, is_short)
  local text = is_short and account.short_headline or account.headline
  if account.valid == true and account.mark ~= "VALID" then
    return "WARNING", (account.is_qualified and "VALID " or "") .. text
  end
  return assert(marks.word(account.valid)), text
end

--- Returns the result as one line, such as "INVALID: 3 values lost".
---@param result sim.Account|sim.Verdict|{valid: any, headline: string}
---@return string
function accounts.line(result)
  return marks.word(result.valid) .. ": " .. result.headline
end

return accounts
