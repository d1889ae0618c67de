--- Consistency models: what each forbids, and what an anomaly says about them.
--
-- Anomaly A implies B if every history with A also has B. Model M implies N if every history that
-- satisfies M satisfies N. So a model forbids its own anomalies, those of the models that it
-- implies, and any anomaly that implies one of these. The tables follow Elle's, and the papers that
-- it follows: Adya's thesis (PL-1 .. PL-3), Bailis et al. "Highly Available Transactions", Cerone
-- et al. "A Framework for Transactional Consistency Models with Atomic Visibility", Daudjee and
-- Salem "Lazy Database Replication with Snapshot Isolation".
--
-- Elle does not look for the anomalies that define three of the models. The bench does, and reports
-- them beside the verdict:
--
--   - read-atomic: fractured-read, where a transaction sees one write of another and misses another
--     one (Bailis et al., "Scalable Atomic Visibility with RAMP Transactions")
--   - monotonic-atomic-view: non-monotonic-view, a fractured read in which the miss comes second
--   - causal: G-causal, where a transaction misses a write that causally precedes it; the model
--     also forbids G1c-process
-- @module sim.checkers.txn.models

local lists = require "sim.base.lists"

local models = {}

-- Anomaly to those that it implies.
local ANOMALIES = {
  ["G1a"] = { "G1" },
  ["G1b"] = { "G1" },
  ["incompatible-order"] = { "G1a" },
  ["dirty-update"] = { "G1a" },
  ["future-read"] = { "G1c" },
  ["lost-update"] = { "G2-item" },
  ["non-monotonic-view"] = { "fractured-read" },
  ["fractured-read"] = { "G-single" },
  ["G-causal"] = { "G-single-process" },
}

-- Each kind of cycles implies the next one in its line. Each form of it implies the next form, too,
-- since a process does one thing after the other.
local FORMS = { "", "-process", "-realtime" }
local LINES = { { "G0", "G1c", "G1" }, { "G-single", "G-nonadjacent", "G2-item", "G2" } }
for _, line in ipairs(LINES) do
  for i, name in ipairs(line) do
    for k, form in ipairs(FORMS) do
      local implied = { line[i + 1] and line[i + 1] .. form }
      implied[#implied + 1] = FORMS[k + 1] and name .. FORMS[k + 1]
      ANOMALIES[name .. form] = implied
    end
  end
end

--- The names of the anomalies that Elle does not look for, as a set.
models.beyond_elle = {
  ["fractured-read"] = true, ["non-monotonic-view"] = true, ["G-causal"] = true,
}

-- The models, roughly from weak to strong, each with the models that it implies and the anomalies
-- that it forbids by itself.
local MODELS = {
  { "read-uncommitted", "G0", "duplicate-elements", "cyclic-versions", "unwritten-read" },
  { "strong-session-read-uncommitted", "read-uncommitted", "G0-process" },
  { "strong-read-uncommitted", "strong-session-read-uncommitted", "G0-realtime" },
  { "read-committed", "read-uncommitted", "G1" },
  { "strong-session-read-committed", "read-committed", "strong-session-read-uncommitted",
    "G1c-process" },
  { "strong-read-committed", "strong-session-read-committed", "strong-read-uncommitted",
    "G1c-realtime" },
  { "monotonic-atomic-view", "read-committed", "non-monotonic-view" },
  { "monotonic-view", "read-committed" },
  { "monotonic-snapshot-read", "read-committed" },
  { "cursor-stability", "read-committed", "lost-update" },
  { "consistent-view", "cursor-stability", "monotonic-view", "G-single" },
  { "forward-consistent-view", "consistent-view" },
  { "update-serializable", "forward-consistent-view" },
  { "read-atomic", "monotonic-atomic-view", "internal", "G1a", "future-read", "fractured-read" },
  { "ROLA", "read-atomic", "lost-update" },
  { "repeatable-read", "cursor-stability", "monotonic-atomic-view", "G2-item" },
  { "read-your-writes" },
  { "monotonic-reads" },
  { "monotonic-writes" },
  { "writes-follow-reads" },
  { "PRAM", "monotonic-reads", "monotonic-writes", "read-your-writes" },
  { "causal-cerone", "read-atomic" },
  { "causal", "causal-cerone", "writes-follow-reads", "PRAM", "G1c-process", "G-causal" },
  { "sequential", "causal" },
  { "linearizable", "sequential" },
  { "prefix", "causal-cerone" },
  { "parallel-snapshot-isolation", "causal-cerone", "ROLA" },
  { "snapshot-isolation", "forward-consistent-view", "monotonic-atomic-view",
    "monotonic-snapshot-read", "parallel-snapshot-isolation", "prefix", "G-nonadjacent" },
  { "strong-session-snapshot-isolation", "snapshot-isolation", "strong-session-read-committed",
    "causal", "G1-process", "G-nonadjacent-process" },
  { "strong-snapshot-isolation", "strong-session-snapshot-isolation", "strong-read-committed",
    "G1-realtime", "G-nonadjacent-realtime" },
  { "view-serializable" },
  { "1SR" },
  { "session-serializable", "1SR" },
  { "serializable", "repeatable-read", "update-serializable", "snapshot-isolation",
    "view-serializable", "G2" },
  { "strong-session-serializable", "serializable", "strong-session-snapshot-isolation",
    "G2-process" },
  { "strict-serializable", "strong-session-serializable", "strong-snapshot-isolation",
    "linearizable", "session-serializable", "G2-realtime" },
}

-- Other names of models.
local ALIASES = {
  { "conflict-serializable", "serializable" },
  { "strong-serializable", "strict-serializable" },
  { "update-atomic", "ROLA" },
  { "PL-1", "read-uncommitted" },
  { "PL-2", "read-committed" },
  { "PL-CS", "cursor-stability" },
  { "PL-2L", "monotonic-view" },
  { "PL-MSR", "monotonic-snapshot-read" },
  { "PL-2+", "consistent-view" },
  { "PL-FCV", "forward-consistent-view" },
  { "PL-3U", "update-serializable" },
  { "PL-2.99", "repeatable-read" },
  { "PL-SI", "snapshot-isolation" },
  { "PL-3", "serializable" },
  { "PL-SS", "strict-serializable" },
}

--- The names by which models may be asked for, roughly from weak to strong, then other names.
models.names = {}

local canonical = {}
for _, model in ipairs(MODELS) do
  models.names[#models.names + 1] = model[1]
  canonical[model[1]] = model[1]
end
for _, alias in ipairs(ALIASES) do
  models.names[#models.names + 1] = alias[1]
  canonical[alias[1]] = alias[2]
end

-- The consequences of each anomaly and of each broken model. An anomaly implies others, and breaks
-- the models that forbid it. A broken model breaks those that imply it.
local consequences, causes = ANOMALIES, {}

for _, model in ipairs(MODELS) do
  for i = 2, #model do
    lists.add(consequences, model[i], model[1])
  end
end
for name, others in pairs(consequences) do
  for _, other in ipairs(others) do
    lists.add(causes, other, name)
  end
end

-- Everything that can be reached from some names by a relation, themselves included, as a set.
local function reach(relation, names, reached)
  reached = reached or {}
  for _, name in ipairs(names) do
    if not reached[name] then
      reached[name] = true
      reach(relation, relation[name] or {}, reached)
    end
  end
  return reached
end

--- Returns a set: the given anomalies, those that they imply, and the models that they break.
function models.implied(anomalies)
  return reach(consequences, anomalies)
end

--- Returns the set of anomalies that some models forbid, including those that the checker never
-- looks for. The set also has the names of the implied models.
function models.forbidden(asked)
  local names = {}
  for i, name in ipairs(asked) do
    names[i] = canonical[name] or error("no consistency model " .. tostring(name), 2)
  end
  return reach(causes, names)
end

--- Whether a model forbids any anomaly that the checker knows. Elle accepts every history for the
-- others, such as view-serializable.
function models.is_checked(name)
  for other in pairs(models.forbidden({ name })) do
    if not canonical[other] then
      return true
    end
  end
  return false
end

--- Returns the models that some anomalies break, in two lists: the weakest ones, and the rest.
function models.ruled_out(anomalies)
  local out, weakest, others = reach(consequences, anomalies), {}, {}
  for _, model in ipairs(MODELS) do
    local list = weakest
    for i = 2, #model do
      list = out[model[i]] and canonical[model[i]] and others or list
    end
    list[#list + 1] = out[model[1]] and model[1] or nil
  end
  table.sort(weakest)
  table.sort(others)
  return weakest, others
end

return models
