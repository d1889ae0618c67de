-- Wraps each correct solution so that it spoils one kind of reply, on one node or on all. The
-- simulator must catch each saboteur, unless ALLOWED says why its workload allows that.

local desk = dofile("tests/findings/verdicts/desk.lua")
local diagnoses = dofile("tests/findings/verdicts/diagnoses.lua")
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local shell = dofile("tests/cli/shell.lua")
local solutions = dofile("tests/sim/solutions.lua")

local saboteurs = {}

local SEEDS = 4 -- runs that may be needed to catch one

local DEEDS = { "drops", "delays", "refuses", "answers twice", "does and refuses", "repeats",
  "forgets", "invents" }

-- By workload, its requests with the deeds that suit only them.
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

-- Patterns for "WORKLOAD: DEED REQUEST", each with the reason why that is no mistake. With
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

---@class Saboteur
---@field solution table see tests/sim/solutions.lua
---@field workload string
---@field deed string
---@field request string
---@field victim string

---@return Saboteur[]
local function list_all()
  local all = {}
  for _, solution in ipairs(solutions.find()) do
    local workload = solutions.workload(solution)
    for _, request in ipairs(REQUESTS[workload]) do
      for _, deed in ipairs(lists.append({ table.unpack(request, 2) }, DEEDS)) do
        for _, victim in ipairs({ "all", "n0", "n1" }) do
          if victim == "all" or not solutions.is_alone(solution) then
            all[#all + 1] = { solution = solution, workload = workload, deed = deed,
              request = request[1], victim = victim }
          end
        end
      end
    end
  end
  return all
end

---@param saboteur Saboteur
---@return string
function saboteurs.name(saboteur)
  return ("%s: %s %s, at %s of %s"):format(saboteur.workload, saboteur.deed, saboteur.request,
    saboteur.victim, solutions.name(saboteur.solution))
end

--- Draws saboteurs from those whose names have a text.
---@param count integer at most
---@param seed integer
---@param text string
---@return Saboteur[]
function saboteurs.draw(count, seed, text)
  local named = lists.filter(list_all(), function(saboteur)
    return saboteurs.name(saboteur):find(text, 1, true)
  end)
  return table.move(randoms.stream(seed, "saboteurs"):shuffle(named), 1, math.min(count, #named), 1,
    {})
end

--- The type of a request that each run of a workload has.
---@param workload string
---@return string
function saboteurs.first_request(workload)
  return REQUESTS[workload][1][1]
end

--- Why the workload allows what a saboteur does; nil if it does not.
---@param saboteur Saboteur
---@return string? reason
---@return boolean? may_show
function saboteurs.why_allowed(saboteur)
  for _, allowed in ipairs(ALLOWED) do
    if saboteurs.name(saboteur):find(allowed[1]) then
      return allowed[2], allowed.may_show
    end
  end
end

--- Writes the script of a saboteur, and returns its name.
---@param at table see desk.lua
---@param saboteur Saboteur
---@return string
function saboteurs.write(at, saboteur)
  at.sh:write("saboteur.lua", ("(function(...)\n%s\nend)(%q, %q, %q)\n%s"):format(
    shell.read("tests/findings/verdicts/sabotage.lua"), saboteur.deed, saboteur.request,
      saboteur.victim,
    (shell.read(saboteur.solution.path):gsub("^#![^\n]*", ""))))
  return "saboteur.lua"
end

local function load_of(saboteur)
  if saboteur.request:find("offsets$") then
    -- One operation in 64 lists offsets, and a commit may take 10 s to show.
    return "--rate 150 --time-limit 15 --max-writes-per-key 1000"
  elseif saboteur.deed == "repeats" and saboteur.request == "write" then
    return "--rate 600 --time-limit 6" -- other operations must come between the two writes
  end
  return saboteur.workload == "kafka" and "--rate 150 --time-limit 4" or "--rate 40 --time-limit 4"
end

local function options_of(saboteur, seed)
  local case, workload = saboteur.solution.case, saboteur.workload
  local has_contents = workload ~= "echo" and workload ~= "unique-ids"
  return ("-w %s --node-count 3 --concurrency 2n %s --latency 5 --strict --recovery 10 %s--seed %d "
    .. "%s-- %s"):format(workload, load_of(saboteur),
    has_contents and "--converge " or "", seed, case.options or "", case.arguments or "")
end

--- Tries a saboteur in runs without faults. Raises if one is missed that must be caught, or if one
--- is blamed that its workload allows.
---@param at table see desk.lua
---@param saboteur Saboteur
---@param seed integer the first
---@param shrinks boolean whether to try the command that `shrink` prints
---@return string outcome the verdict that caught it, or why it is allowed
function saboteurs.try(at, saboteur, seed, shrinks)
  local path, why_allowed, may_show = saboteurs.write(at, saboteur), saboteurs.why_allowed(saboteur)
  local ran
  for run = seed, seed + (why_allowed and 0 or SEEDS - 1) do
    local options = options_of(saboteur, run)
    ran = at:run(("./sim test %s --no-report %s"):format(path, options))
    desk.expect(ran.status == 0 or ran.status == 1, ran, "it has no verdict")
    local wrong = diagnoses.false_cause(saboteurs.name(saboteur),
      at:stored("results.json")["verdict-record"])
    desk.expect(not wrong, ran, ("it names a false cause (%s)"):format(wrong))
    if ran.status == 1 then
      desk.expect(may_show or not why_allowed, ran,
        ("it is blamed, although %s"):format(why_allowed))
      local verdict = at:stored("run.json").verdict
      local checked = at:run("./sim check")
      desk.expect(checked.out:find(verdict, 1, true), checked, "it is not " .. verdict)
      if shrinks then
        at:check_regression_test(at:run(("./sim shrink %s %s"):format(path, options)), path,
          saboteur.solution.path)
      end
      return verdict
    end
  end
  desk.expect(why_allowed, ran, "it is not caught")
  return "allowed: " .. why_allowed
end

return saboteurs
