-- Lists the nodes of tests/sim/broken: `file`, `path`, the `challenge` that fits, and `arguments`
-- with both.

local shell = dofile("tests/helpers/shell.lua")

local CHALLENGES = { broadcast = "3c", counter = "4", g = "g-set", kafka = "5b", lin = "lin-kv",
  raft = "lin-kv", txn = "6c", unique = "2" }
local IS_PART = { ["kafka_logs.lua"] = true, ["txn_db.lua"] = true }

return function(root)
  local nodes = {}
  for _, file in ipairs(shell.lines(shell.output("ls tests/sim/broken") .. "\n")) do
    local name, path = CHALLENGES[file:match("^%a+")], root .. "/tests/sim/broken/" .. file
    if not IS_PART[file] then
      table.insert(nodes, { file = file, path = path, challenge = name,
        arguments = shell.quote(path) .. (name and " --challenge " .. name or "") })
    end
  end
  return nodes
end
