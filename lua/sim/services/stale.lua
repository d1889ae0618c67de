-- Records the stale answers of seq-kv, and finds those that made a counter's final read wrong.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local MOST = 100000 -- the maximum number of stale answers that are recorded
local BLAMED = 4

--- One answer of seq-kv from an old state. Keys and values are JSON text.
---@class sim.StaleAnswer
---@field node string
---@field time_us integer
---@field type string the type of the request
---@field key string
---@field seen string the value in the old state; "nothing" if the key did not exist
---@field newest string
---@field fresh_us integer? when the node stopped relying on this answer, usually by seeing a newer
---   one
---@field is_overwritten boolean? true if the node then wrote the key without a cas

---@class sim.StaleRead
---@field node string
---@field time_us integer the time of the stale answer, since the load began
---@field key string
---@field seen string
---@field newest string
---@field effect string "explains" or "may explain" if the node still relied on the stale value at a
---   wrong final read; "overwrites" if it wrote the key after reading the stale value
---@field read {process: integer, time: integer}? the wrong final read

local stale = {}

--- Returns a callback that records the stale answers of seq-kv, and the list that it fills.
---@param now_us fun(): integer
---@return fun(node: string, request: table, seen: table?, newest: table?) watch # the callback for
---   each request. `seen` is the key's version that the answer used, `newest` its latest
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

-- Whether the counter read `wrong` would have been in an acceptable range, had the node received
-- the newest values instead of the stale `answers`.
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

-- Whether a stale answer could have caused a wrong counter read, because both are too low or both
-- too high. If the stored values are not integers, it assumes that the older one has fewer adds.
local function errs_alike(answer, wrong, run)
  local seen, newest = integer_of(answer.seen), integer_of(answer.newest)
  local acceptable = run.results.workload.acceptable
  if seen and newest and seen > newest and run.workload == "pn-counter" then
    return wrong.value > acceptable[1][1]
  end
  return wrong.value < acceptable[#acceptable][2]
    or not (seen and newest) and run.workload == "pn-counter"
end

--- Finds the stale answers of seq-kv that made a counter's final read wrong. It blames the answers
--- that a node still relied on at that read, or else the first answer after which a node overwrote
--- the key. An answer is blamed only if it could explain the error, as when both are too low.
---@param answers sim.StaleAnswer[] the recorded answers, with times on the world's clock
---@param run table a judged run, see sim.run.runner
---@return sim.StaleRead[]? # nil if no stale answer is to blame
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

--- Returns the stale reads that a run's result blames, or nil. A stale read before a write is not
--- blamed if the nodes also lose updates after fresh reads, since they would fail on any store.
---@param run sim.Run
---@return sim.StaleRead[]?
function stale.blamed(run)
  local reads = run.stale_reads
  return reads and not (run.overwrites and reads[1].effect == "overwrites") and reads or nil
end

local function cut(text)
  return format.cut(format.clean(text), 40)
end

--- Describes a stale answer in one short line, which is shown below the message.
---@param answer sim.StaleAnswer
---@return string
function stale.brief(answer)
  return ("seq-kv told %s that key %s has %s; the newest is %s"):format(answer.node,
    cut(answer.key), cut(answer.seen), cut(answer.newest))
end

local function describe(read)
  return ("seq-kv answered %s from an old state, in which key %s %s; the newest value was %s")
    :format(read.node, cut(read.key),
      read.seen == "nothing" and "did not exist" or "had " .. cut(read.seen), cut(read.newest))
end

--- Whether the first of the blamed stale answers is known to have caused a wrong read, and is not
--- just suspected.
---@param reads sim.StaleRead[]
---@return boolean
function stale.is_certain(reads)
  return reads[1] ~= nil and reads[1].effect ~= "may explain"
end

local EFFECTS = {
  explains = "",
  ["may explain"] = " The node saw no newer value before its final read.",
  overwrites = " The node then wrote the key without a cas, which loses the adds in between.",
}

--- Adds a row for each stale answer that is to blame, and advice on the fix if the blame is
--- certain.
---@param reads sim.StaleRead[]
---@param page table the page that receives the rows
function stale.explain(reads, page)
  for i, read in ipairs(reads) do
    page:row(i == 1 and "Stale read" or "", ("At %s %s.%s"):format(
      format.seconds(read.time_us * 1000), describe(read), EFFECTS[read.effect] or ""), nil,
      { op = read.read, stale = { node = read.node, time_us = read.time_us } })
  end
  if not stale.is_certain(reads) then
    return
  end
  page:row("To fix it", "seq-kv may use stale data to answer any read, or a cas that changes "
    .. "nothing. " .. (reads[1] and reads[1].effect == "overwrites"
      and "Change the key with cas, and try again when that fails."
      or "To get the newest data, write a unique value to any key before you read."))
end

return stale
