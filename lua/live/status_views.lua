--- Renders the status of a cluster as a table, or in Prometheus's text format.
-- @module live.status_views

local gauges = require "sim.base.gauges"
local layout = require "cli.layout"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local STALE = 10 -- the table shows a measure's age if it is older than this many seconds
local WIDTH = 80 -- lines are kept within this many columns where possible

local views = {}

---@param seconds integer
---@return string
local function duration(seconds)
  if seconds < 120 then
    return seconds .. " s"
  elseif seconds < 7200 then
    return seconds // 60 .. " min"
  end
  return seconds < 172800 and seconds // 3600 .. " h" or seconds // 86400 .. " d"
end

---@param bytes integer
---@return string
local function size(bytes)
  return ("%.1f MiB"):format(bytes / 2 ^ 20)
end

local COLUMNS = {
  { "node", "node_id" }, { "state", "state" }, { "machine", "machine" }, { "release", "release" },
  { "uptime", "uptime_seconds", duration }, { "restarts", "restarts", tostring },
  { "received", "received", tostring }, { "sent", "sent", tostring },
  { "refused", "refused", tostring }, { "dropped", "dropped", tostring },
  { "memory", "memory_bytes", size },
}

---@param nodes table[]
---@param gap string the space between two columns
---@return string[] lines
local function table_of(nodes, gap)
  local lines = {}
  for _, column in ipairs(COLUMNS) do
    local title, field, show = table.unpack(column)
    local cells, width = { title }, #title
    for i, node in ipairs(nodes) do
      cells[i + 1] = node[field] and layout.clean((show or tostring)(node[field])) or "-"
      width = math.max(width, layout.columns(cells[i + 1]))
    end
    for i, cell in ipairs(cells) do
      lines[i] = (lines[i] and lines[i] .. gap or "")
        .. (show and layout.pad_left or layout.pad)(cell, width)
    end
  end
  return lines
end

---@param measure table
---@return string
local function describe(measure)
  return ("%s = %s%s"):format(layout.clean(measure.name),
    gauges.word(measure.name, measure.last) or measure.last,
    measure.age_seconds > STALE and (" (%s ago)"):format(duration(measure.age_seconds)) or "")
end

-- Lists a node's measures. Each line begins with the node's id, so that it makes sense in the
-- output of grep.
---@param node table
---@return string[] lines
local function measures_of(node)
  local lines = {}
  for _, measure in ipairs(node.measures or {}) do
    local text = describe(measure)
    local longer = lines[1] and lines[#lines] .. ", " .. text
    if longer and layout.columns(longer) <= WIDTH then
      lines[#lines] = longer
    else
      lines[#lines + 1] = node.node_id .. ": " .. text
    end
  end
  return lines
end

---@param nodes table[]
---@return string[] lines
local function scripts_of(nodes)
  local lines = {}
  for _, node in ipairs(nodes) do
    local count, latest = node.script_errors, node.latest_script_error
    if count then
      table.insert(lines, ("%s: script %s, %d %s%s"):format(node.node_id, node.script or "unknown",
        count, count == 1 and "error" or "errors",
        latest and (", the latest %s ago:"):format(duration(latest.age_seconds)) or ""))
    end
    local start = node.node_id .. ":   "
    for _, line in ipairs(layout.wrap(latest and latest.text or "", WIDTH - #start)) do
      table.insert(lines, start .. line)
    end
  end
  return lines
end

---@param nodes table[]
---@return string? line nil unless some nodes keep their data in memory
local function in_memory(nodes)
  local ids = {}
  for _, node in ipairs(nodes) do
    if node.is_in_memory then
      table.insert(ids, node.node_id)
    end
  end
  if ids[2] then
    return table.concat(ids, " ") .. " have opened no file, and keep their data in memory, "
      .. "except what they write to a service"
  end
  return ids[1] and ids[1] .. " has opened no file, and keeps its data in memory, "
    .. "except what it writes to a service"
end

-- Lists the nodes of each region. The table has no room for another column.
---@param nodes table[]
---@return string[] lines
local function regions_of(nodes)
  local ids, lines = {}, {}
  for _, node in ipairs(nodes) do
    if node.region then
      lists.add(ids, node.region, node.node_id)
    end
  end
  for i, region in ipairs(sorted.keys(ids)) do
    lines[i] = ("region %s: %s"):format(layout.clean(region), table.concat(ids[region], " "))
  end
  return lines
end

---@param status live.ClusterStatus
---@return string
function views.screen(status)
  local lines = status.nodes[1] and table_of(status.nodes, "  ") or {}
  if lines[1] and layout.columns(lines[1]) > WIDTH then
    lines = table_of(status.nodes, " ")
  end
  for _, section in ipairs({ regions_of(status.nodes), scripts_of(status.nodes) }) do
    if section[1] then
      lines[#lines + 1] = "\n" .. table.concat(section, "\n")
    end
  end
  local gap = "\n"
  for _, node in ipairs(status.nodes) do
    for _, line in ipairs(measures_of(node)) do
      lines[#lines + 1], gap = gap .. line, ""
    end
  end
  gap = "\n"
  for _, node in ipairs(status.nodes) do
    if node.note then
      lines[#lines + 1], gap = ("%s%s notes: %s"):format(gap, node.node_id, node.note), ""
    end
  end
  gap = "\n"
  for _, node in ipairs(status.nodes) do
    if (node.reconnects or 0) > 0 then
      lines[#lines + 1], gap = ("%s%s has lost its connection to NATS %s"):format(gap, node.node_id,
        node.reconnects == 1 and "once" or node.reconnects .. " times"), ""
    end
  end
  local memory = in_memory(status.nodes)
  if memory then
    lines[#lines + 1] = "\n" .. memory
  end
  if status.deployment then
    lines[#lines + 1] = "\na deployment is under way: " .. status.deployment
  end
  if status.upgrade then
    lines[#lines + 1] = "\nan upgrade is under way: " .. status.upgrade
  end
  local health = status.is_healthy and "healthy"
    or "not healthy:\n  " .. table.concat(status.problems, "\n  ")
  lines[#lines + 1] = (lines[1] and "\n" or "") .. health
  return table.concat(lines, "\n") .. "\n"
end

-- Each entry has the metric's name without "hearsay_", the field of the node's status, and the help
-- text. A metric whose name ends in _total is a counter.
local NODE_METRICS = {
  { "node_uptime_seconds", "uptime_seconds", "Time since the host started." },
  { "node_restarts_total", "restarts", "Restarts of the program." },
  { "node_script_errors_total", "script_errors", "Errors that the script has not caught." },
  { "node_received_messages_total", "received", "Messages that the program got." },
  { "node_received_bytes_total", "received_bytes", "Bytes that the program got." },
  { "node_sent_messages_total", "sent", "Messages that the program sent." },
  { "node_sent_bytes_total", "sent_bytes", "Bytes that the program sent." },
  { "node_refused_requests_total", "refused", "Requests of clients that the host refused." },
  { "node_dropped_messages_total", "dropped", "Messages that the host dropped." },
  { "node_reconnects_total", "reconnects", "Connections to NATS that the host lost and replaced." },
  { "node_sync_age_seconds", "sync_age_seconds", "Longest wait for the disk in the last 10 s." },
  { "node_unread_bytes", "unread_bytes", "Input that the program has not read." },
  { "node_memory_bytes", "memory_bytes", "Resident memory of the program." },
  { "host_memory_bytes", "host_memory_bytes", "Resident memory of the host." },
}

local MEASURE_METRICS = {
  { "measure", "last", "The latest value of a program's measure." },
  { "measure_records_total", "count", "How often the program has recorded it." },
  { "measure_accumulated", "sum", "The sum of its values." },
  { "measure_age_seconds", "age_seconds", "Time since the latest value." },
}

---@param name string
---@param value string?
---@return string
local function label(name, value)
  local text = layout.clean((value or ""):gsub("%c", " "))
  return (',%s="%s"'):format(name, text:gsub('[\\"]', "\\%0"))
end

-- Returns a distinct `name` label for each measure. Two names may differ only in characters that
-- `label` removes, and a collector refuses a file that has the same series twice. So a repeated
-- label gets a number.
---@param list table[] measures
---@return string[] labels
local function name_labels(list)
  local labels, is_taken = {}, {}
  for i, measure in ipairs(list) do
    local text, number = label("name", measure.name), 1
    while is_taken[text] do
      number = number + 1
      text = label("name", ("%s (%d)"):format(measure.name, number))
    end
    labels[i], is_taken[text] = text, true
  end
  return labels
end

---@param status live.ClusterStatus
---@return string
function views.prometheus(status)
  local lines = {}
  local function family(name, help)
    lines[#lines + 1] = ("# HELP hearsay_%s %s\n# TYPE hearsay_%s %s"):format(name, help, name,
      name:find("_total$") and "counter" or "gauge")
    return function(labels, value)
      if value then
        lines[#lines + 1] = ('hearsay_%s{cluster="%s"%s} %s'):format(name, status.cluster, labels,
          value)
      end
    end
  end
  local function of_nodes(name, help, sample)
    local add = family(name, help)
    for _, node in ipairs(status.nodes) do
      sample(node, function(labels, value) add(label("node", node.node_id) .. labels, value) end)
    end
  end
  family("healthy", "Whether the status lists no problem.")("", status.is_healthy and 1 or 0)
  of_nodes("node_ready", "Whether the node serves clients.", function(node, add)
    add("", node.is_ready and 1 or 0)
  end)
  of_nodes("node_unheard_peers", "Peers that do not answer the host.", function(node, add)
    add("", node.unheard and #node.unheard)
  end)
  of_nodes("node_memory_full", "Whether the script refuses new data.", function(node, add)
    add("", node.is_memory_full ~= nil and (node.is_memory_full and 1 or 0))
  end)
  of_nodes("node_info", "The node's state, machine and release.", function(node, add)
    add(label("state", node.state) .. label("machine", node.machine)
      .. label("release", node.release), 1)
  end)
  of_nodes("node_region_info", "The node's region.", function(node, add)
    add(label("region", node.region), node.region and 1)
  end)
  of_nodes("node_script_info", "The hash of the node's script.", function(node, add)
    add(label("script", node.script), node.script and 1)
  end)
  for _, metric in ipairs(NODE_METRICS) do
    of_nodes(metric[1], metric[3], function(node, add) add("", node[metric[2]]) end)
  end
  for _, metric in ipairs(MEASURE_METRICS) do
    of_nodes(metric[1], metric[3], function(node, add)
      for i, name in ipairs(name_labels(node.measures or {})) do
        add(name, node.measures[i][metric[2]])
      end
    end)
  end
  return table.concat(lines, "\n") .. "\n"
end

return views
