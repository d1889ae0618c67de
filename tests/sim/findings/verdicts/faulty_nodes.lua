-- Wraps each correct solution so that it spoils one kind of reply, on one node or on all. The
-- simulator must catch each faulty node, unless ALLOWED says why its workload allows that.

local workspace = dofile("tests/sim/findings/verdicts/workspace.lua")
local diagnoses = dofile("tests/sim/findings/verdicts/diagnoses.lua")
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local shell = dofile("tests/helpers/shell.lua")
local solutions = dofile("tests/challenges/solutions.lua")

local faulty_nodes = {}

local SEEDS = 4 -- runs that may be needed to catch one

local MISTAKES = { "drops", "delays", "refuses", "answers twice", "does and refuses", "repeats",
  "forgets", "invents" }

-- By workload, its requests with the mistakes that suit only them.
local REQUESTS = {
  echo = { { "echo" } },
  ["unique-ids"] = { { "generate" } },
  broadcast = { { "broadcast", "lags" }, { "read", "lags" } },
  ["g-set"] = { { "add", "lags" }, { "read", "lags" } },
  ["g-counter"] = { { "add", "lags" }, { "read", "lags" } },
  ["pn-counter"] = { { "add", "lags" }, { "read", "lags" } },
  kafka = { { "send" }, { "poll" }, { "commit_offsets", "lags" }, { "list_committed_offsets" } },
  ["lin-kv"] = { { "read", "lags", "denies" }, { "write", "lags" }, { "cas", "lags", "denies" } },
  ["txn-rw-register"] = { { "txn" } },
  ["txn-list-append"] = { { "txn" } },
}

-- Patterns for "WORKLOAD: MISTAKE REQUEST", each with the reason why that is allowed. With
-- `may_show` it is one, but a history proves it only by luck.
local ALLOWED = {
  { "^echo: repeats", "a second echo changes nothing" },
  { "^unique%-ids: repeats", "ids may be skipped" },
  { "^broadcast: repeats broadcast", "a set ignores a value that it has" },
  { "^g%-set: repeats add", "a set ignores a value that it has" },
  { "counter: repeats read", "a second read changes nothing" },
  { "^lin%-kv: repeats read", "a second read changes nothing" },
  { "repeats write, at n0 of lin_kv_owner", "the owner makes both writes at one instant" },
  { "^kafka: repeats [plc]", "a second poll, list or commit changes nothing" },
  { "^unique%-ids: does and refuses", "ids may be skipped" },
  { ": does and refuses read", "a read has no effect, and may fail now and then" },
  { ": does and refuses [pl]", "a poll or list has no effect, and may fail now and then" },
  { ": lags add", "an add only has to show in the final reads" },
  { ": lags broadcast", "a value only has to show in the final reads" },
  { ": lags commit_offsets", "a commit may show late" },
  { ": forgets commit_offsets, at n", "the commits at other nodes replace these", may_show = true },
}

---@class FaultyNode
---@field solution table see tests/challenges/solutions.lua
---@field workload string
---@field mistake string
---@field request string
---@field victim string

---@return FaultyNode[]
local function list_all()
  local all = {}
  for _, solution in ipairs(solutions.find()) do
    local workload = solutions.workload(solution)
    for _, request in ipairs(REQUESTS[workload]) do
      for _, mistake in ipairs(lists.append({ table.unpack(request, 2) }, MISTAKES)) do
        for _, victim in ipairs({ "all", "n0", "n1" }) do
          if victim == "all" or not solutions.is_alone(solution) then
            all[#all + 1] = { solution = solution, workload = workload, mistake = mistake,
              request = request[1], victim = victim }
          end
        end
      end
    end
  end
  return all
end

---@param faulty FaultyNode
---@return string
function faulty_nodes.name(faulty)
  return ("%s: %s %s, at %s of %s"):format(faulty.workload, faulty.mistake, faulty.request,
    faulty.victim, solutions.name(faulty.solution))
end

--- Draws faulty nodes from those whose names have a text.
---@param count integer at most
---@param seed integer
---@param text string
---@return FaultyNode[]
function faulty_nodes.draw(count, seed, text)
  local named = lists.filter(list_all(), function(faulty)
    return faulty_nodes.name(faulty):find(text, 1, true)
  end)
  return table.move(randoms.stream(seed, "saboteurs"):shuffle(named), 1, math.min(count, #named), 1,
    {})
end

--- The type of a request that each run of a workload has.
---@param workload string
---@return string
function faulty_nodes.first_request(workload)
  return REQUESTS[workload][1][1]
end

--- Why the workload allows what a faulty node does; nil if it does not.
---@param faulty FaultyNode
---@return string? reason
---@return boolean? may_show
function faulty_nodes.why_allowed(faulty)
  for _, allowed in ipairs(ALLOWED) do
    if faulty_nodes.name(faulty):find(allowed[1]) then
      return allowed[2], allowed.may_show
    end
  end
end

--- Writes the script of a faulty node, and returns its name.
---@param at table see workspace.lua
---@param faulty FaultyNode
---@return string
function faulty_nodes.write(at, faulty)
  at.sh:write("faulty.lua", ("(function(...)\n%s\nend)(%q, %q, %q)\n%s"):format(
    shell.read("tests/sim/findings/verdicts/wrong_replies.lua"), faulty.mistake, faulty.request,
      faulty.victim,
    (shell.read(faulty.solution.path):gsub("^#![^\n]*", ""))))
  return "faulty.lua"
end

local function load_of(faulty)
  if faulty.request:find("offsets$") then
    -- One operation in 64 lists offsets, and a commit may take 10 s to show.
    return "--rate 150 --time-limit 15 --max-writes-per-key 1000"
  elseif faulty.mistake == "repeats" and faulty.request == "write" then
    return "--rate 600 --time-limit 6" -- other operations must come between the two writes
  end
  return faulty.workload == "kafka" and "--rate 150 --time-limit 4" or "--rate 40 --time-limit 4"
end

local function options_of(faulty, seed)
  local case, workload = faulty.solution.case, faulty.workload
  local has_contents = workload ~= "echo" and workload ~= "unique-ids"
  return ("-w %s --node-count 3 --concurrency 2n %s --latency 5 --strict --recovery 10 %s--seed %d "
    .. "%s-- %s"):format(workload, load_of(faulty),
    has_contents and "--converge " or "", seed, case.options or "", case.arguments or "")
end

--- Tries a faulty node in runs without faults. Raises if the checker misses a mistake that it must
--- catch, or blames the node for behaviour that the workload allows.
---@param at table see workspace.lua
---@param faulty FaultyNode
---@param seed integer the first
---@param shrinks boolean whether to try the command that `shrink` prints
---@return string outcome the verdict that caught it, or why it is allowed
function faulty_nodes.try(at, faulty, seed, shrinks)
  local path = faulty_nodes.write(at, faulty)
  local why_allowed, may_show = faulty_nodes.why_allowed(faulty)
  local ran
  for run = seed, seed + (why_allowed and 0 or SEEDS - 1) do
    local options = options_of(faulty, run)
    ran = at:run(("./sim test %s --no-report %s"):format(path, options))
    workspace.expect(ran.status == 0 or ran.status == 1, ran, "it has no verdict")
    local wrong = diagnoses.false_cause(faulty_nodes.name(faulty),
      at:stored("results.json")["verdict-record"])
    workspace.expect(not wrong, ran, ("it names a false cause (%s)"):format(wrong))
    if ran.status == 1 then
      workspace.expect(may_show or not why_allowed, ran,
        ("it is blamed, although %s"):format(why_allowed))
      local verdict = at:stored("run.json").verdict
      at:check_again(ran.status)
      if shrinks then
        at:check_regression_test(at:run(("./sim shrink %s %s"):format(path, options)), path,
          faulty.solution.path)
      end
      return verdict
    end
  end
  workspace.expect(why_allowed, ran, "it is not caught")
  return "allowed: " .. why_allowed
end

return faulty_nodes
