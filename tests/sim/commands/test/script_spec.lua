-- #full
-- ./sim test and scripts that are wrong: it names the operations that went wrong, where and when.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

-- A store of values for one node; the places in it are what reads show, and what a broadcast does.
local STORE = [[
  local values, array = {}, require("hearsay.json").array
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = %s } end)
  node.on("broadcast", function(msg)
    local value = msg.body.message
    %s
    return { type = "broadcast_ok" }
  end)
]]
local KEEP = "values[#values + 1] = value "
local ONE_NODE = "--node-count 1 --rate 20 --time-limit 5"

local ECHO = [[
  node.on("echo", function(msg) %s return { type = "echo_ok", echo = msg.body.echo } end)]]

-- The error, the script, options, the exit status, and patterns of the output with single spaces.
local CASES = {
  { "nothing", STORE:format("array(values)", KEEP), ONE_NODE, 0, { " VALID .* none lost" } },
  { "values that it loses", STORE:format("array(values)", "if value % 10 ~= 3 then " .. KEEP
    .. "end"), ONE_NODE, 1, { "INVALID %d+ values lost",
      "value 3 is missing at n0: [%d.]+ s n0 acknowledges the value [%d.]+ s the final read at n0 "
        .. "does not have it; no read ever showed it value 13 " } },
  { "values that it forgets", STORE:format("array(values)", KEEP
    .. "if value == 20 then values = {} end"),
    ONE_NODE, 1, { "value 0 .- a read at n0 still shows it .- does not have it" } },
  { "a value that it has twice, which Maelstrom allows", STORE:format("array(values)", KEEP
    .. "if value == 5 then " .. KEEP .. "end"),
    ONE_NODE, 1, { "than once in one read Maelstrom's checker overlooks this",
      "Duplicate: value 5 appears 2 times in the read at n0" } },
  { "a value that nobody sent, which Maelstrom allows",
    STORE:format('array(table.move(values, 1, #values, 2, { "made up" }))', KEEP), ONE_NODE, 1,
    { "1 value was read that nobody sent", 'Sent by no client: "made up"' } },
  { "values that stay with one node of several", STORE:format("array(values)", KEEP),
    "--rate 20 --time-limit 5", 1, { "INVALID %d+ values lost" } },
  { "a reply without its value", STORE:format("nil", ""), ONE_NODE, 1,
    { 'answered read with {"in_reply_to":1,"type":"read_ok"}: the field "messages" is missing' } },
  { "an object in place of an empty list", STORE:format("{}", ""), ONE_NODE, 1,
    { "messages is {}, not a list; an empty list is %[%], which a Lua script writes as "
      .. "json.array%(%)" } },
  { "an id that it hands out twice", [[
      local n = 0
      node.on("generate", function() n = n + 1; return { type = "generate_ok", id = n } end)
    ]], "--time-limit 4 --rate 20", 1,
    { "handed out more than once Duplicate: id %d+ was issued 5 times, by n%d at " } },
  { "another echo", ECHO:format('msg.body.echo = msg.body.echo:gsub("7$", "seven")'),
    "--time-limit 10", 1,
    { 'got "Please echo %d*7" at %d+%.%d+ s and replied "Please echo %d*seven"%.' } },
  { "a reply of another type", ECHO:gsub("echo_ok", "ekko"):format(""), "--time-limit 2", 1,
    { "Malformed replies: %d+, starting with n%d at %d+%.%d+ s: answered echo with {\"echo\":",
      'in_reply_to":1,"type":"ekko"}: type is "ekko", not "echo_ok"' } },
  { "a message to a node that does not exist",
    ECHO:format('node.send("n77", { type = "hello" })'), "--time-limit 2", 1,
    { "Ignored nodes: 5, starting with n%d at %d+%.%d+ s: it sent a message to n77, which "
      .. "does not exist, and was ignored from then on, as in Maelstrom: " } },
  { "a handler that fails, which clients survive",
    ECHO:format('if msg.body.echo:find("[02468]$") then error("even") end'), "--time-limit 5", 1,
    { " Errors: crash ",
      "script.lua:2: even .*Script errors: %d+, starting with n%d: the error above "
        .. "%(.*/node%-logs/n%d.log%)" } },
  { "a node that speaks to the first one too early",
    ECHO:format("") .. 'node.on_init(function() node.send(node.ids[1], { type = "hi" }) end) '
      .. 'node.on("hi", function() end)', "--time-limit 2", 0,
    { "Warnings: %d, starting with n[2-5] at %-0.%d+ s: it sent a message to n1 before that node "
      .. "got its init. Maelstrom starts that node last, and may then stop reading the "
      .. "sender's " } },
  { "a handler that never answers", 'node.on("echo", function() end)', "--time-limit 2", 1,
    { 'No reply: 5 "echo" requests arrived, and none got a reply. The handler at ' } },
  { "a setup that it does not answer", "", "-w broadcast --time-limit 1", 1,
    { 'n%d did not answer "topology": not_supported %(10%)' } },
  { "a loop that sleeps for no time", ECHO:format("while true do node.sleep(0) end"),
    "--time-limit 2", 1, { "time stands still: a million events at one instant" } },
  { "timers of no time", "local function again() node.after(0, again) end "
    .. ECHO:format("again()"), "--time-limit 2", 1,
    { "time stands still: a million events at one instant" } },
  { "too little availability", ECHO:format('if node.random(2) == 1 then error("no") end'),
    "--time-limit 10 --availability total", 1,
    { "INVALID %S*script.lua:2: .*; availability 0.%d+ is below the required 1" } },
  { "as much availability as was asked", ECHO:format('if node.random(9) == 1 then error("no") end'),
    "--time-limit 10 --availability 0.4 --no-strict", 0,
    { "Availability 0.8", " WARNING script error on n%d: %S* no%. Maelstrom would not notice" } },
}

-- Scripts that do not load, and the message.
local BROKEN = {
  ["local = 1"] = ":2: <name> expected near '='",
  ["\nerror('boom')"] = ":3: boom",
  ["print(undeclared)"] = ":2: undeclared global 'undeclared'",
  ['require "nosuch"'] = ":2: module 'nosuch' not found:",
  ["os.time()"] = ":2: os.time is not available to a script here: use node.now() for time",
  ["io.open('x')"] =
    ":2: io.open is not available to a script here: a sandboxed script has no files",
}

describe("./sim test", function()
  local sh = shell.open(teardown)

  local function sim(text, options)
    local script = sh:write("script.lua", 'local node = require "hearsay"\n' .. text)
    return sh:run(("./sim test --verbose --store %s %s %s"):format(quote(sh:path("store")), script,
      options))
  end

  for _, case in ipairs(CASES) do
    local name, text, options, status, expected = table.unpack(case)
    it("finds " .. name, function()
      local ran = sim(text, options)
      local screen = ran.out:gsub("%s+", " ")
      assert.equal(status, ran.status, screen)
      for _, pattern in ipairs(expected) do
        assert.matches(pattern, screen)
      end
    end)
  end

  for text, message in pairs(BROKEN) do
    it("does not begin with " .. text:gsub("\n", ""), function()
      local ran = sim(text, "")
      assert.same({ 255, "" }, { ran.status, ran.out })
      local expected = "hearsay: " .. sh:path("script.lua") .. message
      assert.equal(expected, ran.err:sub(1, #expected))
      assert.matches("^[^\n]*\nTo run it again whenever you save:",
        (ran.err:gsub("\n\t> [^\n]*", "")))
    end)
  end

  it("asks for the workload where the handlers do not tell", function()
    assert.matches("^hearsay: cannot tell the workload from what the script handles %(ping%): "
      .. "name it with %-w.\nTo write a workload for your own service:\n  ./sim new workload ",
      sim('node.on("ping", function() end)', "").err)
  end)

  it("advises a workload of one's own for each example of a service", function()
    for _, name in ipairs({ "cart", "lock", "registry" }) do
      local ran = sh:run(("./sim test challenges/examples/%s.lua"):format(name))
      assert.matches(("./sim new workload challenges/examples/%s.lua\n"):format(name), ran.err, 1,
        true)
    end
  end)
end)
