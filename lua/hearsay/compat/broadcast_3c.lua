--- The old version of challenges/broadcast_3c.lua. Up to release f38f7161, that script had a
--- parameter `policy`.

local node = require "hearsay"

---@param ... string the script's arguments
return function(...)
  local options = node.parameters({ policy = "push", topology = "given", timeout = 0.5, cap = 2 },
    ...)
  for _, name in ipairs({ "timeout", "cap" }) do -- these defaults suit only the push policy
    if not (" " .. table.concat({ ... }, " ")):find(" " .. name .. "=") then
      options[name] = nil
    end
  end
  require("hearsay.compat.broadcast")(options)
end
