-- Turns bodies into objects, and answers with the request's own table.
--: nodes 1
--: n0 area {"w":3}
--: n0 area {"w":3,"h":4}
--: n0 echo {"echo":{"deep":[1,2.5,null]}}
--: process
--: test -w echo --time-limit 1 --strict
local node = require "hearsay"

local Shape = { h = 1 }
Shape.__index = Shape
function Shape:area() return self.w * self.h end

node.on("area", function(msg)
  return { type = "area_ok", area = setmetatable(msg.body, Shape):area() }
end)
node.on("echo", function(msg)
  local body = msg.body
  body.type, body.msg_id = "echo_ok", nil
  return body
end)
