-- `check` of long histories, beside the checkers that Maelstrom uses: see check.clj. They need
-- Java, and Maelstrom's classes in MAELSTROM_CLASSPATH.

local histories = require "histories"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local check = {}

local OPERATIONS = 50000
local ROWS = {
  { name = "check, register", write = histories.register, peer = "knossos", target = 4 },
  { name = "check, list-append", write = histories.list_append, peer = "elle", target = 3 },
}

-- Returns the processor time in which a peer accepts a history, or nil if Maelstrom is missing.
local function peer_seconds(bench, peer, path)
  local classpath = os.getenv("MAELSTROM_CLASSPATH") or ""
  if classpath == "" then
    print("check: no baseline; set MAELSTROM_CLASSPATH to lib/maelstrom.jar of Maelstrom's release")
    return nil
  end
  -- A library of both peers writes class files, which would otherwise land in the current folder.
  local pipe = assert(io.popen(("java -Djava.awt.headless=true -Dclojure.compile.path=%s -cp %s "
    .. "clojure.main tests/project/bench/check.clj %s %s")
    :format(bench.folder, shell.quote(classpath), peer, path)))
  local lines = shell.lines(pipe:read("a"))
  assert(pipe:close(), peer .. " did not accept " .. path)
  return assert(json.decode(lines[#lines])).seconds -- Knossos logs its progress before that line
end

function check.run(bench)
  for _, row in ipairs(ROWS) do
    if bench.wants(row.name) then
      local path = bench.folder .. "/history.edn"
      row.write(path, OPERATIONS)
      local cost = bench.measure("family", "-", ("./sim check %s 2>&1"):format(path))
      local baseline = peer_seconds(bench, row.peer, path)
      bench.report({ group = "check", name = row.name .. ", 50,000", unit = "s",
        figure = cost.cpu_s, baseline = baseline, target = baseline and row.target })
      os.remove(path)
    end
  end
end

return check
