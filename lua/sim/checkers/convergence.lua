--- The checker of --converge: reports where the data of the nodes differ after a run, see
-- sim.run.recovery.converge.
-- @module sim.checkers.convergence

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local json = require "hearsay.json"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local LISTED = 8 -- differences in the results

local convergence = {}

--- Judges what nodes showed.
-- @tparam table found what contents.ask returned. Where a node shows a name twice, the later value
--   counts. Null is the same as no value
-- @tparam string noun what the names are: "key", "value", ..
-- @treturn table the result: noun; node-count, shown-count (of names); different-count; different,
--   up to eight of `{name, shown = {node = value or null}}`; unanswered, a list of `{node, error}`,
--   which also makes it invalid
function convergence.check(found, noun)
  local entries, by_text, nodes = {}, {}, {}
  local different, unanswered, count = json.array({}), json.array({}), 0
  for _, of_node in ipairs(found) do
    for _, pair in ipairs(of_node.values) do
      local text = value.text(pair[1])
      if not by_text[text] then
        by_text[text] = { name = pair[1], shown = {} }
        entries[#entries + 1] = by_text[text]
      end
      by_text[text].shown[of_node.node] = pair[2]
    end
    if of_node.error then
      unanswered[#unanswered + 1] = { node = of_node.node, error = of_node.error }
    else
      nodes[#nodes + 1] = of_node.node
    end
  end
  for _, entry in ipairs(entries) do
    local shown, is_same = {}, true
    for _, id in ipairs(nodes) do
      shown[id] = entry.shown[id] == nil and json.null or entry.shown[id]
      is_same = is_same and value.equal(shown[id], shown[nodes[1]])
    end
    if not is_same then
      count = count + 1
      different[count] = count <= LISTED and { name = entry.name, shown = shown } or nil
    end
  end
  return {
    ["valid?"] = count == 0 and #unanswered == 0,
    noun = noun,
    ["node-count"] = #found,
    ["shown-count"] = #entries,
    ["different-count"] = count,
    different = different,
    unanswered = unanswered,
  }
end

--- The sentence for nodes that agree.
function convergence.good(result)
  return ("%s the same: %s"):format(
    format.count(result["node-count"], "node shows", "nodes show"),
    format.count(result["shown-count"], result.noun))
end

--- Appends what is wrong to a list.
function convergence.bad(result, wrong)
  if result["different-count"] > 0 then
    wrong[#wrong + 1] = ("nodes differ in %s of %s"):format(
      format.whole(result["different-count"]), format.count(result["shown-count"], result.noun))
  end
  if result.unanswered[1] then
    wrong[#wrong + 1] = format.count(#result.unanswered, "node") .. " did not answer in full"
  end
end

-- "3 at n0, n2; nothing at n1"
local function who_shows_what(shown)
  local nodes, texts = {}, {}
  for _, id in ipairs(sorted.keys(shown)) do
    local text = value.is_null(shown[id]) and "nothing" or format.short(shown[id])
    texts[#texts + 1] = not nodes[text] and text or nil
    nodes[text] = nodes[text] and nodes[text] .. ", " .. id or id
  end
  for i, text in ipairs(texts) do
    texts[i] = text .. " at " .. nodes[text]
  end
  return table.concat(texts, "; ")
end

--- The sentence for one entry of a result's `different`.
function convergence.describe(result, entry)
  return ("%s %s: %s"):format(result.noun, format.short(entry.name), who_shows_what(entry.shown))
end

--- Shows examples, see sim.diagnosis.words.
function convergence.explain(result, page)
  examples(page, "Differ", result.different, function(entry)
    return convergence.describe(result, entry) .. "."
  end)
  examples(page, "Silent", result.unanswered, function(silent)
    return ("%s: %s."):format(silent.node, silent.error)
  end)
end

return convergence
