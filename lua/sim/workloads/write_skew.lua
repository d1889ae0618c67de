--- The load style write-skew: a transaction writes one key, and then reads others.
---
--- In Maelstrom's load half of all steps go to one key. So concurrent transactions mostly write the
--- same key, and a database aborts one of them before it has to look at their reads. In this style
--- they mostly write different keys, so each may read a key without seeing the other's write.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

local KEYS = 5 -- the default number of keys in use at a time

---@param write "w"|"append" the micro-operation that writes
---@return fun(opts: sim.Description, random: table): fun(): string, table[]
return function(write)
  return function(opts, random)
    local live, next_key = {}, 0
    local function new_key()
      next_key = next_key + 1
      return { key = next_key - 1, writes = 0 }
    end
    for at = 1, opts.key_count or KEYS do
      live[at] = new_key()
    end

    return function()
      local at = random:upto(#live)
      if live[at].writes == opts.max_writes_per_key then
        live[at] = new_key()
      end
      local written = live[at]
      written.writes = written.writes + 1
      local steps = { { write, written.key, written.writes } }
      local others = random:shuffle(lists.filter(live, function(one) return one ~= written end))
      for i = 1, math.min(#others, opts.max_txn_length - 1) do
        table.insert(steps, { "r", others[i].key, json.null })
      end
      return "txn", steps
    end
  end
end
