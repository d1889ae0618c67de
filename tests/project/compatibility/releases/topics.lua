-- Each topic that the release's `help` lists opens today, and not by a search of the headings.

local commands = require "sim.commands"
local topics = require "sim.cli.topics"

-- This topic is the release's table of old names, which the promise does not cover.
local OLD_NAMES = "old-names"

return function(release)
  local list = release:output("old", "./sim help"):match("\nTopics, for .*") or ""
  local count = 0
  for line in list:gmatch("\n    ([^\n]*)") do
    for topic in line:gmatch("[^, ]+") do
      if topic ~= OLD_NAMES then
        release:expect(commands.find(topic) or topics.show(topic), "there is no topic %s", topic)
        count = count + 1
      end
    end
  end
  assert(count > 0, "cannot read the release's topics")
  return ("%d topics"):format(count)
end
