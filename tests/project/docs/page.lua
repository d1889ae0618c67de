-- A page of the documentation whose examples are run. In the page, in this order, stand
--
--   - ```lua mine.lua   a file: it is written under that name
--   - ```sh             commands: where the next block shows output, they are run, in a folder
--                       that has only the files of the page so far; see reader.lua
--   - ```               what one sees: each line is a line of what the commands printed, in that
--                       order; `...` stands for lines that are left out, and within a line
--                       for words
--
-- A line <!-- files: other.md --> gives a page the files of another one.
--
-- A page shows what its commands print, so a figure that changes makes the page wrong. With UPDATE
-- set in the environment, its lines are replaced by those of the output that begin as they do.

local reader = dofile("tests/project/docs/reader.lua")
local shell = dofile("tests/helpers/shell.lua")

local page = {}

--- The blocks of a text: {language, name, text, line}; the language is "" where there is none.
function page.blocks(text)
  local blocks, block, number = {}, nil, 0
  for line in (text .. "\n"):gmatch("(.-)\n") do
    number = number + 1
    local info = line:match("^```(.*)$")
    if info and block then
      block.text = table.concat(block, "\n", 1, #block) .. "\n"
      blocks[#blocks + 1], block = block, nil
    elseif info then
      local language, name = info:match("^(%S*)%s*(%S*)")
      block = { language = language, name = name ~= "" and name or nil, line = number }
    elseif block then
      block[#block + 1] = line
    end
  end
  assert(not block, "a block is not closed")
  return blocks
end

local function lines_of(text)
  local lines = {}
  for line in text:gmatch("[^\n]+") do
    line = line:gsub("%s+$", "")
    lines[#lines + 1] = line ~= "" and line or nil
  end
  return lines
end

local function is_shown_by(printed, line)
  local pattern = line:gsub("%p", "%%%0"):gsub("(%S +)%%%.%%%.%%%.%f[ \0]", "%1.+")
  return printed:find("^" .. pattern .. "$") ~= nil
end

-- The first line that is not there, and the text with the lines as they should be.
local function compare(block, output)
  local printed, at, wrong, fixed = lines_of(output), 0, nil, {}
  for _, expected in ipairs(block) do
    local line = expected:gsub("%s+$", "")
    local found
    if line == "" or line == "..." then
      found = at
    else
      for i = at + 1, #printed do
        if is_shown_by(printed[i], line) then
          found = i
          break
        end
      end
    end
    local replacement = expected
    if not found then
      wrong = wrong or line
      local word = line:match("^%s*%S+%s?%a*")
      for i = at + 1, #printed do
        if printed[i]:sub(1, #word) == word then
          found, replacement = i, printed[i]
          break
        end
      end
    end
    at = found or at
    fixed[#fixed + 1] = replacement
  end
  return wrong, table.concat(fixed, "\n") .. "\n"
end

--- Whether commands can get a pseudo-terminal, from the program script of util-linux.
page.has_terminal = os.execute("script -qec 'test -t 1' /dev/null </dev/null >/dev/null 2>&1")

--- Returns commands that run others in a terminal of 80 columns, as the reader does.
function page.in_terminal(commands)
  return ("TERM=dumb script -qec %s /dev/null | tr -d '\\r'")
    :format(shell.quote("stty cols 80\n" .. commands))
end

local function run(commands, prefix)
  return shell.output(("%s{ %s\n} 2>&1 </dev/null"):format(prefix, commands)) .. "\n"
end

--- Writes the files that a page takes from others into a folder.
function page.write_borrowed_files(path, text, folder)
  for name in text:gmatch("<!%-%- files: (%S+) %-%->") do
    for _, block in ipairs(page.blocks(shell.read((path:match("^.*/") or "") .. name))) do
      if block.name then
        shell.write(folder .. "/" .. block.name, block.text)
      end
    end
  end
end

--- Whether a page runs real servers. Then `make test-servers` runs it, and `make test` does not.
function page.needs_servers(path)
  return shell.read(path):find("<!-- needs: servers -->", 1, true) ~= nil
end

--- Runs a page's examples.
-- @tparam string path
-- @tparam[opt] function translate takes the commands of a block and returns those to run
-- @tparam[opt] boolean update whether to replace what is wrong; default: whether UPDATE is set
-- @treturn integer how many blocks of output were compared
-- @raise with the place and what was printed, where the page shows something else
function page.run(path, translate, update)
  local text, folder = shell.read(path), shell.new_folder()
  local prefix = reader.move_in(path, folder)
  local commands, compared, failure, updated = nil, 0, nil, text
  page.write_borrowed_files(path, text, folder)
  for _, block in ipairs(page.blocks(text)) do
    if block.name then
      shell.write(folder .. "/" .. block.name, block.text)
    elseif block.language == "sh" then
      commands = translate and translate(block.text) or block.text
    elseif block.language == "" and commands then
      local output = run(commands, prefix)
      local wrong, fixed = compare(block, output)
      compared = compared + 1
      if wrong then
        failure = failure or ("%s:%d: the output has no line %q here; it is\n%s"):format(path,
          block.line, wrong, output)
        local from, to = updated:find(block.text, 1, true)
        updated = updated:sub(1, from - 1) .. fixed .. updated:sub(to + 1)
      end
    end
    if block.language ~= "sh" then
      commands = nil
    end
  end
  os.execute("rm -rf " .. folder)
  if update == nil then
    update = os.getenv("UPDATE") ~= nil
  end
  if failure and update then
    shell.write(path, updated)
    return page.run(path, translate, false) -- fails for lines that need more than new figures
  elseif failure then
    error(failure, 0)
  end
  return compared
end

return page
