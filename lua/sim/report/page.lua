--- Puts a page together: the frame, the style, the scripts and the data, all in one file that needs
-- no network. The frame is page/page.html, and nothing is compiled. The plots need so little that
-- the page uses no library.
-- @module sim.report.page

local assets = require "sim.base.assets"
local json = require "hearsay.json"

local page = {}

local function piece(name)
  return assert(assets.read("lua/sim/report/page/" .. name))
end

local ENTITIES = { ["&"] = "&amp;", ["<"] = "&lt;", [">"] = "&gt;" }

-- JSON for a script element: nothing in it ends the element or begins a comment.
local function embed(text)
  return text:find("<", 1, true) and text:gsub("<", "\\u003c") or text
end

--- Makes the text of a page.
-- @tparam string title
-- @tparam {string,...} panels names of scripts in page/, without .js
-- @tparam table data for json.encode
-- @tparam[opt="[]"] string journal JSON, see data.messages in sim.report.data
-- @treturn string HTML
function page.render(title, panels, data, journal)
  local scripts = { piece("base.js"), piece("plot.js"), piece("estimates.js"), piece("export.js") }
  for _, name in ipairs(panels) do
    scripts[#scripts + 1] = piece(name .. ".js")
  end
  local parts = {
    title = title:gsub("[&<>]", ENTITIES),
    style = piece("page.css") .. piece("diagrams.css") .. piece("story.css")
      .. piece("overview.css"),
    data = embed(json.encode(data, true)),
    journal = embed(journal or "[]"),
    scripts = table.concat(scripts, "\n"),
  }
  return (piece("page.html"):gsub("{{(%l+)}}", parts))
end

return page
