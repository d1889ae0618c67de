-- Keeps records in a file, for disks_spec.lua. records.c does the same as a program.

local log = require "hearsay.log"
local node = require "hearsay"

local MORE_THAN_A_BLOCK = ("x"):rep(6400)

local logs, count

local function on(name, perform)
  node.on(name, function() return { type = name .. "_ok", result = perform() } end)
end

local function put(value)
  logs:append("k", value)
  local ok, why = logs:sync()
  return ok and "ok" or why:find("No space") and "ENOSPC" or why:find("Input/output") and "EIO"
end

node.on_init(function()
  logs = assert(log.open("records", { gate = false })) -- it reports the result of its own sync
  count = #logs
end)

on("put", function() return put(1) end)
on("fill", function() return put(MORE_THAN_A_BLOCK) end)
on("insist", function() return assert(put(MORE_THAN_A_BLOCK) == "ok") and "ok" end)
on("crash", function() error("a bug") end)
on("quit", function() os.exit(1) end)
on("rewrite", function() return assert(logs:compact()) and "ok" end)
on("recovered", function() return ("%d"):format(count) end)
