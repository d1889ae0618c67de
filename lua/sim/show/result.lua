--- Lays out an account (sim.show.account). Every command ends in the same order: its own header and
--- figures, the verdict, the evidence, and one next command.
---
--- The lines from the verdict on, and the prompt, fit a terminal of 24 rows. The parts get their
--- rows in the order of their ranks. A part that does not fit moves above the verdict, or is left
--- out. In a terminal, one line then names that part and says how to see it.

local accounts = require "sim.show.account"
local breakdown = require "sim.show.breakdown"
local clone = require "sim.program.clone"
local format = require "sim.base.format"
local item_lines = require "sim.show.item_lines"
local lists = require "sim.base.lists"
local order = require "sim.show.account.order"
local pages = require "sim.show.page"

--- The ways to write the line of a verdict. A terminal gets "aligned". The others are the forms
--- that the commands have in a pipe, where scripts search for them.
---@alias sim.VerdictForm "aligned"|"table"|"spaced"|"signed"|"unsigned"|"sentence"|"bare"
---| "marked" # for a terminal: the reason below the line of a challenge
---| "ranking" # for a terminal: the result of a comparison, which is no verdict on a run

--- What a command adds to an account, and how it wants the account shown.
---@class (exact) sim.View
---@field form sim.VerdictForm
---@field depth sim.Depth? default: "essential" in a terminal, and "full" elsewhere
---@field head string[]? the lines of the command's header, and of all that may scroll away
---@field figures string[]? the lines of the command's table of figures
---@field shows_limits boolean? true if that table shows the limits, so the headline need not
---@field needs_figures boolean? true if the table matters even when the run has failed
---@field extras sim.ScreenPart[]? further parts that stand above the verdict
---@field breakdown sim.Breakdown? the tables to show in place of those of a missed limit
---@field omits_verdict boolean? true if the header has already said that all is well
---@field was sim.Word? the word of the previous verdict, if the command compares runs
---@field step sim.NextStep?
---@field store string? the folder of the stored run
---@field verbose_option string? the option that shows everything. With it, a terminal gets only one
---   screen, including the header
---@field is_one_of_several boolean? true if a summary follows, which has the command's own notes
---@field omitted string? the name of something that the command itself leaves out
---@field reserved integer? the number of rows that the command prints after the result

local result = {
  --- The ranks of the parts, from the most important to the least important.
  RANKS = { cause = 1, figures = 2, breakdown = 3, evidence = 4, note = 5, detail = 6 },
}

local RANKS = result.RANKS
local HEADLINE_ROWS = 8
local WORD = 12 -- the column at which the headline begins in a terminal

---@class (exact) sim.VerdictLayout
---@field lead string the text before the headline, with places for $sign, $doubt and $word
---@field column integer? the column at which the headline begins, if that is fixed
---@field is_framed boolean? true for a rule above the verdict, and empty lines around the evidence

---@type table<sim.VerdictForm, sim.VerdictLayout>
local FORMS = {
  aligned = { lead = "$sign $word  ", column = WORD, is_framed = true },
  table = { lead = "$sign $word  ", column = pages.INDENT, is_framed = true },
  spaced = { lead = "$sign $word  " },
  signed = { lead = "$sign $word: " },
  unsigned = { lead = "$doubt$word: " },
  sentence = { lead = "$sign " },
  bare = { lead = "" },
  marked = { lead = "$sign " },
  ranking = { lead = "$sign ", is_framed = true },
}

---@type table<sim.ItemRole, {rank: integer, name: string}>
local ROLES = {
  cause = { rank = RANKS.evidence, name = "more evidence" },
  symptom = { rank = RANKS.evidence, name = "more evidence" },
  limit = { rank = RANKS.breakdown, name = "why a limit was missed" },
  warning = { rank = RANKS.evidence, name = "warnings" },
  remedy = { rank = RANKS.evidence, name = "advice" },
  note = { rank = RANKS.note, name = "notes" },
  figure = { rank = RANKS.detail, name = "figures" },
}

--- Returns the form of a verdict for a page: "aligned" in a terminal, and otherwise `in_pipe`.
---@param page sim.ScreenPage
---@param in_pipe sim.VerdictForm
---@return sim.VerdictForm
function result.form(page, in_pipe)
  return page.is_terminal and "aligned" or in_pipe
end

--- Adds the line of a verdict: its sign, its word and its headline. Returns whether the headline
--- was cut, which happens only in a terminal.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@return boolean is_cut
function result.add_verdict(page, account, view)
  local form = FORMS[view.form]
  local word, text = accounts.words(account, view.shows_limits)
  text = page.is_terminal and account.defect_headline or text
  if view.form == "sentence" then
    text = text:gsub("[^.?]$", "%0.")
  end
  local lead = form.lead:gsub("%$(%l+)", { sign = page.signs[account.mark],
    doubt = page.signs[account.mark] == "!" and "! " or "",
    word = word .. (view.was and view.was ~= word and " (was " .. view.was .. ")" or "") })
  local is_bounded = page.is_terminal and view.depth ~= "full"
  return page:paragraph(text, { lead = format.pad(lead, form.column or 0), color = "bold",
    lead_color = account.mark, indent = form.column or math.min(2, #lead),
    max_rows = is_bounded and HEADLINE_ROWS or nil })
end

-- Returns the lines that always appear: the verdict, and what belongs to it.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@return string[] lines
---@return boolean is_cut
local function verdict_lines(page, account, view)
  local is_cut, indent = false, view.form == "aligned" and WORD or 0
  local lines = page:lines_of(function(part)
    is_cut = not view.omits_verdict and result.add_verdict(part, account, view)
    part:paragraph(account.overlooked or "", { lead = (" "):rep(indent), indent = indent })
    if not (view.shows_limits and accounts.find(account, "missed limit")) then
      part:paragraph(account.standing or "", { lead = (" "):rep(indent), indent = indent })
    end
    local note = not view.is_one_of_several and clone.note()
    part:paragraph(note and "Note: " .. note or "")
  end)
  return lines, is_cut
end

-- Returns the parts that stand above the verdict. Without an option that would show them, they are
-- never left out, but may scroll away.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@return sim.ScreenPart[]
local function parts_above(page, account, view)
  local missed = accounts.find(account, "missed limit")
  local do_figures_matter = view.needs_figures or account.valid == true
    or accounts.misses_limits(account)
  local low_rank = view.verbose_option and RANKS.detail or RANKS.evidence
  local parts = { { lines = view.figures or {}, name = missed and "the missed limits" or "figures",
    rank = do_figures_matter and RANKS.figures or low_rank } }
  local wanted = view.breakdown or missed and not missed.explained_by and missed.breakdown
  for _, lines in ipairs(wanted and breakdown.tables(wanted, page) or {}) do
    table.insert(parts, { lines = page:lines_of(function(part) part:add(lines) end),
      rank = ROLES.limit.rank, name = ROLES.limit.name })
  end
  return lists.filter(lists.append(parts, view.extras or {}), function(part)
    return part.lines[1]
  end)
end

-- Returns a part for each item. Unless the run is a clean pass, the leading item is the cause.
-- A terminal shows one symptom, and leaves to the report what cannot explain a result.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
---@return sim.ScreenPart[] parts
---@return sim.ScreenPart? attached # the part that continues the headline, without an empty line
---@return string? others # counts the symptoms that are left out
local function parts_below(page, account, view)
  local form = { depth = view.depth or page.is_terminal and "essential" or "full",
    has_label_column = view.form == "table", store = view.store,
    indent = view.form == "aligned" and WORD or 0 }
  local parts, attached, lead = {}, nil, account.mark ~= "VALID" and accounts.lead(account)
  local is_brief = page.is_terminal and form.depth == "essential"
  local others = is_brief and order.other_symptoms(account.items) or {}
  local shown = is_brief and account.mark ~= "VALID" and accounts.focused(account) or account
  for _, item in ipairs(shown.items) do
    local role = ROLES[item.role]
    local name = item.timeline and "how a value was lost"
      or item.name or order.entry(item.topic).name or role.name
    local part = { rank = role.rank, name = name,
      needs_its_end = item.role == "symptom" and lead and lead.role == "cause" or nil,
      lines = page:lines_of(function(lines) item_lines.add(lines, item, form) end) }
    if part.lines[1] and not lists.contains(others, item.symptom) then
      part.rank = item == lead and role.rank == RANKS.evidence and RANKS.cause or role.rank
      attached = attached or not parts[1] and item_lines.continues_headline(item, form) and part
      table.insert(parts, part)
    end
  end
  return parts, attached or nil, others[1] and format.count(#others, "more symptom")
end

-- Returns the first rank whose parts are left out if they do not fit. The parts before it move
-- above the verdict. A command leaves out evidence only if it has an option that shows it.
---@param page sim.ScreenPage
---@param view sim.View
---@return number
local function first_optional_rank(page, view)
  if not page.is_terminal or view.depth == "full" then
    return math.huge
  end
  return view.verbose_option and RANKS.cause or RANKS.note
end

-- Returns a sentence that names some parts, as many as fit into `width` columns.
---@param template string
---@param names string[]
---@param width integer
---@return string
local function sentence_about(template, names, width)
  for named = #names, 1, -1 do
    local listed = lists.append(table.move(names, 1, named, 1, {}), { names[named + 1] and "more" })
    local sentence = template:format(format.join(listed, " and "))
    if format.columns(sentence) <= width then
      return sentence
    end
  end
  return template:format("more")
end

-- Returns the lines that name what is left out, and what has moved above the verdict.
---@param page sim.ScreenPage
---@param view sim.View
---@param names {omitted: string[], moved: string[]}
---@return string[]
local function hint_lines(page, view, names)
  return page:lines_of(function(part)
    if names.moved[1] and page.is_terminal and view.depth ~= "full" then
      part:paragraph(sentence_about("Scroll up to see %s.", names.moved, page.room),
        { color = "dim" })
    end
    if names.omitted[1] then
      local template = "Add " .. (view.verbose_option or '"| cat" to the command')
        .. " to see %s."
      part:paragraph(sentence_about(template, names.omitted, page.room), { color = "dim" })
    end
  end)
end

---@class (exact) sim.Fitted
---@field shown table<sim.ScreenPart, string[]> the lines of each part that stay in their place
---@field moved sim.ScreenPart[] the parts that move above the figures
---@field hints string[]
---@field spare integer the number of rows that are left

-- Fits the parts and the lines of their hints into `room` rows.
---@param page sim.ScreenPage
---@param view sim.View
---@param parts sim.ScreenPart[]
---@param room integer
---@param omitted string[] the names of what is already left out
---@return sim.Fitted
local function fit(page, view, parts, room, omitted)
  local optional = first_optional_rank(page, view)
  for _, part in ipairs(parts) do
    part.may_be_cut = part.rank >= optional and not part.needs_its_end
      and (part.rank == RANKS.cause or part.rank == RANKS.evidence)
  end
  local fitted ---@type sim.Fitted
  for hint_rows = 0, 2 do
    local shown, spare = page:fit(parts, room - hint_rows)
    local names, moved = { omitted = lists.append({}, omitted), moved = {} }, {}
    for _, part in ipairs(parts) do
      local list = part.rank >= optional and names.omitted or names.moved
      local name = shown[part] and "more evidence" or part.name
      if #(shown[part] or {}) < #part.lines then
        lists.append(list, { not lists.contains(list, name) and name or nil })
        lists.append(moved, { part.rank < optional and part or nil })
      end
    end
    local hints = hint_lines(page, view, names)
    fitted = { shown = shown, moved = moved, hints = hints, spare = spare + hint_rows - #hints }
    if #hints <= hint_rows then
      break
    end
  end
  return fitted
end

--- Adds the result of a command to a page.
---@param page sim.ScreenPage
---@param account sim.Account
---@param view sim.View
function result.add(page, account, view)
  local is_framed, head = FORMS[view.form].is_framed, lists.append({}, view.head or {})
  local verdict, is_cut = verdict_lines(page, account, view)
  local above = parts_above(page, account, view)
  local below, attached, others = parts_below(page, account, view)
  local is_long_form = first_optional_rank(page, view) == math.huge
  if is_long_form then -- the figures may scroll away
    for _, part in ipairs(above) do
      lists.append(lists.append(head, { is_framed and "" or nil }), part.lines)
    end
    above = {}
  end
  local step = page:lines_of(function(part)
    if view.step then
      item_lines.step(part, view.step, view.form == "table")
    end
  end)
  local room = pages.ROWS - (view.reserved or 0) - page:rows(verdict) - (is_framed and 1 or 0)
    - (view.verbose_option and page:rows(head) or 0)
  if not (page.is_terminal or is_framed) then -- scripts expect the verdict of these forms first
    room = pages.UNBOUNDED
  elseif page:rows(step) >= room - 2 then -- the command is too long, as when it lists a large load
    lists.append(head, step)
    step = {}
  end
  local fitted = fit(page, view, lists.append(lists.append({}, below), above),
    room - page:rows(step), lists.append(lists.append({ is_cut and "the whole verdict" or nil },
      { others }), { view.omitted }))

  -- Spare rows become empty lines, first before the next command and then before the evidence.
  local function gap(is_wanted)
    if is_framed and is_wanted and fitted.spare > 0 then
      fitted.spare = fitted.spare - 1
      return { "" }
    end
    return {}
  end
  local ending = lists.append(lists.append({}, fitted.hints), step)
  ending = lists.append(gap(ending[1]), ending)
  local evidence, has_gap = {}, false
  for _, part in ipairs(below) do
    if fitted.shown[part] and part ~= attached and not has_gap then
      lists.append(evidence, gap(true))
      has_gap = true
    end
    lists.append(evidence, fitted.shown[part] or {})
  end
  local figures = {}
  for _, part in ipairs(fitted.moved) do
    lists.append(figures, lists.contains(below, part) and part.lines or {})
  end
  for _, part in ipairs(above) do
    local lines = lists.contains(fitted.moved, part) and part.lines or fitted.shown[part]
    lists.append(lists.append(figures, gap(lines and figures[1])), lines or {})
  end

  lists.append(lists.append(page.lines, head), figures)
  if is_framed and page.lines[1] and page.lines[#page.lines] ~= page:lines_of(page.rule)[1] then
    page:rule()
  end
  lists.append(lists.append(lists.append(page.lines, verdict), evidence), ending)
end

return result
