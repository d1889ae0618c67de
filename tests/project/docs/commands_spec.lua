-- #full
-- The commands that a page shows without their output. page.lua runs those with output.
--
-- Each runs with a short load and a small cluster, and must not be refused. Our own solutions stand
-- in for the reader's programs, and hearsay for Maelstrom. A command that needs other machines or
-- compilers, or never ends, only has its options read.
--
-- #split full 2

local isolation = dofile("tests/helpers/isolation.lua")
local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"
local page = dofile("tests/project/docs/page.lua")
local reader = dofile("tests/project/docs/reader.lua")
local shell = dofile("tests/helpers/shell.lua")

local SOLUTION = "challenges/broadcast_3c.lua"
local STAND_INS = { ["echo.rb"] = "challenges/echo_1.lua", ["mine.lua"] = SOLUTION,
  ["mine_3b.lua"] = SOLUTION, ["my-go-node"] = SOLUTION, ["my-node.c"] = SOLUTION,
  ["node.py"] = SOLUTION, ["node.jar"] = SOLUTION }
local ONLY_READ = { "%-%-live", "%-%-wasm", "%-%-merge", "%-%-virtual%-time", "%./hashicorp",
  "%./libraft", "^hearsay live node ", '%-%-bin "python', "command %-v", "my%-go%-node",
  "^hearsay live %l+ /var/backups", " watch ", " serve", "^hearsay data " }
local OTHER_TOOLS = { "sudo", "nats-server", "parallel", "git", "go", "cc", "busted", ".ci/run",
  "pkill", "export" }
local TESTS = "%./node %-%-lua .*tests/" -- make test and make test-page run these
local LIMITS = { ["node-count"] = 8, ["time-limit"] = 1, seeds = 1, ["warm-up"] = 1, rate = 20,
  concurrency = 16, ["quiet-time"] = 1 }

local function commands_of(path)
  local blocks, commands = page.blocks(shell.read(path)), {}
  for i, block in ipairs(blocks) do
    if block.language == "sh" and not block.name and (blocks[i + 1] or {}).language ~= "" then
      lists.append(commands, shell.lines((block.text:gsub("\\\n%s*", ""):gsub(" +# [^\n]*", ""))))
    end
  end
  return commands, blocks
end

local function shortened(command)
  local more = { challenge = " --seeds 1", explore = " --seeds 2 --no-shrink",
    compare = " --seeds 1 --time-limit 1 --steps 2", test = " --time-limit 1" }
  local extra = (more[command:match("^hearsay (%l+)")] or ""):gsub(" %-%-(%S+) %d", function(name)
    return command:find("--" .. name, 1, true) and "" or nil
  end)
  local before, after = command:match("^(.-)( %-%- .*)$")
  return ((before or command):gsub("%-%-([%l-]+) ([%d,]+)%f[ \0]", function(name, numbers)
    local number = tonumber(numbers:match("%d+"))
    return LIMITS[name] and ("--%s %d"):format(name, math.min(number, LIMITS[name]))
  end):gsub("random:%d+", "random:4")) .. extra .. (after or "")
end

local function open_folder(path, blocks)
  local sh = shell.open()
  local prefix = reader.move_in(path, sh.folder)
  for name, source in pairs(STAND_INS) do
    sh:write(name, "#!/usr/bin/env -S hearsay node\n" .. shell.read(source):gsub("^#![^\n]*\n", ""))
  end
  for _, block in ipairs(blocks) do
    if block.name then
      sh:write(block.name, block.text)
    end
  end
  page.write_borrowed_files(path, shell.read(path), sh.folder)
  sh:run("chmod +x *.*", { cwd = sh.folder })
  return sh, prefix
end

local function try(sh, prefix, text)
  local command = text:gsub("^maelstrom ", "hearsay "):gsub("^%./sim ", "hearsay ")
    :gsub("^[%u%d]+=%S+ ", ""):gsub("^%u+=%S+ ", "")
  local program = command:match("%S+")
  if program == "make" then
    for _, word in ipairs(lists.matches(command:sub(6), "%S+")) do
      local rules = shell.read("Makefile") .. shell.read("scripts/tasks.mk")
      assert(word:find("=") or rules:find("\n" .. word .. ":", 1, true), text)
    end
  elseif program == "hearsay" then
    if command:find("^hearsay new") then
      os.remove(sh:path("mine_3b.lua"))
    end
    local is_only_read = lists.filter(ONLY_READ, function(pattern)
      return command:find(pattern)
    end)[1]
    local tried = is_only_read and command:gsub("^%S+ %S+", "%0 --help")
      :gsub("%-%-live %S+", ""):gsub("%$%b()", "1"):gsub('"?%$[%u_]+"?', "1") or shortened(command)
    local ran = sh:run(prefix .. tried)
    assert(ran.status <= 2, ("%s: status %d\n%s"):format(text, ran.status, ran.err))
  else
    assert(lists.contains(OTHER_TOOLS, program) or command:find(TESTS), "unknown command: " .. text)
  end
end

describe("the commands without output", function()
  for _, entry in ipairs(manual.pages()) do
    local commands, blocks = commands_of(entry.path)
    if commands[1] then
      it("run in " .. entry.path, function()
        if isolation.obstacle() then
          return pending(isolation.obstacle())
        end
        local sh, prefix = open_folder(entry.path, blocks)
        finally(function() sh:close() end)
        for _, command in ipairs(commands) do
          try(sh, prefix, command)
        end
      end)
    end
  end
end)
