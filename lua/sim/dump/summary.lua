--- Lists the files of a dump for the user, and says how to open them.

local format = require "sim.base.format"
local gdb = require "sim.dump.gdb"
local lists = require "sim.base.lists"
local pcap = require "sim.dump.pcap"
local roles = require "sim.server.roles"

local summary = {}

local NAME_COLUMNS, MAX_CORES = 18, 12

-- The files that a dump may contain. A node's files are in that node's folder.
local FILES = {
  { name = "steps.txt", about = "operations, faults and messages" },
  { name = "traffic.pcapng", about = "the packets, for Wireshark or tshark" },
  { name = "log.txt", about = "its log", is_of_node = true },
  { name = "disk.txt", about = "its writes, syncs and renames", is_of_node = true },
  { name = "node.txt", about = "its variables, waits and counters", is_of_node = true },
  { name = "tasks.txt", about = "the stack and variables of each task", is_of_node = true },
}

---@param name string
---@param about string
---@return string
local function row(name, about)
  return "  " .. format.pad(name, NAME_COLUMNS) .. about
end

---@param made sim.Dump
---@param list sim.RoleNodes[]?
---@return string[]
local function core_lines(made, list)
  local lines, running = {}, lists.filter(made.cores, function(core) return not core.is_crash end)
  for i = 1, math.min(#running, MAX_CORES) do
    lines[i] = "  " .. gdb.command(running[i])
  end
  if running[MAX_CORES + 1] then
    table.insert(lines, ("  and %d more"):format(#running - MAX_CORES))
  end
  if running[1] then
    table.insert(lines, 1, "Each process has a core file:")
  end
  for _, core in ipairs(made.cores) do
    if core.is_crash then
      local stack = gdb.stack(core)
      table.insert(lines, ("%s has crashed%s:"):format(roles.label(list, core.node),
        stack and "" or "; install gdb to see where"))
      for _, line in ipairs(lists.append(stack or {}, { gdb.command(core) })) do
        table.insert(lines, "  " .. line)
      end
    end
  end
  return lines
end

--- Returns the lines that tell the user what a dump contains and how to open it.
---@param made sim.Dump
---@param opts sim.Description
---@param moment string a phrase for the time of the dump, such as "at the failure"
---@return string[]
function summary.lines(made, opts, moment)
  local lines = { ("%s holds the state of the run at %s, %s:"):format(made.folder,
    format.seconds(made.time_us * 1000), moment) }
  for _, file in ipairs(FILES) do
    if made.has[file.name] then
      table.insert(lines, row((file.is_of_node and "NODE/" or "") .. file.name, file.about))
    end
  end
  table.insert(lines, row("NODE/files/", "the files that it has written"))
  if made.has["traffic.pcapng"] then
    local start_us = pcap.EPOCH_US + made.start_us
    table.insert(lines, ("In the timestamps of packets and logs, the load began at %s.%06d UTC.")
      :format(os.date("!%H:%M:%S", start_us // 1000000), start_us % 1000000))
  end
  if made.journal_full_us then
    table.insert(lines, ("The packet capture ends at %s, when the message journal became full.")
      :format(format.seconds(made.journal_full_us * 1000)))
  end
  lists.append(lines, core_lines(made, opts.roles))
  table.insert(lines, made.is_same
    and "Dumping did not change the run: it has the same fingerprint."
    or "The run went differently when repeated, so the dump may not match steps.txt.")
  return lists.map(lines, format.clean)
end

return summary
