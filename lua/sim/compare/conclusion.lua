--- Says in a few sentences what a comparison has found, for both the terminal and the page.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local standings = require "sim.compare.standings"

local conclusion = {}

local NAMED = 3 -- the most choices that a sentence names
local LISTED = 4 -- with more conditions, those with the same outcome share a sentence
local SENTENCES = 6 -- the most sentences about winners

---@type table<sim.Validity, sim.Mark>
local MARKS = { [true] = "VALID", [false] = "INVALID", unknown = "UNKNOWN" }

---@param lines sim.compare.Line[]
---@param compared sim.compare.Result
---@return string
local function names_of(lines, compared)
  local names = lists.distinct(lists.map(lines, function(line)
    return compared.choices.names[line.row]
  end))
  if #names > NAMED then
    local others = format.count(#names - NAMED, "other")
    names = lists.append(table.move(names, 1, NAMED, 1, {}), { others })
  end
  return format.join(names, " and ")
end

-- Says which choice wins under a condition, or why none does. Returns a clause, and for a winner
-- also a shorter clause that may follow the sentence about another winner.
---@param group sim.compare.Group
---@param compared sim.compare.Result
---@return string
---@return string?
local function outcome_of(group, compared)
  local goal = compared.goal
  local within = goal.picks_winner and goal.bounds[1] and " within the limits" or ""
  local leader = group.leaders[1]
  local names = leader and names_of(group.leaders, compared)
  if leader and leader.standing == "tied" then
    return ("%s tie for the cheapest%s"):format(names, within)
  elseif leader and leader.standing == "close" then
    return ("%s are the cheapest%s, but too close to tell apart"):format(names, within)
  elseif leader then
    return names .. " is the cheapest" .. within, "it is " .. names
  elseif lists.find(group.lines, function(line) return line.standing == "within" end) then
    return ("there is no winner, since %s was not measured"):format(format.clean(goal.cost.about))
  elseif not lists.find(group.lines, function(line) return line.side.valid ~= "INVALID" end) then
    return "no choice is valid"
  elseif not lists.find(group.lines, function(line) return line.side.valid ~= "unknown" end) then
    return "no choice could be judged"
  elseif lists.find(group.lines, function(line) return not line.missed[1] end) then
    return ("every choice%s has a failure or a warning"):format(within)
  end
  return "no choice stays within the limits"
end

---@param group sim.compare.Group
---@return sim.compare.Line? # the cheapest line that is valid and within the limits
local function best_of(group)
  return lists.find(group.lines, function(line) return not (line.failed or line.missed[1]) end)
end

---@param text string
---@return string
local function capitalized(text)
  return (text:gsub("^%l", string.upper))
end

---@param lead string
---@param clause string
---@return string
local function sentence(lead, clause)
  if lead ~= "" then
    return ("%s, %s."):format(capitalized(lead), clause)
  end
  return clause .. "."
end

-- Returns the sentences about the winners. The conditions under which no choice is good enough come
-- first, since they explain the mark. Those with a single winner follow, and ties come last.
---@param groups sim.compare.Group[]
---@param compared sim.compare.Result
---@return string[]
local function about_winners(groups, compared)
  local outcomes, by_clause, lost, won, open = {}, {}, {}, {}, {}
  for _, group in ipairs(groups) do
    table.insert(not best_of(group) and lost or #group.leaders == 1 and won or open, group)
  end
  for _, group in ipairs(lists.append(lists.append(lost, won), open)) do
    local clause, short = outcome_of(group, compared)
    lists.add(by_clause, clause, group)
    table.insert(outcomes, { clause = clause, short = short, group = group })
  end
  local are_merged = #groups > LISTED or #by_clause[outcomes[1].clause] == #groups
  local sentences, follows_winner = {}, false
  for _, outcome in ipairs(outcomes) do
    local same, lead = by_clause[outcome.clause], outcome.group.title
    if are_merged and same[2] then
      lead = #same == #compared.groups and "under every condition"
        or ("under %d of %d conditions"):format(#same, #compared.groups)
    end
    if not are_merged or same[1] == outcome.group then
      local text = sentence(lead, follows_winner and outcome.short or outcome.clause)
      -- A name such as window=2 keeps its case.
      table.insert(sentences, outcome.group.leaders[1] and text or capitalized(text))
      follows_winner = outcome.short ~= nil
    end
  end
  if sentences[SENTENCES + 1] then
    return lists.append(table.move(sentences, 1, SENTENCES - 1, 1, {}),
      { "The table marks the other winners." })
  end
  return sentences
end

-- Returns the sentence about a single choice, which has no rival.
---@param lines sim.compare.Line[]
---@param goal sim.compare.Goal
---@return string
local function about_one_choice(lines, goal)
  local good = lists.filter(lines, function(line) return line.standing == "within" end)
  local what = goal.bounds[1] and "valid and within the limits" or "valid"
  if not good[1] then
    local missed = lists.filter(lines, function(line) return line.missed[1] end)
    if not lists.find(lines, function(line) return line.side.valid ~= "unknown" end) then
      return "No row could be judged."
    elseif #missed == #lines then
      return "No row stays within the limits."
    end
    return ("Every row%s has a failure or a warning.")
      :format(missed[1] and " within the limits" or "")
  elseif #good == #lines then
    return ("%s is %s."):format(lines[2] and "Every row" or "The only row", what)
  elseif not good[2] then
    return ("It is %s only %s."):format(what, good[1].condition)
  end
  return ("It is %s under %d of %d conditions."):format(what, #good, #lines)
end

-- Returns the mark and the sentences of a comparison with limits. The mark is "!" in place of ✔ if
-- the best choice fails under the default partitions.
---@param compared sim.compare.Result
---@return sim.Mark
---@return string[]
local function with_limits(compared)
  local groups, lines = compared.groups, standings.lines(compared.groups)
  local contested = lists.filter(groups, function(group) return group.lines[2] end)
  local sentences = contested[1] and about_winners(contested, compared)
    or { about_one_choice(lines, compared.goal) }
  local best = {}
  for _, group in ipairs(groups) do
    lists.append(best, group.leaders[1] and group.leaders or { best_of(group) })
  end
  local fragile = lists.filter(best, function(line) return line.is_fragile end)
  if fragile[1] then
    local subject = (not best[2] and not groups[2] or not contested[1]) and "It"
      or names_of(fragile, compared)
    table.insert(sentences, ("%s can fail in partitions, which count only if you name them.")
      :format(subject))
  end
  if compared.valid == true and fragile[1] then
    return "DOUBT", sentences
  end
  return MARKS[compared.valid], sentences
end

-- Returns the mark and the headline of a comparison without limits, in which every run must be
-- valid.
---@param compared sim.compare.Result
---@return sim.Mark
---@return string
local function without_limits(compared)
  local lines = standings.lines(compared.groups)
  local function share(test)
    local some = lists.filter(lines, function(line)
      return lists.find({ line.side, not compared.goal.names_faults and line.row.faulty or nil },
        function(side) return test(side, line.row) end)
    end)
    return some[1] and ("%s of %s"):format(format.whole(#some), format.count(#lines, "row"))
  end
  local failed = share(function(side) return side.valid == "INVALID" end)
  local unknown = share(function(side) return side.valid == "unknown" end)
  local warned = share(function(side, row) return side.defect or row.unused_topology end)
  if failed then
    return "INVALID", failed .. " failed"
  elseif unknown then
    return "UNKNOWN", unknown .. " could not be judged"
  elseif warned then
    return "DOUBT", ("No row failed, but %s got a warning"):format(warned)
  end
  return "VALID", "Every row is valid, with and without faults"
end

--- Returns a mark that agrees with the exit status, and the sentences that explain it. With limits,
--- they name the winner of each condition. Without limits, one sentence says whether all rows are
--- valid.
---@param compared sim.compare.Result
---@return sim.Mark
---@return string[]
function conclusion.of(compared)
  if compared.has_unknown_figure then
    return "UNKNOWN", { "There is no winner, since an option names a figure that no run has." }
  elseif compared.goal.picks_winner then
    return with_limits(compared)
  end
  local mark, headline = without_limits(compared)
  return mark, { headline }
end

--- Whether a winner has beaten another good choice on a single seed.
---@param compared sim.compare.Result
---@return boolean
function conclusion.may_be_chance(compared)
  return lists.find(compared.groups, function(group) return group.may_be_chance end) ~= nil
end

--- Returns a sentence that says what more seeds could show, if the winners are not certain.
---@param compared sim.compare.Result
---@return string?
function conclusion.doubt(compared)
  if conclusion.may_be_chance(compared) then
    return "One seed cannot tell whether a lead is chance. More --seeds can."
  end
  local close = lists.find(standings.lines(compared.groups), function(line)
    return line.standing == "close"
  end)
  return close and "More --seeds may separate the choices that are too close to tell." or nil
end

--- Returns sentences that name the winners, for the conditions that have any.
---@param compared sim.compare.Result
---@return string[]
function conclusion.winners(compared)
  local led = lists.filter(compared.groups, function(group) return group.leaders[1] end)
  return led[1] and about_winners(led, compared) or {}
end

return conclusion
