-- Each option in the release's help is in today's, for each command.

local function options_of(help)
  local options = {}
  for line in help:gmatch("[^\n]+") do
    local short, long = line:match("^ +(%-%a), (%-%-[%l-]+)")
    options[#options + 1] = short
    options[#options + 1] = long or line:match("^   ? ? ? ?(%-%-[%l-]+)")
  end
  return options
end

return function(release)
  local commands, count = { "./node" }, 0
  for _, name in ipairs(release:commands()) do
    commands[#commands + 1] = "./sim " .. name
  end
  if release:run("old", "[ -x live ]").status == 0 and release:run("new", "[ -x live ]").status == 0
  then
    for name in release:output("old", "./live --help"):gmatch("\n  (%l+)  ") do
      commands[#commands + 1] = "./live " .. name
    end
  end
  for _, command in ipairs(commands) do
    local is_there = {}
    for _, option in ipairs(options_of(release:help("new", command))) do
      is_there[option] = true
    end
    for _, option in ipairs(options_of(release:help("old", command))) do
      release:expect(is_there[option], "the help of %s no longer has %s", command, option)
      count = count + 1
    end
  end
  assert(count > #commands, "cannot read the release's --help")
  return ("%d options of %d commands"):format(count, #commands)
end
