-- #slow
-- Every example of the API reference runs, on three nodes with disks, and again after a restart.
-- It also starts as a real process. A comment that is only a number or a string is the value of its
-- line. api_examples.lua has the rest.

local cases = dofile("tests/project/docs/api_examples.lua")
local isolation = dofile("tests/helpers/isolation.lua")
local json = require "hearsay.json"
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

-- The pages whose examples keep state. Each of those needs a case with `state`.
local STATEFUL = { "crdt%.", "durable", "raft", "registers", "swim", "membership" }

-- An example with one of these belongs in the main part of a script.
local OF_MAIN_PART = { "node%.on", "node%.every", "%.start ?[({]", "%.serve ?[({]",
  "node%.parameters", "node%.worth_trying" }

local function has_any(text, patterns)
  for _, pattern in ipairs(patterns) do
    if text:find(pattern) then
      return true
    end
  end
  return false
end

local function examples_of(path)
  local found = {}
  for _, block in ipairs(page.blocks(shell.read(path))) do
    found[#found + 1] = block.language == "lua" and block or nil
  end
  return found
end

local PAGES = shell.lines(shell.output("ls lua/docs/api/*.md"))

-- The modules that an example uses without requiring them.
local function requires(text)
  local lines = { 'local node = require "hearsay"' }
  for _, path in ipairs(PAGES) do
    local module, last = path:match("/(hearsay[%w_.]*%.([%w_]+))%.md$")
    if module and module ~= "hearsay.crdt.gossip" and text:find("%f[%w_.]" .. last .. "%.%l") then
      table.insert(lines, ("local %s = require %q"):format(last, module))
    end
  end
  return table.concat(lines, "\n")
end

-- An example that requires a module and has a handler looks complete, so readers copy it as it is.
local function is_whole_script(text)
  return text:find('require "hearsay') and text:find("node%.on%(")
end

-- Starting a script does not show a module that only its handlers lack.
local function missing_requires(text)
  local missing = {}
  for name in requires(text):gmatch("local ([%w_]+)") do
    missing[#missing + 1] = not text:find("local " .. name .. " =", 1, true) and name or nil
  end
  return missing
end

-- Turns `total:value() -- 3` into an assertion. Only the first life checks it.
local function with_assertions(text)
  return (text:gsub("([^\n]-)([%w_.:]+%b()) +%-%- ([^\n]*)", function(start, call, comment)
    local is_text = comment:find('^{"')
    if not (is_text or comment:find("^%-?%d+$") or comment:find('^"[^"]*"$')) then
      return nil
    end
    return ("%sexpect(%s, %s)"):format(start, is_text and ("%q"):format(comment) or comment, call)
  end))
end

-- Splits an example into its main part and the statements of a handler.
local function split(text)
  if has_any(text, OF_MAIN_PART) then
    local main, rest = text:match("^(.-\n}\n)(%l+:add.*)$")
    return main or text, rest or ""
  end
  local main, rest = text:match("^(.-%f[%w]local [%w_]+ = [^\n]*[%w_]%.new[^\n]*\n)(.*)$")
  return main or "", rest or text
end

local function script_of(example, case)
  local main, statements = split(with_assertions(example))
  local body = table.concat({ case.before or "", main, case.after or "", ([[
    node.on("example", function(msg)
      is_first = msg.body.life == "life 1"
      do %s
      %s end
      return { type = "example_ok" }
    end)
    node.on("state", function() return { type = "state_ok", value = %s } end)]]):format(statements,
    case.last or "", case.state or "nil") }, "\n")
  return requires(body) .. [[

    local is_first = true
    local function expect(wanted, got)
      assert(not is_first or got == wanted, ("the comment says %s, not %s"):format(wanted, got))
      return got
    end
  ]] .. body
end

local function request_of(case, life)
  local request = { type = "example", life = life }
  for name, value in pairs(case.request or {}) do
    request[name] = value == "LIFE" and life or value
  end
  return request
end

describe("the reference", function()
  local sh = shell.open(teardown)
  local used = {}

  local function case_of(text)
    for key, case in pairs(cases) do
      if text:find(key, 1, true) then
        used[key] = (used[key] or 0) + 1
        return case
      end
    end
    return {}
  end

  local function run_in_nodes(text, case)
    local nodes = testing.start(sh:write("example.lua", script_of(text, case)),
      { nodes = 3, latency = 5, strict = true, disk = true })
    for _, life in ipairs({ "life 1", "life 2" }) do
      local reply, err = nodes:ask("n0", request_of(case, life))
      assert.equal((case.reply or {}).code, err and err.code, err and err.text)
      for name, value in pairs(reply and case.reply or {}) do
        assert.same(value, reply[name])
      end
      nodes:run(life == "life 1" and 5 or 15)
      if life == "life 1" then
        nodes:restart("n0")
      end
    end
    for _, id in ipairs(case.keepers or nodes.ids) do
      assert.same(case.kept, assert(nodes:ask(id, { type = "state" })).value, id)
      assert.not_matches("hearsay: warning", nodes:log(id))
    end
  end

  -- A real node refuses some scripts that would lose data, which the simulator runs.
  local function start_for_real(text, case)
    local init = sh:write("init.jsonl", json.encode({ src = "c0", dest = "n0", body = {
      type = "init", msg_id = 1, node_id = "n0", node_ids = { "n0", "n1", "n2" } } }) .. "\n")
    local ran = sh:run(("./node --data $(mktemp -d -p %s) %s <%s"):format(sh.folder,
      sh:write("real.lua", script_of(text, case)), init))
    assert.equal(0, ran.status, ran.err)
    assert.matches('"init_ok"', ran.out)
  end

  -- These run outside the nodes.
  local OTHERS = {
    ["hearsay.random"] = function(text)
      local names = setmetatable({ opts = { seed = 1 }, ids = { "n0" } }, { __index = _G })
      assert.equal("n0", assert(load(text .. "return id", "example", "t", names))())
    end,
    ["hearsay.testing"] = function(text)
      local ran = sh:run(sh.root .. "/sim test " .. sh:write("my_spec.lua", text),
        { cwd = sh.folder })
      assert.equal(0, ran.status, ran.out .. ran.err)
    end,
    ["hearsay.world"] = function(text)
      local fault = sh:write("fault.lua",
        ("return { begin = function(cluster)\n%send }"):format(text))
      local ran = sh:run(("%s/sim test %s/challenges/echo_1.lua --nemesis %s --verbose --no-report")
        :format(sh.root, sh.root, fault), { cwd = sh.folder })
      assert.equal(0, ran.status, ran.out .. ran.err)
      assert.matches("n1 paused", sh:run("cat store/latest/*.json*", { cwd = sh.folder }).out)
    end,
    ["sim.base.schema"] = function(text)
      local names = { schema = require "sim.base.schema" }
      local reply = assert(load(text .. "return reply", "example", "t", names))()
      assert.is_nil(reply.messages(json.array({ 1 }), "messages"))
    end,
    ["sim.workloads"] = function(text)
      for value, status in pairs({ [0] = 0, [7] = 1 }) do
        local script = sh:write("reads.lua", ([[require("hearsay").on("read",
          function() return { type = "read_ok", value = %d } end)]]):format(value))
        assert.equal(status, sh:run(("%s/sim test %s -w %s --time-limit 1 --no-report"):format(
          sh.root, script, sh:write("load.lua", text)), { cwd = sh.folder }).status)
      end
    end,
  }

  for _, path in ipairs(PAGES) do
    local module = path:match("([^/]*)%.md$")
    for _, example in ipairs(examples_of(path)) do
      local case = not OTHERS[module] and case_of(example.text)
      it(("has an example that runs: %s:%d"):format(path, example.line), function()
        if isolation.obstacle() then
          return pending(isolation.obstacle())
        end
        if not case then
          return OTHERS[module](example.text)
        end
        assert(case.state or not has_any(module, STATEFUL), "it needs a case with `state`")
        run_in_nodes(example.text, case)
        start_for_real(example.text, case)
        if is_whole_script(example.text) then
          testing.start(sh:write("printed.lua", example.text), { nodes = 3, strict = true }):run(1)
          assert.same({}, missing_requires(example.text))
        end
      end)
    end
  end

  it("begins the page of each module with an example", function()
    for _, path in ipairs(PAGES) do
      local first = page.blocks(shell.read(path))[1]
      assert(first and first.language == "lua" and first.line <= 12, path)
    end
  end)

  it("has one example for each case", function()
    for key in pairs(cases) do
      assert.equal(1, used[key], key)
    end
  end)
end)
