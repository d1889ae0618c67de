-- Lets a planted bug say which message it has mishandled, so that `make test-planted-bugs` can look
-- for that message in the story. The marks are measures, which neither the search nor a story looks
-- at.

local node = require "hearsay"

local marks = {}

--- The node has just done the wrong thing with a message.
function marks.mishandled(msg)
  node.measure(("mishandled %s %s %s"):format(msg.src, node.id, msg.body.type))
end

--- The node has gone on without a message that had to arrive.
function marks.missed(src, dest, kind)
  node.measure(("missed %s %s %s"):format(src, dest, kind))
end

return marks
