-- Reuses one entry for an outbox, and keeps fields of its own in the outbox.
--: nodes 3
--: n0 say {"text":"a"}
--: isolate n2
--: n0 say {"text":"b"}
--: run 1
--: heal
--: run 5
--: n2 heard
--: n0 heard
local node = require "hearsay"
local outbox = require "hearsay.outbox"

local heard, entry = {}, {}
local box = outbox.start { name = "said", receive = function(_, entries)
  for _, said in ipairs(entries) do
    said.heard = true
    heard[#heard + 1] = said
  end
end }
box.my_total = 0
node.on("say", function(msg)
  entry.text, box.my_total = msg.body.text, box.my_total + 1
  return { type = "say_ok", position = box:add(entry) }
end)
node.on("heard", function() return { type = "heard_ok", heard = heard, total = box.my_total } end)
