-- #slow
-- The commands of ./sim: their examples work, their help names every option, and completion knows
-- them.

local commands = require "sim.commands"
local completion = require "sim.commands.completion"
local help = require "sim.cli.help"
local kinds = require "sim.base.kinds"
local node = require "cli.node"
local option_table = require "sim.options.table"
local parser = require "sim.options.parser"
local worlds = require "hearsay.world"

-- Checks a help text and completion against a list of options.
local function check_options(text, list, program)
  local rest = text:match("\nExamples:.*")
  for line in text:gmatch("[^\n]+") do
    assert(utf8.len(line) <= 80 or line:find("^[Usage: ]+%./"), line)
  end
  local flags = {}
  for _, candidate in ipairs(completion.candidates({ table.unpack(program) })) do
    flags[candidate:match("^[^\t]+")] = true
  end
  for _, option in ipairs(list) do
    if option.name then
      assert.matches("\n  [- ][%w ][, ] %-%-" .. option.name:gsub("-", "%%-") .. "%f[^%w-]", rest)
      assert.is_true(flags["--" .. option.name], option.name)
    end
  end
end

describe("the help and completion of", function()
  for _, name in ipairs(commands.names) do
    it("./sim " .. name, function()
      local text = help.command(name)
      check_options(text, option_table.of(commands.find(name)), { "./sim", name, "--" })
      assert.matches("Exit status: 0 .*254 bad options", (text:gsub("%s+", " ")))
    end)
  end

  it("./node", function()
    check_options(help.command("node"), node.options, { "./node", "--" })
  end)
end)

describe("the examples of", function()
  for _, name in ipairs(commands.names) do
    it("./sim " .. name, function()
      local examples = commands.find(name).examples
      assert.is_true(#examples > 0)
      for _, example in ipairs(examples) do
        local words = kinds.command_words((example[2]:gsub(" [|>].*", "")))
        assert.equal(name, table.remove(words, 1))
        assert(parser.parse(words, commands.find(name)))
        for script in example[2]:gmatch("challenges/[%w/_]+%.lua") do
          assert.is_string(worlds.find_script(script))
        end
      end
    end)
  end
end)
