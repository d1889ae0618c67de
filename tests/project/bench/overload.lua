-- A node under more load than it can take: the scenarios of overload.py.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local overload = {}

local FIGURES = {
  { key = "ok", unit = "in time" },
  { key = "beat", unit = "s a heartbeat" },
  { key = "MB", unit = "MB" },
}

function overload.run(bench)
  local command = "python3 tests/project/bench/overload.py --json --only %s ./node"
  local pattern = (bench.only or ""):gsub("%p", "\\%0")
  local pipe <close> = assert(io.popen(command:format(shell.quote(pattern))))
  for line in pipe:lines() do
    local row = assert(json.decode(line))
    assert(not row.failure, row.failure)
    for _, figure in ipairs(FIGURES) do
      if row[figure.key] then
        bench.report({ group = "overload", name = "overload: " .. row.scenario, unit = figure.unit,
          figure = row[figure.key] })
      end
    end
  end
end

return overload
