-- Draws odd command lines from the option tables of all commands, and says what is wrong with how
-- ./sim answers one. A new command or option is covered without a change here.

local commands = require "sim.commands"
local escape = require "sim.base.escape"
local faults = require "sim.nemesis.faults"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local option_table = require "sim.options.table"
local parser = require "sim.options.parser"
local randoms = require "hearsay.random"

local odd = {}

local NUMBERS = { "0", "1", "2", "3", "7", "-1", "-0", "0.5", "0.001", "1e-6", "1e-12", "1e-320",
  "100", "1000", "10000", "1e5", "1e6", "1e7", "1e9", "1e15", "1e308", "1e999", "2147483648",
  "9223372036854775807", "9223372036854775808", "1.0" }

local FEW = { "0", "1", "3", "-1", "0.5", "1e-12", "1000", "1e15", "9223372036854775807", "" }

local TEXTS = { "", " ", ",", ",,", "=", ".", "..", "nan", "inf", "0x10", "1,2", "1,,2", "2n",
  "100000n", "1..3", "3..1", "1:", ":", "a=", "a=1,2", "=1", "%s%d%", "[", "é", "\xff", "\27[31m",
  "a\nb", "it's $x", '"', "../x", "/dev/null/x", ("x"):rep(5000), "missing.lua", "empty.lua",
  "number.lua", "table.lua", "raises.lua", "function.lua", "folder.lua", "broken.json", "list.json",
  "kill@0-0.5", "kill:n9@0-1", "loss@0-1e9", "pause:@0-1", "partition:n1@0-9,partition:n2@0-9" }

--- The files that some of the texts name.
odd.FILES = {
  ["empty.lua"] = "", ["number.lua"] = "return 7", ["table.lua"] = "return {}",
  ["raises.lua"] = "error({})", ["function.lua"] = "return function() end",
  ["broken.json"] = '{"a": [', ["list.json"] = "[[], 1]",
}

local SCRIPTS = { "echo_1", "broadcast_3d", "g_counter_4", "kafka_5b", "lin_kv", "txn_list_append",
  "unique_ids_2" }

-- --live would connect to whatever host its text names.
local LEFT_OUT = { live = true }

--- The options of a command that take part.
function odd.options_of(name)
  return lists.filter(option_table.of(commands.find(name)), function(option)
    return option.name and not LEFT_OUT[option.name]
  end)
end

-- Appends a text, and its variants in which one number is odd.
local function add_variants(values, text)
  values[#values + 1] = text
  for from, to in text:gmatch("()%d+%.?%d*()") do
    for _, number in ipairs(FEW) do
      values[#values + 1] = text:sub(1, from - 1) .. number .. text:sub(to)
    end
  end
end

-- The words that follow a word in the examples of all commands.
local function examples_after(word)
  local found = {}
  for _, name in ipairs(commands.names) do
    for _, example in ipairs(commands.find(name).examples) do
      local words = kinds.command_words(example[2]) or {}
      for i = 2, #words do
        found[#found + 1] = words[i - 1] == word and words[i] or nil
      end
    end
  end
  return found
end

local known = {}

--- All odd values for an option: numbers and texts; and variants of its own words and of the
-- examples in the help.
function odd.values_of(option)
  if not known[option] then
    local values = lists.append(lists.append({}, NUMBERS), TEXTS)
    for _, word in ipairs(option.values or {}) do
      lists.append(values, { word, word .. "," .. word, word .. ":0", word .. ":2",
        word .. ":1e15", option.many and word .. "@0-0.5" or nil })
    end
    local examples = lists.matches(option.help, "%S*[%d][^%s]*[^%s.,;]")
    for _, text in ipairs(lists.append(examples, examples_after("--" .. option.name))) do
      add_variants(values, text)
    end
    for _, fault in ipairs(option.name == "faults" and faults.all or {}) do
      lists.append(values, { fault .. "@0-0.5", fault .. ":n1@0.2-9", fault .. ":n1+n1@0-1",
        ("%s@0-0.6,kill@0.1-0.5,%s@0.3-1"):format(fault, fault) })
    end
    known[option] = values
  end
  return known[option]
end

-- Odd operands of a command, and odd parameters of a script.
local function operands_of(name, operand)
  local values = lists.append(lists.append({}, TEXTS), operand.values or {})
  for _, text in ipairs(examples_after(name)) do
    add_variants(values, text)
  end
  return values
end

local PARAMETERS = lists.append({}, TEXTS)
for _, text in ipairs({ "window=1", "window=0.1..3", "window=1,2" }) do
  add_variants(PARAMETERS, text)
end

local function pick(random, list)
  return list[random:upto(#list)]
end

-- So many processes or threads would slow down the whole machine.
local function is_heavy(words)
  local line = " " .. table.concat(words, " ") .. " "
  return line:find(" %-%-threads=%d%d%d") or line:find(" %-%-real%-time ")
    and (line:find(" %-%-node%-count=%d%d%d") or line:find(" %-%-node%-count=1e"))
end

-- Most values are refused at once. Prefer those that the parser takes, since they get further.
local function draw_value(random, option, name)
  local values, value = odd.values_of(option), nil
  for _ = 1, random:upto(8) == 1 and 1 or 30 do
    value = pick(random, values)
    local _, why = parser.parse({ "--help", "--" .. option.name .. "=" .. value },
      commands.find(name))
    if not why then
      break
    end
  end
  return value
end

--- Draws the arguments of ./sim for a seed.
function odd.draw(seed)
  local random = randoms.stream(seed, "odd options")
  local name = commands.names[seed % #commands.names + 1]
  local command, all, words = commands.find(name), odd.options_of(name), { name }
  if command.operand then
    words[2] = pick(random, operands_of(name, command.operand))
  end
  local has = {}
  for _, option in ipairs(all) do
    has[option.name] = true
  end
  if has.bin then
    words[#words + 1] = "challenges/" .. pick(random, SCRIPTS) .. ".lua"
  end
  lists.append(words, has["time-limit"] and { "--time-limit=1" } or {})
  lists.append(words, has.seeds and { "--seeds=2" } or {})
  for _ = 1, random:upto(4) do
    local option = pick(random, all)
    if option.name ~= "help" then
      words[#words + 1] = "--" .. option.name
        .. (option.takes and "=" .. draw_value(random, option, name) or "")
    end
  end
  words[#words + 1] = random:upto(5) == 1 and pick(random, PARAMETERS) or nil
  return is_heavy(words) and odd.draw(seed + #commands.names) or words
end

--- Draws odd options of ./node or ./live for a seed, from the text of a --help. It leaves out
-- --nats, for the same reason as --live.
function odd.draw_from_help(seed, help)
  local random, all, words = randoms.stream(seed, "odd options"), {}, {}
  for flag, gap in help:gmatch("\n +(%-%-[%l-]+)([ []%S?)") do
    all[#all + 1] = flag ~= "--nats" and flag .. (gap ~= " " and "=" or "") or nil
  end
  for i = 1, random:upto(2) do
    words[i] = pick(random, all):gsub("=$", function()
      return "=" .. pick(random, random:upto(2) == 1 and NUMBERS or TEXTS)
    end)
  end
  return words, pick(random, TEXTS)
end

--- Prepares the folder of a shell (see shell.lua) for odd.try.
function odd.prepare(sh)
  sh:run("mkdir -p bin outer/work/folder.lua", { cwd = sh.folder })
  for name, text in pairs(odd.FILES) do
    sh:write("outer/work/" .. name, text)
  end
  sh:write("bin/xdg-open", "#!/bin/sh\n") -- in place of a browser
  sh:run("chmod +x bin/xdg-open", { cwd = sh.folder })
end

-- 130: the interrupt came before the program had started.
local STATUSES = { [0] = true, [1] = true, [2] = true, [130] = true, [254] = true, [255] = true }

--- Runs ./sim or another program, and interrupts a long run. Returns nil, or the command and what
-- is wrong.
function odd.try(sh, words, program)
  local command = (program or "sim") .. " " .. escape.command(words)
  local ran = sh:run(("PATH=%s:$PATH timeout --preserve-status -s INT -k 50 0.3 %s/%s"):format(
    sh:path("bin"), escape.shell(sh.root), command), { cwd = sh:path("outer/work") })
  local wrong = not STATUSES[ran.status] and "status " .. ran.status
    or ran.err:find("/lua/sim/[%w_/]+%.lua:%d+:") and "an error in the simulator"
    or ran.err:find("/lua/live/[%w_/]+%.lua:%d+:") and "an error in lua/live"
    or ran.err:find("/lua/cli/[%w_/]+%.lua:%d+:") and "an error in lua/cli"
    or ran.status >= 254 and ran.err == "" and "no reason"
    or ran.err:find("[\0-\8\11-\31]") and "a control character"
  return wrong and ("./%s\n  %s: %s"):format(command:gsub("xxxx+", "xx.."), wrong,
    ran.err:sub(1, 600)) or nil
end

return odd
