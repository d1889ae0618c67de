--- Finds the requests and answers of real servers that contain the values of given operations, such
--- as the 17 of "write 17".
---
--- A small number also occurs by chance, for example as a counter. So a number is matched only in a
--- context, such as "value=", in which every number is the value of an operation that has already
--- begun.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local segments = require "sim.server.segments"
local sorted = require "hearsay.sorted"
local wording = require "sim.server.wording"

local value_requests = {}

local CONTEXT = 10 -- the bytes before a number that form its context
local MIN_TEXT = 4 -- a shorter string would match by chance
local WHOLE = 4000 -- the columns of a message that are searched
-- A value may lie beyond the first VISIBLE bytes of a message. The story then quotes the first HEAD
-- bytes, and AROUND bytes on each side of the value's start.
local VISIBLE, HEAD, AROUND = 90, 40, 25

-- Appends the integers and strings inside a value to a list, as text without a sign. It skips short
-- strings, which would match by chance.
---@param v any
---@param list string[]
---@return string[]
local function leaves(v, list)
  if type(v) == "table" then
    for _, key in ipairs(sorted.keys(v)) do
      leaves(v[key], list)
    end
  elseif math.type(v) == "integer" then
    table.insert(list, tostring(math.abs(v)))
  elseif type(v) == "string" and (#v >= MIN_TEXT or v:find("^%d+$")) then
    table.insert(list, v)
  end
  return list
end

-- Maps each value to the start time of the first operation that uses it. A result that is a table,
-- such as the list from a read, contributes no values.
---@param operations sim.Operation[]
---@return table<string, integer>
local function values_of(operations)
  local since = {}
  for _, op in ipairs(operations) do
    local is_made = op.value == nil and type(op.result) ~= "table"
    for _, word in ipairs(leaves(is_made and op.result or op.value, {})) do
      since[word] = since[word] or op.invoke_us
    end
  end
  return since
end

---@param message sim.Message?
---@return string
local function text_of(message)
  return message and wording.quote(segments.unescape(message.body.data), WHOLE) or ""
end

-- Calls `visit` for each number in a request and its answer. `context` is the text just before the
-- number; in an answer, it is prefixed with the request's first word.
---@param exchange sim.Exchange
---@param visit fun(number: string, context: string, message: sim.Message, at: integer)
local function each_number(exchange, visit)
  local verb = ""
  for _, message in ipairs({ exchange.sent, exchange.answer }) do
    local text = text_of(message)
    for at, number in text:gmatch("%f[%w]()(%d+)%f[%W]") do
      visit(number, verb .. text:sub(math.max(1, at - 2 * CONTEXT), at - 1):gsub("%d+", "0")
        :sub(-CONTEXT), message, at --[[@as integer]])
    end
    verb = text:match("%a+") or "" -- an answer may be a bare number
  end
end

-- Rewrites the quotation of a long message so that it includes the byte at offset `at`.
---@param message sim.Message
---@param at integer
local function reveal(message, at)
  if at > VISIBLE and not message.body.kind then
    local text = text_of(message):sub(1, -2)
    local from = text:find("[^\x80-\xBF]", at - AROUND) or at
    message.words = ('%s %s"'):format(format.cut(text, HEAD),
      format.cut(text:sub(from), 2 * AROUND))
  end
end

--- Returns the exchanges that contain a value of the operations that prove the failure.
---@param list sim.Exchange[]
---@param witness sim.Operation[]
---@param history sim.Operation[]
---@return sim.Exchange[]
function value_requests.find(list, witness, history)
  local wanted, known, is_noise = values_of(witness), values_of(history), {}
  if not next(wanted) then
    return {}
  end
  for _, exchange in ipairs(list) do
    each_number(exchange, function(number, context, message)
      is_noise[context] = is_noise[context] or message.sent_us < (known[number] or math.huge)
    end)
  end
  local texts = lists.filter(sorted.keys(wanted), function(word) return not word:find("^%d+$") end)
  return lists.filter(list, function(exchange)
    local places = {}
    each_number(exchange, function(number, context, message, at)
      if wanted[number] and not is_noise[context] then
        places[message] = places[message] or at
      end
    end)
    for _, message in ipairs({ exchange.sent, exchange.answer }) do
      for _, text in ipairs(texts) do
        places[message] = places[message] or text_of(message):find(text, 1, true)
      end
      reveal(message, places[message] or 0)
    end
    return next(places)
  end)
end

return value_requests
