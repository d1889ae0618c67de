-- #full
-- ./sim completion: what may follow on a command line, and the shells that ask for it.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

-- A command line up to the cursor, and what the last word may become. A bar stands for an empty
-- last word.
local CASES = {
  ["sim ex"] = "explore",
  ["./sim test --ne"] = "--network --nemesis --nemesis-interval",
  ["sim test --seeds"] = "",
  ["sim test --topology tr"] = "tree tree2 tree3 tree4",
  ["sim test --topology=tree3"] = "--topology=tree3",
  ["sim test --topology |"] = "line grid ring tree tree2 tree3 tree4 star total hypercube "
    .. "random:4 small-world watts-strogatz scale-free clusters",
  ["sim test -w txn"] = "txn-rw-register txn-list-append",
  ["sim test --nemesis s"] = "spike skew stall slow-disk stuck-disk stutter",
  ["sim test --nemesis skew,loss,s"] = "skew,loss,spike skew,loss,skew skew,loss,stall "
    .. "skew,loss,slow-disk skew,loss,stuck-disk skew,loss,stutter",
  ["sim test challenges/ec"] = "", -- the shell offers files
  ["sim test --rate 1"] = "",
  ["sim help form"] = "format",
  ["sim completion z"] = "zsh",
  ["./node --tr"] = "--trace",
  ["node --trace=f"] = "--trace=full",
  ["node --trace f"] = "",
  ["node --color al"] = "always",
  ["hearsay expl"] = "explore",
  ["hearsay no"] = "node",
  ["hearsay node --tr"] = "--trace",
}

describe("./sim completion", function()
  local sh = shell.open(teardown)

  setup(function()
    for _, name in ipairs({ "bash", "zsh", "fish" }) do
      sh:write(name, sh:run("./sim completion " .. name).out)
    end
  end)

  for line, expected in pairs(CASES) do
    it("knows how to continue " .. line, function()
      local words = line:gsub("|", "''")
      local ran = sh:run("./sim completion -- " .. words)
      assert.same({ 0, "" }, { ran.status, ran.err })
      assert.equal(expected, (ran.out:gsub("\t[^\n]*", ""):gsub("\n$", ""):gsub("\n", " ")))
    end)
  end

  -- Runs a script in a shell, with ./sim in PATH. SHELL stands for the shell's completion.
  local function ask(name, script)
    if sh:run("command -v " .. name).status ~= 0 then
      pending("needs " .. name)
    end
    local ran = sh:run(("PATH=%s:$PATH %s -c %s"):format(quote(sh.root), name,
      quote((script:gsub("SHELL", quote(sh:path(name)))))))
    assert.equal("", ran.err)
    return ran.out
  end

  it("completes in bash, which splits words at =", function()
    for words, expected in pairs({ ["./sim ex"] = "explore\n", ["node --trace = f"] = "full\n",
      ["sim test --latency-dist ="] = "constant\nuniform\nexponential\nexact\n" }) do
      assert.equal(expected, ask("bash", ("source SHELL; COMP_WORDS=(%s); "
        .. "COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _hearsay ${COMP_WORDS[0]}; "
        .. "printf '%%s\\n' \"${COMPREPLY[@]}\""):format(words)))
    end
  end)

  it("completes in fish", function()
    for line, expected in pairs({ ["./sim ex"] = "explore", ["node --trace=fu"] = "--trace=full",
      ["sim test --nemesis skew,lo"] = "skew,loss" }) do
      assert.equal(expected, ask("fish", "source SHELL; complete -C " .. quote(line)):match("^%S+"))
    end
  end)

  it("is text that zsh can read", function()
    assert.equal("", ask("zsh", "zsh -n SHELL"))
  end)
end)
