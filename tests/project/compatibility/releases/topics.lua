-- Each topic that the release's `help` lists opens today, and not by a search of the headings.

local commands = require "sim.commands"
local topics = require "sim.cli.topics"

return function(release)
  local list = release:output("old", "./sim help"):match("\nTopics, for .*") or ""
  local count = 0
  for line in list:gmatch("\n    ([^\n]*)") do
    for topic in line:gmatch("[^, ]+") do
      release:expect(commands.find(topic) or topics.show(topic), "there is no topic %s", topic)
      count = count + 1
    end
  end
  assert(count > 0, "cannot read the release's topics")
  return ("%d topics"):format(count)
end
