--- The sentences for transactions; see sim.show.words.
-- @module sim.workloads.txn_words

local format = require "sim.show.format"
local lists = require "sim.lists"

local EXAMPLES = 4 -- kinds of anomalies that are explained by a case each

local MEANINGS = {
  ["G0"] = "writes of several transactions are interleaved",
  ["G1a"] = "a transaction read a write of a failed transaction",
  ["G1b"] = "a transaction read an intermediate write of another transaction",
  ["G1c"] = "transactions read or overwrote each other's writes, in a cycle",
  ["G-single"] = "a transaction missed a write of an earlier transaction",
  ["G-nonadjacent"] = "transactions saw snapshots that contradict each other",
  ["G2-item"] = "transactions missed each other's writes, in a cycle",
  ["G-causal"] = "a transaction saw an effect but missed its cause",
  ["internal"] = "a read contradicts what its own transaction did before",
  ["future-read"] = "a transaction read what it wrote only later",
  ["lost-update"] = "several transactions replaced the same version",
  ["cyclic-versions"] = "versions of a key replaced each other, in a cycle",
  ["incompatible-order"] = "two reads of a list disagree about its order",
  ["duplicate-elements"] = "an element is in a list twice",
  ["dirty-update"] = "a transaction built on a write of a failed transaction",
  ["unwritten-read"] = "a transaction read what nobody wrote",
  ["fractured-read"] = "a transaction saw only a part of another",
  ["non-monotonic-view"] = "a transaction saw a part of another, and then missed the rest",
}

local SUFFIXES = {
  ["-process"] = ", given the order in which a client ran them",
  ["-realtime"] = ", given their order in real time",
}

local function meaning_of(name)
  local plain, suffix = name:match("^(.-)(%-%l+)$")
  return SUFFIXES[suffix] and MEANINGS[plain] .. SUFFIXES[suffix] or MEANINGS[name]
end

local function list_of(names)
  return table.concat(names, ", ")
end

local function explain_case(page, label, text, case, color)
  page:row(label, text, color or "bold", case)
  for _, line in ipairs(case.explanation) do
    page:row("", line, color, case)
  end
end

-- The anomalies, without empty-transaction-graph, which has no cases.
local function anomalies_of(result)
  return lists.filter(result["anomaly-types"], function(name) return result.anomalies[name][1] end)
end

return {
  good = function(result)
    local text = ("%s: nothing that %s forbids"):format(
      format.count(result["ok-count"], "transaction"), list_of(result["consistency-models"]))
    local unknown = result["info-count"]
    return unknown == 0 and text
      or text .. ("; %s more with an unknown outcome"):format(format.whole(unknown))
  end,
  unknown = "hardly any transaction read what another one wrote, or Maelstrom's checker fails",
  bad = function(result, wrong)
    if not anomalies_of(result)[1] then
      wrong[#wrong + 1] = "hardly any transaction read what another one wrote, which Maelstrom "
        .. "calls invalid"
    end
    for _, name in ipairs(anomalies_of(result)) do
      wrong[#wrong + 1] = ("%s (%s)"):format(name, format.whole(result["anomaly-counts"][name]))
    end
  end,
  explain = function(result, page)
    local names = anomalies_of(result)
    for i, name in ipairs(names) do
      if i > EXAMPLES then
        page:row("", ("and %s; results.json has them all"):format(
          list_of(table.move(names, i, #names, 1, {}))))
        break
      end
      explain_case(page, i == 1 and "Anomalies" or "", name .. ": " .. meaning_of(name),
        result.anomalies[name][1])
    end
    if result["not"][1] then
      page:row("Rules out", ("%s, and all stronger models"):format(list_of(result["not"])))
    end
  end,
  note = function(result, page)
    for i, name in ipairs(result["beyond-elle"]) do
      explain_case(page, i == 1 and "Beyond Maelstrom" or "",
        ("%s (%s): %s. Maelstrom does not look for it."):format(name,
          format.whole(result["anomaly-counts"][name]), meaning_of(name)),
        result.anomalies[name][1], "yellow")
    end
    if result["valid?"] == true and result["not"][1] then
      page:row("Note", ("some anomalies are allowed here, but rule out %s"):format(
        list_of(result["not"])), "yellow")
    end
    local odd = result.unwritten[1]
    if odd and result["valid?"] == true then
      page:row("Note", ("%s showed a value that nobody wrote: %s of key %s"):format(
        format.count(result["unwritten-count"], "read"), format.short(odd.value),
        format.short(odd.key)), "yellow")
    end
  end,
}
