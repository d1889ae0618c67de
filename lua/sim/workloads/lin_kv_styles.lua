--- Load styles for lin-kv that expose lost and stale writes. With Maelstrom's five values, a stale
--- read often has the right value by chance, and the next write hides a lost write.

---@alias sim.Generator fun(opts: table, random: hearsay.random.random): function, function

---@type table<string, sim.Generator>
local styles = {}

-- kept small, since many writes with an unknown outcome make a key slow to check
local WRITES_PER_KEY = 24

--- Uses one key at a time, and never writes a value twice. A cas expects either the last value that
--- a client saw, or one of the last two values that were sent.
styles["unique-values"] = function(_, random)
  local read_share = ({ 0.3, 0.5, 0.7 })[random:upto(3)]
  local cas_share = ({ 0, 0.3, 0.7 })[random:upto(3)]
  local last, known = 0, 0
  return function()
    if last > 0 and random:unit() < read_share then
      return "read", { key = (last - 1) // WRITES_PER_KEY }
    end
    local key, is_new = last // WRITES_PER_KEY, last % WRITES_PER_KEY == 0
    last = last + 1
    if is_new or random:unit() >= cas_share then
      return "write", { key = key, value = last }
    end
    local from = random:unit() < 0.6 and known or math.max(1, last - random:upto(2))
    return "cas", { key = key, from = from, to = last }
  end, function(op)
    local shown = op.f == "read" and op.result or op.value.value or op.value.to
    if op.outcome == "ok" and math.type(shown) == "integer" then
      known = shown
    end
  end
end

--- Each key is written once.
styles["write-once"] = function(_, random)
  local keys, known = 0, nil
  return function()
    if known and random:unit() < 0.2 then
      return "read", { key = known }
    end
    keys = keys + 1
    return "write", { key = keys, value = keys }
  end, function(op)
    if op.outcome == "ok" and op.f == "write" then
      known = op.value.key
    end
  end
end

--- Writes each key once and never reads, for use with --read-back. Some systems put reads into
--- their log, where a lost entry would go unnoticed. This load fills the log with writes instead.
styles["writes-only"] = function()
  local keys = 0
  return function()
    keys = keys + 1
    return "write", { key = keys, value = keys }
  end, function() end
end

--- Changes each key two or three times in a row, and then never again. --read-back can then detect
--- replicas that apply the changes in different orders, or that apply an old change again.
styles["short-keys"] = function(_, random)
  local key, left, last = 0, 0, 0
  return function()
    local is_new = left == 0
    if is_new then
      key, left = key + 1, 1 + random:upto(2)
    end
    left, last = left - 1, last + 1
    if not is_new and random:unit() < 0.3 then
      return "cas", { key = key, from = last - 1, to = last }
    end
    return "write", { key = key, value = last }
  end, function() end
end

return styles
