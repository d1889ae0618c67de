-- #slow
-- Outages of a declared service, and its row in the checklist of explore. The service, the workload
-- and some of the nodes are those of the manual.

local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
page.write_borrowed_files("lua/docs/", "<!-- files: testing.md -->", sh.folder)

-- This node acknowledges a signup at once, and gives its mail up after ten attempts.
sh:write("ten_times.lua", [[
local node = require "hearsay"

node.on("signup", { user = "string" }, function(msg)
  local mail = { type = "send_mail", to = msg.body.user, key = msg.body.user }
  node.spawn(function()
    for _ = 1, 10 do
      if node.rpc("mailer", mail, 1) then
        return
      end
    end
  end)
  return { type = "signup_ok" }
end)
]])

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

local function results(words)
  local ran = sim(words .. " --json")
  return assert(json.decode(ran.out), ran.err)
end

-- Writes a node whose handler of signups has this body, and returns the words that run it.
local function node_with(body, before)
  return sh:write("node.lua", ([[
local errors, node = require "hearsay.errors", require "hearsay"
local function send(user)
  return node.rpc("mailer", { type = "send_mail", to = user, key = user }, 1)
end
%s
node.on("signup", function(msg)
  local user = msg.body.user
  %s
end)
]]):format(before or "", body)) .. " -w signups.lua"
end

-- Returns the marks of the mailer's cells, by their columns.
local function marks_of(search)
  local marks = {}
  for _, cell in ipairs(search.checklist) do
    if cell.role == "mailer" then
      marks[cell.column] = cell.mark
    end
  end
  return marks
end

local ALL_PASSED = { ["lost request"] = "passed", ["lost reply"] = "passed",
  ["late message"] = "passed", outage = "passed" }

describe("a cut", function()
  local TWO_SIGNUPS = [=[ -w signups.lua --node-count 2 --time-limit 20 ]=]
    .. [=[--load '[[0.5,0,"signup","early"],[2,0,"signup","a"],[2,1,"signup","b"]]' ]=]

  local function errors(fault)
    return results("test ten_times.lua" .. TWO_SIGNUPS .. "--faults " .. fault).workload.errors
  end

  it("makes a service unreachable from one node, or from all, and it keeps its state", function()
    assert.same({ "a got 0 mails" }, errors("cut:n0/mailer@1-13"))
    assert.same({ "a got 0 mails" }, errors("cut:mailer/n0@1-13"))
    assert.same({ "a got 0 mails", "b got 0 mails" }, errors("cut:mailer@1-13"))
    assert.same({}, errors("cut:mailer@1-5"))
  end)

  it("is stored with its run", function()
    sim("test ten_times.lua" .. TWO_SIGNUPS .. "--faults cut:n0/mailer@1-13")
    assert.matches("a got 0 mails.*has the same results", sim("check").out)
  end)

  it("works in a cluster that is cut by groups", function()
    local found = results([=[test ten_times.lua -w signups.lua --node-count 301 --no-report ]=]
      .. [=[--time-limit 20 --load '[[2,0,"signup","a"]]' --faults cut:mailer@1-13]=])
    assert.same({ "a got 0 mails" }, found.workload.errors)
  end)
end)

describe("a search", function()
  it("tries all four faults of a service right after the three seeds of contention", function()
    assert.same(ALL_PASSED, marks_of(results("explore signup.lua -w signups.lua --seeds 7")))
  end)

  it("fits those faults into a short --time-limit", function()
    assert.same(ALL_PASSED,
      marks_of(results("explore signup.lua -w signups.lua --seeds 7 --time-limit 10")))
  end)

  it("earns its ✔ in 30 seeds", function()
    assert.matches("\n ✔ VALID +No failure",
      sim("explore signup.lua -w signups.lua --seeds 30").out)
  end)

  it("gives no ✔ before it has tried them all", function()
    local out = sim("explore signup.lua -w signups.lua --seeds 6").out
    assert.matches("\n ! WARNING [^\n]*could not try", out)
    assert.equal("untried", marks_of(results("explore signup.lua -w signups.lua --seeds 6")).outage)
  end)

  it("has outages that outlast a long series of retries", function()
    local found = results("explore --seeds 200 " .. node_with([[
      node.spawn(function()
        for _ = 1, 300 do if send(user) then return end end
      end)
      return { type = "signup_ok" }]]))
    assert.equal("failed", marks_of(found).outage)
  end)

  it("waits for a node that pauses for half an hour after a failed call", function()
    local found = results("explore --seeds 7 " .. node_with([[
      node.spawn(function()
        while not send(user) do node.sleep(1800) end
      end)
      return { type = "signup_ok" }]]))
    assert.same({ 7, ALL_PASSED }, { found["valid-count"], marks_of(found) })
  end)

  it("finds a definite error after calls that have only timed out", function()
    local checker = sh:write("strict.lua", (sh:read("signups.lua")
      :gsub("if count > 1 or", 'if count > 0 and op.outcome == "fail" or')))
    local program = node_with([[
      for _ = 1, 4 do if send(user) then return { type = "signup_ok" } end end
      return nil, errors.new("abort", "no mail")]]):gsub("signups%.lua", checker)
    assert.equal("failed", marks_of(results("explore --seeds 7 " .. program))["late message"])
  end)

  it("blames a lost reply in the column of lost replies alone", function()
    local marks = marks_of(results("explore signup.lua key=false -w signups.lua --seeds 7"))
    assert.same({ "passed", "failed" }, { marks["lost request"], marks["lost reply"] })
  end)

  it("leaves out the columns whose faults the user has excluded", function()
    local marks = marks_of(results("explore signup.lua -w signups.lua --seeds 7 --without cut"))
    assert.same({ "passed" }, { marks["lost reply"], marks.outage })
  end)

  it("says that its faults may have missed a service that nobody calls", function()
    local lenient = sh:write("lenient.lua",
      (sh:read("signups.lua"):gsub(' or count == 0 .-"ok"', "")))
    local program = node_with('return { type = "signup_ok" }'):gsub("signups%.lua", lenient)
    assert.matches("Not tried .* faults aimed at each call of mailer %(a short run",
      shell.flat(sim("explore --seeds 5 " .. program).out))
  end)

  it("also disturbs a service that is called too rarely for calibration to notice", function()
    local rare = sh:write("rare.lua", (sh:read("signups.lua")
      :gsub('count == 0 and', 'count == 0 and op.value:find("00$") and')))
    local program = node_with([[
      if user:find("00$") then send(user) end
      return { type = "signup_ok" }]]):gsub("signups%.lua", rare)
    assert.matches("00 got 0 mails", sim("explore --seeds 7 " .. program).out)
  end)

  local CORRECT = {
    { "gives up with an indefinite error", [[
      local reply, err = send(user)
      return reply and { type = "signup_ok" }, err]] },
    { "backs off without a limit #full", [[
      node.spawn(function()
        local pause = 0.5
        while not send(user) do node.sleep(pause) pause = 2 * pause end
      end)
      return { type = "signup_ok" }]] },
    { "calls only on a slow timer #full",
      'table.insert(queue, user) return { type = "signup_ok" }', [[
      local queue = {}
      node.every(20, function()
        while queue[1] do
          local user = table.remove(queue)
          node.spawn(function() while not send(user) do end end)
        end
      end)]] },
    { "works off a queue", 'table.insert(queue, user) return { type = "signup_ok" }', [[
      local queue = {}
      node.on_init(function()
        node.spawn(function()
          while true do
            if queue[1] and send(queue[1]) then table.remove(queue, 1) else node.sleep(0.2) end
          end
        end)
      end)]] },
  }
  for _, case in ipairs(CORRECT) do
    it("gives no mark to a node that " .. case[1], function()
      local found = results("explore --seeds 70 --recovery 30 " .. node_with(case[2], case[3]))
      assert.same({ "VALID", ALL_PASSED }, { found["verdict-record"].mark, marks_of(found) })
    end)
  end
end)

describe("a story", function()
  local function story(words)
    return (sim("shrink " .. words).out:gsub("%s+", " "))
  end

  it("shows the order in which a service got its requests", function()
    local workload = sh:write("ordered.lua", (sh:read("signups.lua"):gsub("for _, op in", [[
      local first = opts.services.mailer.received[1]
      if first and first.body.to ~= history[1].value then
        return { ["valid?"] = false, errors = { "overtaken" }, witness = { history[1] } }
      end
      %0]])))
    local out = story(("signup.lua -w %s --node-count 1 --concurrency 2 --time-limit 1 "):format(
      workload) .. [=[--load '[[0.1,0,"signup","a"],[0.2,1,"signup","b"]]' ]=]
      .. "--faults delay:n0/mailer@0-0.5")
    local order = lists.map({ 'mailer gets send_mail {[^}]*to="b"} from n0',
      'mailer gets the late send_mail {[^}]*to="a"}' }, function(line) return (out:find(line)) end)
    assert.is_true(order[2] and order[1] < order[2], out)
    assert.matches("delay: n0's send_mail", out)
  end)

  it("shows each arrival once, and before the loss of its reply", function()
    local out = story([=[signup.lua key=false -w signups.lua --node-count 1 --time-limit 1 ]=]
      .. [=[--load '[[0.1,0,"signup","a"]]' --faults drop:mailer/n0@0-0.5]=])
    assert.matches("mailer gets send_mail .* drop: mailer's send_mail_ok", out)
    assert.equal(2, select(2, out:gsub("mailer gets", "")))
    assert.not_matches("more like it", out)
  end)

  it("goes on to a kill that keeps a request from being sent", function()
    local program = node_with([[
      node.after(0.5, function() while not send(user) do end end)
      return { type = "signup_ok" }]])
    assert.matches('signup "a".* kill: n0 killed.* a got 0 mails', story(program
      .. [=[ --node-count 1 --time-limit 2 --load '[[0.1,0,"signup","a"]]' ]=]
      .. "--faults kill:n0@0.3-1"))
  end)
end)
