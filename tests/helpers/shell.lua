-- Runs real programs for the specs, as a shell would: input through a pipe, output and
-- diagnostics collected, exit status known.
--
--     local shell = dofile("tests/helpers/shell.lua")
--     local sh = shell.open(teardown)
--
--     local ran = sh:run("./node --version")
--     ran.out, ran.err, ran.status

local TIMEOUT = 600 -- seconds; only a hang takes so long, even with sanitizers on a busy machine
local LETTERS = "bfgjkpqvwz"

local Shell = {}
Shell.__index = Shell

local shell = {}

--- A word that a shell takes as it is.
function shell.quote(word)
  return "'" .. word:gsub("'", "'\\''") .. "'"
end

--- The lines of a text, without their newlines.
function shell.lines(text)
  local lines, from = {}, 1
  while from <= #text do
    local newline = text:find("\n", from, true) or #text + 1
    lines[#lines + 1] = text:sub(from, newline - 1)
    from = newline + 1
  end
  return lines
end

--- A screen in one line, with single spaces, so that a pattern need not know where it is wrapped.
function shell.flat(screen)
  return (screen:gsub(" \\\n", " "):gsub("%s+", " "))
end

--- The last command that a screen suggests, in one line.
function shell.next_command(screen)
  return (screen:gsub(" \\\n +", " "):match(".*  (%S*sim %l+ [^\n]*)"))
end

--- The command that a screen of `test --verbose` has for repeating its run, in one line.
function shell.again(screen)
  return (screen:gsub(" \\\n +", " "):match("Run it again\n +([^\n]*)"))
end

--- What a command prints, without the last newline.
function shell.output(command)
  local pipe <close> = assert(io.popen(command))
  return (pipe:read("a"):gsub("\n$", ""))
end

--- The contents of a file. Raises if there is none.
function shell.read(path)
  local file <close> = assert(io.open(path, "rb"))
  return file:read("a")
end

--- Writes a file and returns its path.
function shell.write(path, text)
  local file = assert(io.open(path, "wb"))
  assert(file:write(text))
  assert(file:close())
  return path
end

--- Makes a temporary folder and returns its path. The random part of its name has only
-- LETTERS, since ./sim reads a challenge into a name of mktemp's such as "tmp.z60C2eaYmE".
function shell.new_folder()
  local random <close> = assert(io.open("/dev/urandom", "rb"))
  local letters = random:read(10):gsub(".", function(byte)
    local at = byte:byte() % #LETTERS + 1
    return LETTERS:sub(at, at)
  end)
  local parent = (os.getenv("TMPDIR") or ""):match(".+") or "/tmp"
  local folder = ("%s/tmp.%s"):format(parent:gsub("/$", ""), letters)
  assert(os.execute("mkdir -m 700 " .. shell.quote(folder)), "cannot make a temporary folder")
  return folder
end

--- Makes a temporary folder: `sh.folder`. The repository is `sh.root`. With busted's `teardown` the
-- folder is removed in the end. Specs put both paths into commands as they are, so `sh.root` is a
-- link if the repository's path would need quotes.
function shell.open(teardown)
  local sh = setmetatable({ folder = shell.new_folder(), root = shell.output("pwd") }, Shell)
  if sh.root:find("[^%w/._-]") then
    assert(os.execute(("ln -s %s %s.root"):format(shell.quote(sh.root), shell.quote(sh.folder))))
    sh.root = sh.folder .. ".root"
  end
  if teardown then
    teardown(function() sh:close() end)
  end
  return sh
end

--- Removes the folder.
function Shell:close()
  os.execute(("rm -rf %s %s.root"):format(shell.quote(self.folder), shell.quote(self.folder)))
end

--- The path of a file in the folder.
function Shell:path(name)
  return self.folder .. "/" .. name
end

--- Writes a file in the folder and returns its path.
function Shell:write(name, text)
  return shell.write(self:path(name), text)
end

--- The contents of a file in the folder; or nil when there is none.
function Shell:read(name)
  local file <close> = io.open(self:path(name), "rb")
  return file and file:read("a")
end

--- Runs a command of the shell.
-- @tparam string command
-- @tparam[opt] table options `input`: text for its standard input, which is empty otherwise;
--   `cwd`: the folder it runs in, which is the repository otherwise
-- @treturn table out, err, status
function Shell:run(command, options)
  options = options or {}
  local feed = options.input and "cat " .. shell.quote(self:write(".in", options.input)) or ":"
  local pipe = assert(io.popen(("cd %s && %s | timeout %d sh -c %s 2>%s"):format(
    shell.quote(options.cwd or self.root), feed, TIMEOUT, shell.quote(command),
    shell.quote(self:path(".err")))))
  local out = pipe:read("a")
  local _, _, status = pipe:close()
  if status == 124 then
    error("took too long: " .. command, 2)
  end
  return { out = out, err = self:read(".err"), status = status }
end

-- The signal waits for processor time, since a busy machine may take any time to start a program.
local INTERRUPT = [[
%s &
pid=$!
if [ -e /proc/self/stat ]; then
  while [ "$(awk '$3 != "Z" { print $14 + $15 }' /proc/$pid/stat)" -lt %d ]; do sleep 0.02; done
else
  sleep 5
fi 2>/dev/null
kill -%s $pid
wait $pid]]

--- Runs one program as Shell:run does, and interrupts it after half a second of computing.
-- The options may have `after`, in seconds, and another `signal`.
function Shell:interrupt(command, options)
  options = options or {}
  local ticks = math.floor(100 * (options.after or 0.5))
  return self:run(INTERRUPT:format(command, ticks, options.signal or "INT"), options)
end

return shell
