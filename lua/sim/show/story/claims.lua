--- Adds the nodes' claims to a story, and the simulator's checks of their `save` and `load`.

local facts = require "sim.diagnosis.facts"
local format = require "sim.base.format"
local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local reloads = require "sim.diagnosis.reloads"
local roles = require "sim.server.roles"

local claim_events = {}

local MAX_CLAIMS, MAX_RELOADS = 5, 3
local QUOTED = 200 -- columns of a value

-- Returns the few claims whose subjects share the most words with the violated statement. Later
-- claims win ties.
---@param claims sim.Statement[]
---@param broken sim.Statement
---@return sim.Statement[]
local function most_alike(claims, broken)
  local words, shared, places = lists.matches(broken.subject, "%S+"), {}, {}
  for place, claim in ipairs(claims) do
    shared[claim], places[claim] = #lists.filter(lists.matches(claim.subject, "%S+"), function(word)
      return lists.contains(words, word)
    end), place
  end
  local ranked = lists.append({}, claims)
  table.sort(ranked, function(a, b)
    return shared[a] < shared[b] or shared[a] == shared[b] and places[a] < places[b]
  end)
  local best = lists.last(ranked, MAX_CLAIMS)
  return lists.filter(claims, function(claim) return lists.contains(best, claim) end)
end

--- Adds the claims that are likely to be turning points: those from source lines that make only a
--- few claims in the whole run.
---@param run sim.Run
---@param claims sim.Statement[]
---@param add sim.Add
function claim_events.add_events(run, claims, add)
  local by_place, earlier = {}, run.broken.earlier
  -- the replicas' logs agree, so Raft's own claims cannot explain the failure
  if earlier and earlier.kind == "replica" then
    claims = lists.filter(claims, function(claim) return not facts.is_librarys(claim) end)
  end
  for _, claim in ipairs(claims) do
    lists.add(by_place, facts.place(claim) or claim.subject:gsub("%d+", ""), claim)
  end
  local rare = lists.filter(claims, function(claim)
    return claim.time_us >= run.start_us and not (earlier and claim.subject == earlier.subject)
      and #by_place[facts.place(claim) or claim.subject:gsub("%d+", "")] <= MAX_CLAIMS
  end)
  local broken = run.broken.first
  for _, claim in ipairs(broken and most_alike(rare, broken) or lists.last(rare, 2 * MAX_CLAIMS)) do
    local event = add(claim.time_us - run.start_us, "claim", ("%s: %s is %s"):format(
      roles.name(run.opts.roles, claim.node), claim.subject, format.cut(claim.value, QUOTED)),
      claim.node)
    if event and facts.is_librarys(claim) and library.is_folded(run) then
      event["is-folded"] = true
    end
  end
end

--- Adds the simulator's last few checks of a script's `save` and `load`, up to `end_us`.
---@param run sim.Run
---@param end_us number
---@param are_harmless boolean? true if the run also fails without these checks; the story then
---   hides them by default
---@param add sim.Add
function claim_events.add_reloads(run, end_us, are_harmless, add)
  local before = lists.filter(run.reloads or {}, function(reload)
    return reload.time_us - run.start_us <= end_us
  end)
  for _, reload in ipairs(lists.last(before, MAX_RELOADS)) do
    local event = add(reload.time_us - run.start_us, "claim", reloads.describe(reload), reload.node)
    event["is-folded"] = are_harmless or nil
  end
end

return claim_events
