--- The screens of `live backup` and `live restore`.

local escape = require "sim.base.escape"
local format = require "sim.base.format"
local header = require "sim.show.header"
local pages = require "sim.show.page"
local terminal = require "cli.terminal"
local urls = require "sim.base.urls"

local LABEL = { indent = 10 }

local screen = {}

---@return sim.ScreenPage
function screen.page()
  return pages.new(terminal.style({}))
end

---@param page sim.ScreenPage
function screen.show(page)
  io.stdout:write(page:text()):flush()
end

--- Describes a node's program, as in "shop.lua limit=3, script 1a2b3c4d".
---@param node {words: string[], script: string?}
---@return string
function screen.program(node)
  return escape.command(node.words) .. (node.script and ", script " .. node.script or "")
end

---@param bytes integer
---@return string
local function size(bytes)
  return bytes < 1 << 20 and format.whole(math.ceil(bytes / 1024)) .. " KiB"
    or format.number(bytes / (1 << 20)) .. " MiB"
end

--- Returns a page with the header, and a row for each part of a backup.
---@param command string
---@param path string
---@param manifest sim.data.Manifest
---@return sim.ScreenPage
function screen.contents(command, path, manifest)
  local page = screen.page()
  local time = os.date("!%Y-%m-%d %H:%M:%S UTC", manifest.time) --[[@as string]]
  header.add_facts(page, { workload = command, program = path, remark = time },
    { format.count(#manifest.ids, "node") .. " of the cluster " .. manifest.cluster })
  page:rule()
  for _, id in ipairs(manifest.ids) do
    local node = manifest.nodes[id]
    page:row(id, node and ("%s in %s, of %s"):format(size(node.bytes),
      format.count(node.files, "file"), screen.program(node)) or "missing", LABEL)
  end
  page:row("services", manifest.services and format.count(manifest.services.count, "value")
    or manifest.gaps[1] and "missing" or "not used", LABEL)
  page:rule()
  return page
end

--- Adds a verdict, with its mark.
---@param page sim.ScreenPage
---@param mark "VALID"|"DOUBT"
---@param text string
function screen.verdict(page, mark, text)
  page:paragraph(text, { lead = page.signs[mark] .. " ", lead_color = mark, indent = 2 })
end

--- Adds a sentence below the verdict.
---@param page sim.ScreenPage
---@param text string
---@param path? string follows the text, and is not broken
function screen.detail(page, text, path)
  page:paragraph(text, { lead = "  ", indent = 2, last_word = path })
end

--- Adds the verdict for a backup that lacks something.
---@param page sim.ScreenPage
---@param manifest sim.data.Manifest
function screen.gaps(page, manifest)
  screen.verdict(page, "DOUBT", "The backup is incomplete.")
  for _, gap in ipairs(manifest.gaps) do
    screen.detail(page, gap:gsub("^the ", "The "):gsub("^no ", "No ") .. ".")
  end
  local count = 0
  for _ in pairs(manifest.nodes) do
    count = count + 1
  end
  if count < #manifest.ids then
    screen.detail(page, 2 * count > #manifest.ids
      and "Raft's data is whole, since most nodes are in it. Other writes are missing if they had "
        .. "reached none of these nodes."
      or "It lacks most nodes, so even Raft's data may be out of date.")
  end
end

--- Returns the options that a printed command needs in order to reach the same cluster.
---@param opts table
---@return string
function screen.cluster_options(opts)
  local words = {}
  for _, name in ipairs(opts.typed) do
    if name == "cluster" or name == "creds" or name == "ca" then
      table.move({ "--" .. name, opts[name] }, 1, 2, #words + 1, words)
    elseif name == "nats" then
      table.move({ "--nats", urls.hide(opts.nats) }, 1, 2, #words + 1, words)
    end
  end
  return words[1] and " " .. escape.command(words) or ""
end

return screen
