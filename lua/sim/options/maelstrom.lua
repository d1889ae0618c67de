-- Handles the parts of Maelstrom's command line that the simulator accepts only so that existing
-- commands work. It also explains the mistakes in commands that were copied from a web page.

local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local node_ids = require "sim.options.node_ids"
local system = require "sim.base.system"
local user_text = require "hearsay.internal.user_text"

local NO_LOGIN = "the simulator logs in to no machine"

local maelstrom = {}

--- Options that Maelstrom inherits from Jepsen. We accept and ignore them, and the help leaves them
--- out.
maelstrom.ignored = {
  { name = "username", takes = "USER", ignored = NO_LOGIN },
  { name = "password", takes = "PASSWORD", ignored = NO_LOGIN },
  { name = "ssh-private-key", takes = "FILE", ignored = NO_LOGIN },
  { name = "strict-host-key-checking", ignored = NO_LOGIN },
  { name = "no-ssh", ignored = NO_LOGIN },
  { name = "leave-db-running", ignored = "no node outlives a run" },
  { name = "logging-json", ignored = "--json prints the results as JSON" },
}

--- Parses the value of --nodes-file, a file with one node id per line.
---@param path string
---@return string[]? ids
---@return string? hint
function maelstrom.nodes_file(path)
  local text, why = system.read(path)
  if not text then
    return nil, "expected a file with a node id on each line: "
      .. tostring(why):match("[^:%s][^:]*$")
  end
  text, why = user_text.decode(text)
  if not text then
    return nil, why
  end
  local ids = lists.matches(text, "%S+")
  if not ids[1] then
    return nil, "expected a file with a node id on each line; it is empty"
  end
  return node_ids.kind(table.concat(ids, ","))
end

--- Joins the nodes of --nodes-file, --nodes and each --node, in Maelstrom's order. The result is
--- stored as --nodes, so that the command that repeats the run needs no file.
---@param opts table the parsed command line, which is changed in place
function maelstrom.join_nodes(opts)
  if not opts.nodes_file and not opts.node then
    return
  end
  local ids = lists.append(opts.nodes_file or {}, opts.given.nodes and opts.nodes or {})
  local text = table.concat(lists.append(ids, opts.node or {}), ",")
  local nodes, hint = node_ids.kind(text)
  opts.nodes = failure.need(nodes,
    hint and ("--node, --nodes and --nodes-file give %s: %s"):format(kinds.quote(text), hint))
  opts.given.nodes, opts.given.node, opts.given["nodes-file"] = text, nil, nil
end

-- These patterns match hyphens and dashes (U+2010 to U+2015), the minus sign, and the no-break
-- space.
local DASH, MINUS, HARD_SPACE = "\xE2\x80[\x90-\x95]", "\xE2\x88\x92", "\xC2\xA0"

--- Returns an error message if a word is an option with a typographic dash or a no-break space, as
--- in "–rate" copied from a web page. Returns nil for any other word.
---@param word string
---@return string? message
function maelstrom.typographic(word)
  local dash = word:match(DASH) or word:match(MINUS)
  local plain = word:gsub(DASH, "-"):gsub(MINUS, "-"):gsub(HARD_SPACE, " "):gsub("^ +", "")
  if plain == word or not plain:find("^%-") or system.exists(word) then
    return nil
  end
  plain = plain:gsub("^%-+(%a%a)", "--%1") -- editors turn two hyphens into one dash
  local what = dash and ("a typographic dash (U+%04X)"):format(utf8.codepoint(dash))
    or "a no-break space (U+00A0)"
  return ("%s has %s, as copied text often does; type %s"):format(word, what, plain)
end

--- Returns the text of --bin as a command. If the whole text names a file, it is quoted as one
--- word, even if it contains spaces or quotes.
---@param text string
---@return string
function maelstrom.whole_path(text)
  -- Users may have made a link with a path such as "node challenges/echo_1.lua", because Maelstrom
  -- takes --bin as one path. We still read that text as a command of two words.
  local is_link = text:find("node challenges/", 1, true)
  return not is_link and system.exists(text) and kinds.quote(text) or text
end

return maelstrom
