-- Users' text stays text in terminals, shells, CSV files and file names.

local escape = require "sim.base.escape"
local format = require "sim.base.format"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local shell = dofile("tests/helpers/shell.lua")

local WORDS = { "plain", "", "it's $x.lua", 'say "hi" -x', "a\\b", "`id`", "!!", "~", "=ls", "*",
  "a -b", "'", "\"' -x '\"", "é", "\27[31m", "-\t%s", "two\nlines\n\n", "\xff", "\u{9b}2J", "a\r" }

describe("sim.base.escape", function()
  it("shows control characters and invalid UTF-8, and keeps the rest", function()
    assert.equal("é\t✔\n", escape.terminal("é\t✔\r\n"))
    assert.equal("\\u001b[2J\\u0007\\u000d\\u009b\\u007f é\\xff\\xc2é",
      escape.terminal("\27[2J\7\r\u{9b}\127 é\xff\xc2é"))
    assert.equal("\u{9b}\127", json.decode(escape.terminal(json.encode("\u{9b}\127"))))
  end)

  it("shows the characters that would reorder a line", function()
    assert.equal("a\\u202eb\\u2066–…", escape.terminal("a\u{202e}b\u{2066}–…"))
    assert.equal("a?b?–…", format.clean("a\u{202e}b\u{2066}–…"))
  end)

  it("quotes words so that a shell and --bin read them back", function()
    for _, word in ipairs(WORDS) do
      assert.equal(word .. ".", shell.output("printf %s. " .. escape.shell(word)))
      assert.same({ word }, kinds.command_words(escape.shell(word)))
    end
  end)

  it("prints commands without control characters, also over several lines", function()
    local command = "printf '%s|' " .. escape.command(WORDS)
    assert.equal(command, escape.terminal(command))
    for _, text in ipairs({ command, table.concat(format.shell_lines(command, 10), "\n") }) do
      assert.equal(table.concat(WORDS, "|") .. "|", shell.output(text))
    end
  end)

  it("makes no formula of a CSV cell", function()
    for text, cell in pairs({ ["=1+1"] = "'=1+1", ["@a"] = "'@a", ["-a"] = "'-a", [" +a"] = "' +a",
      ["-1.5"] = "-1.5", ['=a,"b"'] = [["'=a,""b"""]], ["a\rb"] = '"a\rb"', a = "a" }) do
      assert.equal(cell, escape.csv(text))
    end
  end)

  it("keeps a file in its folder", function()
    assert.equal("%2E.%2F..%2Fx%25", escape.file_name("../../x%"))
  end)
end)
