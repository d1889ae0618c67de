-- Sends a set's news, ten times a second, to the nodes that `targets` returns.
local link = require "hearsay.gossip.link"
local node = require "hearsay"

return function(values, targets)
  local links = link.all(values)
  link.on(links, "news")
  node.on_init(function()
    node.every(0.1, function()
      for _, id in ipairs(targets()) do
        if links[id]:is_due(1) then links[id]:send("news") end
      end
    end)
  end)
  return links
end
