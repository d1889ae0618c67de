-- Writes valid histories in Jepsen's EDN, for the benchmarks of `check`. Several clients use one
-- correct store. Each operation takes effect at a random moment between its invocation and its
-- completion.

local histories = {}

local CLIENTS = 5
local VALUES = 5 -- a register's values, as in Maelstrom's lin-kv
local ACTIVE_KEYS, APPENDS_PER_KEY, LONGEST_TXN = 10, 16, 4 -- Maelstrom's defaults

local EVENT = "{:type :%s, :f :%s, :value %s, :time %d, :process %d%s, :index %d}\n"

-- `generate` returns the `f` and the value of an invocation, and a function that applies the
-- operation. That function returns the value of the completion, and an error if it failed.
local function write(path, count, generate)
  local file <close> = assert(io.open(path, "w"))
  local open, invoked, index = {}, 0, 0
  local function event(kind, f, value, process, err)
    assert(file:write(EVENT:format(kind, f, value, (index + 1) * 1000000, process,
      err and ", :error " .. err or "", index)))
    index = index + 1
  end
  while index < 2 * count do
    local process = math.random(0, CLIENTS - 1)
    local op = open[process]
    if op and op.result then
      event(op.error and "fail" or "ok", op.f, op.result, process, op.error)
      open[process] = nil
    elseif op then
      op.result, op.error = op.apply()
    elseif invoked < count then
      local f, value, apply = generate()
      event("invoke", f, value, process)
      open[process], invoked = { f = f, apply = apply }, invoked + 1
    end
  end
end

--- Writes `count` reads, writes and compare-and-sets of one register.
function histories.register(path, count)
  local state
  math.randomseed(1)
  write(path, count, function()
    local kind, from, to = math.random(3), math.random(VALUES), math.random(VALUES)
    if kind == 1 then
      return "read", "nil", function() return tostring(state) end
    elseif kind == 2 then
      return "write", to, function()
        state = to
        return to
      end
    end
    local pair = ("[%d %d]"):format(from, to)
    return "cas", pair, function()
      if state ~= from then
        return pair, state and ":precondition-failed" or ":key-does-not-exist"
      end
      state = to
      return pair
    end
  end)
end

local function txn_text(steps)
  local texts = {}
  for i, step in ipairs(steps) do
    texts[i] = ("[:%s %d %s]"):format(step.f, step.key, step.value)
  end
  return "[" .. table.concat(texts, " ") .. "]"
end

--- Writes `count` transactions that read lists and append to them.
function histories.list_append(path, count)
  local active, appended, lists, last_key = {}, {}, {}, 0
  local function new_step()
    local slot = math.random(ACTIVE_KEYS)
    if not active[slot] or appended[active[slot]] == APPENDS_PER_KEY then
      last_key = last_key + 1
      active[slot], appended[last_key], lists[last_key] = last_key, 0, {}
    end
    local key = active[slot]
    if math.random(2) == 1 then
      return { f = "r", key = key }
    end
    appended[key] = appended[key] + 1
    return { f = "append", key = key, value = appended[key] }
  end
  math.randomseed(1)
  write(path, count, function()
    local steps = {}
    for i = 1, math.random(LONGEST_TXN) do
      steps[i] = new_step()
    end
    return "txn", txn_text(steps), function()
      for _, step in ipairs(steps) do
        local list = lists[step.key]
        if step.f == "append" then
          table.insert(list, step.value)
        elseif list[1] then
          step.value = "[" .. table.concat(list, " ") .. "]"
        end
      end
      return txn_text(steps)
    end
  end)
end

return histories
