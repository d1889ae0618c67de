-- #slow
-- The challenges as Maelstrom starts them: processes that read and write lines. What they do as a
-- cluster is in tests/challenges.

local shell = dofile("tests/helpers/shell.lua")

describe("a challenge over pipes", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)

  it("starts by one path, from any folder, and answers init", function()
    for _, path in ipairs(shell.lines(sh:run("ls challenges/*.lua challenges/variants/*.lua").out))
    do
      local data = path:find("durable") and "./node --data " .. sh.folder .. " " or ""
      for _, command in ipairs({ data .. path,
        data ~= "" and data .. path or "here=$(pwd); cd /; \"$here/node " .. path .. "\"" }) do
        local said = talk.raw(command, { talk.init({ "n3", "n1", "n2" }) })
        local answer
        for _, reply in ipairs(said.replies) do -- some greet the other nodes first
          answer = reply.dest == "c0" and reply.body or answer
        end
        assert.same({ type = "init_ok", in_reply_to = 1 }, answer, command)
        assert.same({ 0, {} }, { said.status, said.errors }, command)
      end
    end
  end)

  it("is explained: each variant's header names its idea, cost and weakness", function()
    for _, path in ipairs(shell.lines(sh:run("ls challenges/variants/*.lua").out)) do
      local header = shell.read(path):match("^#![^\n]+\n[^\n]+\n(%-%-%-.-)\n\n")
      for _, word in ipairs({ "Idea", "Cost", "Weakness" }) do
        assert.matches("\n-- " .. word .. ": ", header, 1, true)
      end
    end
  end)

  -- Numbers and arrays that a JSON library with only doubles and tables gets wrong.
  it("echo_1 returns exactly what it was sent", function()
    for _, text in ipairs({
      "9007199254740993", "9223372036854775807", "-9223372036854775808", "-1", "1.0", "-0.0", "0.1",
      "1.7976931348623157e+308", "[]", "{}", "[[],{}]", '{"a":[]}', "[null]", '"é€😀"',
      [["\"\\/\n\u0000"]], '""',
    }) do
      local said = talk.to("challenges/echo_1.lua",
        { talk.message('{"type":"echo","msg_id":2,"echo":' .. text .. "}") })
      assert.matches('"echo":' .. text .. ",", said.out, 1, true)
    end
  end)

  it("unique_ids_2 has three kinds of ids, all different between nodes and starts", function()
    local found = {}
    for kind, pattern in pairs({ flake = "^%d+$", counter = "^n%d%-%w+%-%d+$",
      uuid7 = "^%x+%-%x+%-7%x%x%x%-[89ab]%x%x%x%-%x+$" }) do
      for _, ids in ipairs({ { "n1", "n2" }, { "n2", "n1" }, { "n2", "n1" } }) do
        local lines = {}
        for i = 1, 100 do
          lines[i] = talk.message({ type = "generate", msg_id = i + 1 })
        end
        local said = talk.to("challenges/unique_ids_2.lua " .. kind, lines, ids)
        for _, reply in ipairs(said.replies) do
          local id = reply.body.id
          assert.matches(pattern, tostring(id))
          assert.is_nil(found[id])
          found[id] = true
        end
      end
    end
    local ran = sh:run("./node challenges/unique_ids_2.lua uuid9")
    assert.matches("expected flake, counter or uuid7, not uuid9\n$", ran.err)
  end)
end)
