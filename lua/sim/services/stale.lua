-- Records the stale answers of seq-kv, and finds those that made a counter's final read wrong.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local MOST = 100000 -- the maximum number of stale answers that are recorded
local BLAMED = 4

--- One answer of seq-kv from an old state. Keys and values are JSON text.
---@class sim.StaleAnswer
---@field node string
---@field time_us integer
---@field type string of the request
---@field key string
---@field seen string the value in the old state; "nothing" if the key did not exist
---@field newest string
---@field fresh_us integer? when the node next saw the newest value of the key
---@field is_overwritten boolean? the node then wrote the key without a cas

---@class sim.StaleRead
---@field node string
---@field time_us integer since the load began
---@field key string
---@field seen string
---@field newest string
---@field effect string "explains" the wrong final read, "may explain" it, or "overwrites"
---@field read {process: integer, time: integer}? that final read

local stale = {}

--- Returns a function that seq-kv calls for each request, and the list that it fills.
---@param now_us fun(): integer
---@return fun(node: string, request: table, seen: table?, newest: table?) watch takes the cell of
--- the key that the answer came from, and the newest one; see sim.services.kv
---@return sim.StaleAnswer[]
function stale.recorder(now_us)
  local answers, open = {}, {} -- open: by node and key, the answer that the node still relies on
  return function(node, request, seen, newest)
    local last = open[node] and open[node][request.key]
    local is_stale = (seen and seen.text) ~= (newest and newest.text)
    if last and not (is_stale and request.type ~= "read") then
      last.fresh_us, last.is_overwritten = now_us(), request.type == "write"
      open[node][request.key], last = nil, nil
    end
    if is_stale and not last and #answers < MOST then
      answers[#answers + 1] = { node = node, time_us = now_us(), type = request.type,
        key = request.key, seen = seen and seen.text or "nothing",
        newest = newest and newest.text or "nothing" }
      open[node] = open[node] or {}
      open[node][request.key] = answers[#answers]
    end
  end, answers
end

local function integer_of(text)
  return text == "nothing" and 0 or math.tointeger(tonumber(text))
end

-- Whether a read would have been right with the newest values in place of the old ones.
local function explains(answers, wrong, acceptable)
  local sum = wrong.value
  for _, answer in ipairs(answers) do
    local seen, newest = integer_of(answer.seen), integer_of(answer.newest)
    if not seen or not newest then
      return false
    end
    sum = sum + newest - seen
  end
  return lists.filter(acceptable, function(range) return range[1] <= sum and sum <= range[2] end)[1]
    ~= nil
end

-- Whether a stale answer is wrong in the same direction as a wrong read. For values that are not
-- integers, this only assumes that the older value includes fewer adds.
local function errs_alike(answer, wrong, run)
  local seen, newest = integer_of(answer.seen), integer_of(answer.newest)
  local acceptable = run.results.workload.acceptable
  if seen and newest and seen > newest and run.workload == "pn-counter" then
    return wrong.value > acceptable[1][1]
  end
  return wrong.value < acceptable[#acceptable][2]
    or not (seen and newest) and run.workload == "pn-counter"
end

--- Finds the stale answers that made a counter wrong: the answers that a node still relied on when
--- it answered a final read, or else the first answer after which a node overwrote the key. An
--- answer counts only if the newest values would make the sum right, or if it is wrong in the same
--- direction as the sum.
---@param answers sim.StaleAnswer[] with the world's times
---@param run table a judged run, see sim.run.runner
---@return sim.StaleRead[]? nil unless it finds one
function stale.blame(answers, run)
  local result, blamed = run.results.workload, {}
  if not result["final-reads"] or not (result.errors and result.errors[1]) then
    return nil
  end
  local function add(answer, effect, read)
    blamed[#blamed + 1] = #blamed < BLAMED and { node = answer.node, key = answer.key,
      time_us = answer.time_us - run.start_us, seen = answer.seen, newest = answer.newest,
      effect = effect, read = read } or nil
  end
  for _, wrong in ipairs(result.errors) do
    local end_us = run.start_us + wrong.time // 1000
    local relied = lists.filter(answers, function(answer)
      return answer.node == wrong.node and answer.time_us <= end_us
        and (answer.fresh_us or math.huge) > end_us
    end)
    for _, answer in ipairs(relied) do
      local is_proven = explains(relied, wrong, result.acceptable)
      if is_proven or errs_alike(answer, wrong, run) then
        add(answer, is_proven and "explains" or "may explain",
          { process = wrong.process, time = wrong.time })
      end
    end
  end
  local lost = lists.find(answers, function(answer)
    return answer.is_overwritten and not lists.find(result.errors, function(wrong)
      return not errs_alike(answer, wrong, run)
    end)
  end)
  if lost and not (blamed[1] and blamed[1].effect == "explains") then
    blamed = {}
    add(lost, "overwrites")
  end
  return blamed[1] and blamed or nil
end

local function cut(text)
  return format.cut(format.clean(text), 40)
end

--- Describes an old answer in a few words, for a line below its message.
---@param answer sim.StaleAnswer
---@return string
function stale.brief(answer)
  return ("seq-kv told %s that key %s has %s; the newest is %s"):format(answer.node,
    cut(answer.key), cut(answer.seen), cut(answer.newest))
end

local function describe(read)
  return ("seq-kv answered %s from an old state, in which key %s had %s; the newest value was %s")
    :format(read.node, cut(read.key), cut(read.seen), cut(read.newest))
end

--- Whether the old answers account for the wrong reads, and do not merely precede them.
---@param reads sim.StaleRead[]
---@return boolean
function stale.is_certain(reads)
  return reads[1] ~= nil and reads[1].effect ~= "may explain"
end

local EFFECTS = {
  explains = "",
  ["may explain"] = " It saw no newer value before its final read.",
  overwrites = " It then wrote the key without a cas, which loses the adds in between.",
}

--- Shows the old answers that are to blame, and what helps.
---@param reads sim.StaleRead[]
---@param page table see sim.diagnosis.words
function stale.explain(reads, page)
  for i, read in ipairs(reads) do
    page:row(i == 1 and "Stale read" or "", ("At %s %s.%s"):format(
      format.seconds(read.time_us * 1000), describe(read), EFFECTS[read.effect] or ""), nil,
      { op = read.read, stale = { node = read.node, time_us = read.time_us } })
  end
  if not stale.is_certain(reads) then
    return
  end
  page:row("To fix it", "seq-kv may answer from an old state: a read, a repeated read, and a cas "
    .. "that changes nothing. " .. (reads[1] and reads[1].effect == "overwrites"
      and "Change the key with cas, and try again when that fails."
      or "Write a value that nobody wrote before, to any key, and then read."))
end

return stale
