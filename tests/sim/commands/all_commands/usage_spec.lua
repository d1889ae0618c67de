-- #full
-- ./sim: its help, and what it says about command lines that are wrong.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("./sim", function()
  local sh = shell.open(teardown)

  it("shows the commands on one screen, and each command's help", function()
    local ran = sh:run("./sim --help")
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.matches("^Usage: ./sim .*\n  explore +%l", ran.out)
    assert.is_true(#shell.lines(ran.out) <= 24)
    assert.same({ 254, "", ran.out }, { sh:run("./sim").status, sh:run("./sim").out,
      sh:run("./sim").err })
    assert.equal(ran.out, sh:run("./sim help").out:match("^(.-\n)\nTopics"))
    assert.matches("^Usage: ./sim compare ", sh:run("./sim help compare").out)
    assert.equal(sh:run("./sim help check").out, sh:run("./sim check --help").out)
    assert.matches("^hearsay %d+%.%d+%.%d+\n$", sh:run("./sim --version").out)
    assert.equal(sh:run("./node --help").out, sh:run("./sim help node").out)
    assert.matches("\nhistory.jsonl +a line for each operation", sh:run("./sim help format").out)
  end)

  -- The status, and how the message begins. It is always one line.
  for arguments, case in pairs({
    ["tset"] = { 254, 'unknown command "tset"; did you mean test?\n' },
    ["bogus"] = { 254, 'unknown command "bogus"; expected one of test, ' },
    ["challenges/echo_1.lua"] = { 254, '"challenges/echo_1.lua" is not a command; to run a script: '
      .. "./sim test challenges/echo_1.lua\n" },
    ["--rate 5"] = { 254, "expected a command before --rate, as in ./sim test --rate\n" },
    ["help fromat"] = { 254, 'there is no help on "fromat"; did you mean format?\n' },
    ["test"] = { 254, "expected a script, as in ./sim test challenges/echo_1.lua\n" },
    ["test nothing"] = { 254, 'unexpected word "nothing"; expected a script, such as ' },
    ["test --bin .github"] = { 254, "./.github is a folder without a program; expected a Lua " },
    ["test challenges/brodcast_3c.lua"] = { 254,
      "no such script: challenges/brodcast_3c.lua; did you mean challenges/broadcast_3c.lua?\n" },
    ["test --bin './node'"] = { 254,
      "--bin ./node: expected a Lua script after it, such as challenges/echo_1.lua\n" },
    ["test --bin './node x.txt'"] = { 254, "--bin ./node: expected a Lua script after it, such " },
    ["test --bin ./other"] = { 254, "--bin ./other: there is no such program" },
    ["test challenges/unique_ids_2.lua -- uuid9"] = { 255, "challenges/unique_ids_2.lua:" },
    ["test nosuch.py"] = { 254,
      "--bin ./nosuch.py: there is no such program in " .. sh.root },
    ["shrink challenges/echo_1.lua --real-time"] = { 254, "shrink runs in virtual time" },
    ["watch nosuch.lua"] = { 254, "no such script: nosuch.lua" },
    ["challenge 3f x.lua"] = { 254, 'there is no challenge "3f"; ./sim challenge lists ' },
    ["compare"] = { 254, "expected a script, as in ./sim compare " },
    ["compare challenges/echo_1.lua nosuch.lua"] = { 254, "no such script: nosuch.lua" },
    ["compare challenges/echo_1.lua -w nosuch.lua"] = { 254, "--workload nosuch.lua: cannot open" },
    ["compare challenges/echo_1.lua --topology line --topology rung"] = { 254,
      "--topology rung: " },
    ["report a b"] = { 254, 'unexpected word "b"; expected one DIR, which is a\n' },
    ["completion"] = { 254, "which shell? expected one of bash, zsh, fish\n" },
    ["completion fis"] = { 254, 'unknown shell "fis"; did you mean fish?\n' },
  }) do
    it("refuses " .. arguments, function()
      local ran = sh:run("./sim " .. arguments)
      assert.same({ case[1], "" }, { ran.status, ran.out })
      assert.equal("hearsay: " .. case[2], ran.err:sub(1, #case[2] + 9))
      assert.equal(1, #shell.lines((ran.err:gsub("To run it again whenever you save:.*", ""))))
    end)
  end

  it("names the line of a script that does not load, in each command", function()
    local script = quote(sh:write("fails.lua", 'error("oh no")'))
    for _, command in ipairs({ "test", "explore", "shrink", "replay", "compare" }) do
      local ran = sh:run(("./sim %s --bin %s"):format(command, script))
      assert.same({ 255, "" }, { ran.status, ran.out })
      assert.matches("^hearsay: [^\n]*fails.lua:1: oh no\n$",
        (ran.err:gsub("To run it again whenever you save:.*", "")))
    end
  end)
end)
