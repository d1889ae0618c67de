--- `./sim data`: prints stored data as JSON lines. sim.data does the work.

local failure = require "sim.base.failure"
local program = require "cli.program"
local sorted = require "hearsay.sorted"

local data = {
  summary = "print a node's folder or a backup as JSON lines",
  usage = { "[OPTIONS] PATH" },
  about = { "PATH is a node's folder, one of its files, or a file of " .. program.live
    .. " backup. Prints the kept objects, the logs, Raft's snapshot with its later entries, the "
    .. "copies in raft.rescue, and the values of the services. It needs no script and changes no "
    .. "file, so the node may be running." },
  examples = {
    { "all that a node has stored", "data store/live/demo/n0" },
    { "one object of a backup", "data shop.backup --object carts" },
  },
  operand = { name = "PATH" },
  options = {
    { name = "object", takes = "NAME", shown = "all",
      help = "Print only this kept object, file or service, such as carts, raft.log or lin-kv" },
  },
  status = "0 printed, 1 a part is missing or cannot be read, 254 bad options, 255 could not run",
}

---@param opts table
---@return integer? status
---@return string? why
---@return integer? status_of_failure
function data.main(opts)
  if not opts.operand then
    return nil, ("expected a folder or a backup, as in %s data store/live/demo/n0")
      :format(program.sim), failure.BAD_OPTIONS
  end
  local listing = require("sim.data").print(opts.operand, opts.object, function(line)
    io.stdout:write(line)
  end)
  io.stdout:flush()
  for _, problem in ipairs(listing.unread) do
    io.stderr:write("hearsay: ", problem, "\n")
  end
  if listing.unread[1] then
    return 1
  elseif opts.object and not listing.has_match then
    local names = table.concat(sorted.keys(listing.objects), ", ")
    return nil, ("%s has no object %q; it has %s"):format(opts.operand, opts.object,
      names == "" and "none" or names), failure.BAD_OPTIONS
  end
  return 0
end

return data
