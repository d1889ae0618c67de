--- The common part of the transaction workloads: clients send a list of micro-operations, and get
-- it back with the reads filled in.
--
-- As in Elle's generators, a transaction has 1 to --max-txn-length micro-operations; which keys
-- they read and write is up to sim.workloads.key_pool.
-- @module sim.workloads.txn

local format = require "sim.base.format"
local json = require "hearsay.json"
local key_pool = require "sim.workloads.key_pool"
local lists = require "sim.base.lists"
local models = require "sim.checkers.txn.models"
local schema = require "sim.base.schema"
local value = require "sim.base.value"
local write_skew = require "sim.workloads.write_skew"

local txn = {}

-- Words -----------------------------------------------------------------------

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

local function explain_case(page, label, text, case)
  page:row(label, text, nil, case)
  for _, line in ipairs(case.explanation) do
    page:row("", line, nil, case)
  end
end

-- The anomalies, without empty-transaction-graph, which has no cases.
local function anomalies_of(result)
  return lists.filter(result["anomaly-types"], function(name) return result.anomalies[name][1] end)
end

local function count_anomalies(result, wrong)
  for _, name in ipairs(anomalies_of(result)) do
    wrong[#wrong + 1] = ("%s (%s)"):format(name, format.whole(result["anomaly-counts"][name]))
  end
end

local function describe_dropped(case)
  return ("%s acknowledged the write of %s to key %s at %s, and %s read %s."):format(
    case.writer.node, format.short(case.value), format.short(case.key),
    format.seconds(case.writer.time),
    case.op and ("at %s %s"):format(format.seconds(case.op.time), case.op.node)
      or "after the run it", value.is_null(case.read) and "nothing" or format.short(case.read))
end

local function count_dropped(dropped)
  return format.count(dropped.count, "acknowledged write is", "acknowledged writes are")
    .. " missing from later reads"
end

-- Whether a read that misses a recent write may have come from a replica that lags.
local function may_be_stale(case, result, run)
  local forbidden = models.forbidden(result["consistency-models"])
  return #run.opts.nodes > 1 and not forbidden["G-single-realtime"]
    and not (forbidden["read-your-writes"] and case.op.process == case.writer.process)
end

local function prove_dropped(result, proof, is_list)
  local dropped = result["dropped-writes"]
  if not dropped or may_be_stale(dropped.first, result, proof.run) then
    dropped = not anomalies_of(result)[1]
      and require("sim.checkers.txn.lasting").lost(proof.run, is_list)
  end
  local case = dropped and dropped.first
  if case and case.op and case.op.node ~= case.writer.node then
    local model = list_of(result["consistency-models"])
    proof:defect("dropped writes", ("%s, which %s forbids"):format(count_dropped(dropped), model))
    proof:row("Stale read", describe_dropped(case), nil, case)
  elseif dropped then
    proof:defect("dropped writes", count_dropped(dropped))
    proof:row("Dropped writes", describe_dropped(dropped.first), nil, dropped.first)
  end
end

local function describe_write(case)
  return ("At %s a transaction at %s wrote %s to key %s"):format(format.seconds(case.op.time),
    case.op.node, format.short(case.value), format.short(case.key))
end

local function defects(result, proof, is_list)
  prove_dropped(result, proof, is_list)
  local mixed, odd = result["interleaved-writes"], result.unwritten[1]
  if mixed then
    local case = mixed.first
    proof:defect("interleaved writes", format.count(mixed.count, "transaction saw",
      "transactions each saw") .. " the write of another between two of its own")
    proof:row("Interleaved writes", ("%s, read %s, and wrote %s."):format(describe_write(case),
      format.short(case.read), format.short(case["then"])), nil, case)
  end
  local unread = result["unread-writes"]
  if unread then
    local case = unread.first
    proof:defect("unread writes", format.count(unread.count, "transaction does not see its",
      "transactions do not see their") .. " own write")
    proof:row("Own write", ("%s, and then read %s."):format(describe_write(case),
      value.is_null(case.read) and "nothing" or "the older value " .. format.short(case.read)),
      nil, case)
  end
  for _, name in ipairs(result["beyond-elle"]) do
    proof:defect(name, ("%s (%s, %s)"):format(meaning_of(name), name,
      format.count(result["anomaly-counts"][name], "time")))
    explain_case(proof, "Missed by Elle", name .. ": " .. meaning_of(name),
      result.anomalies[name][1])
  end
  if odd and not is_list then -- for lists it is among the anomalies
    proof:defect("invented values", format.count(result["unwritten-count"], "read")
      .. " showed a value that nobody wrote")
    proof:row("Never written", ("%s showed %s for key %s at %s."):format(odd.node,
      format.short(odd.value), format.short(odd.key), format.seconds(odd.time)))
  end
end

local words = {
  good = function(result)
    local text = ("%s: nothing that %s forbids"):format(
      format.count(result["ok-count"], "transaction"), list_of(result["consistency-models"]))
    local unknown = result["info-count"]
    return unknown == 0 and text
      or text .. ("; %s more with an unknown outcome"):format(format.whole(unknown))
  end,
  unknown = "hardly any transaction read what another one wrote, or Elle cannot read them",
  bad = function(result, wrong)
    if not anomalies_of(result)[1] then
      wrong[#wrong + 1] = "hardly any transaction read what another one wrote, which Elle rejects"
    end
    count_anomalies(result, wrong)
  end,
  known = count_anomalies,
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
      page:row("Violates", ("%s, and all stronger models"):format(list_of(result["not"])))
    end
  end,
  note = function(result, page)
    local dropped = result["dropped-writes"]
    local is_proven = dropped and lists.filter(page.run.results.defects or {}, function(defect)
      return defect.kind == "dropped writes"
    end)[1]
    if dropped and not is_proven then
      page:row("Dropped writes?", ("%s. %s A replica that lags may do that; --converge looks again "
        .. "after the run."):format(count_dropped(dropped), describe_dropped(dropped.first)),
        "warning", dropped.first)
    end
    local unchecked = lists.filter(result["consistency-models"] or {}, function(name)
      return not models.is_checked(name)
    end)
    if unchecked[1] then
      page:row("Not checked", ("like Elle, the checker knows no anomaly that %s forbids, and "
        .. "accepts any history; try serializable"):format(list_of(unchecked)), "warning")
    end
    if result["valid?"] == true and result["not"][1] then
      local known = lists.find(result["not"], function(name) return name ~= "ROLA" end)
      page:row("Note", ("Stronger models, such as %s, would reject this history."):format(
        known or result["not"][1]), "remark")
    end
  end,
}

-- The workload ----------------------------------------------------------------

-- Reads of all keys that the history names, in transactions that are as long as those of the load.
local function read_all(history, opts)
  local keys, is_known, at = {}, {}, 0
  for _, op in ipairs(history) do
    for _, micro in ipairs(op.value) do
      local mark = value.text(micro[2])
      if not is_known[mark] then
        is_known[mark] = true
        keys[#keys + 1] = micro[2]
      end
    end
  end
  return function()
    local list = {}
    for i = at + 1, math.min(at + opts.max_txn_length, #keys) do
      list[#list + 1] = { "r", keys[i], json.null }
    end
    at = at + #list
    if list[1] then
      return "txn", list
    end
  end
end

local function shown(op)
  return lists.map(op.result, function(micro) return { micro[2], micro[3] } end)
end

local NOUNS = { r = "read", w = "write", append = "append" }

-- A reply must repeat its request, with only the values of reads filled in.
local function misfit(asked, answered)
  if #asked ~= #answered then
    return ("the request had %s, and the reply has %d: %s came back as %s"):format(
      format.count(#asked, "step"), #answered, format.short(asked), format.short(answered))
  end
  for i, micro in ipairs(asked) do
    local back = answered[i]
    local is_same = micro[1] == back[1] and (micro[2] == back[2] or value.equal(micro[2], back[2]))
      and (micro[1] == "r" or micro[3] == back[3] or value.equal(micro[3], back[3]))
    if not is_same then
      return ("the %s %s came back as %s. A reply repeats the request, and only fills in the reads")
        :format(NOUNS[micro[1]], format.short(micro), format.short(back))
    end
  end
end

-- No value is written to a key twice.
local function marks(list)
  return lists.map(list, function(micro)
    return micro[1] ~= "r" and value.text(micro[2]) .. " " .. value.text(micro[3]) or nil
  end)
end

-- A transaction that reads the keys which another one has changed.
local function read_back(op)
  local reads, is_read = {}, {}
  for _, micro in ipairs(op.value) do
    if micro[1] ~= "r" and not is_read[value.key(micro[2])] then
      reads[#reads + 1], is_read[value.key(micro[2])] = { "r", micro[2], json.null }, true
    end
  end
  return reads[1] and "txn", reads
end

-- The transactions that lack one step of another.
local function without_each_step(_, steps)
  local all = {}
  for at = steps[2] and #steps or 0, 1, -1 do
    all[#all + 1] = lists.append(json.array(), steps)
    table.remove(all[#all], at)
  end
  return all
end

local function hint_for_read(micro)
  return type(micro) == "table" and #micro == 2 and micro[1] == "r"
    and "a missing key reads as null, which a Lua script writes as json.null" or nil
end

--- Makes a workload. `write` is the micro-operation that writes: "w", or "append" for lists.
function txn.workload(write)
  local is_list = write == "append"
  local shown_by_read = is_list and schema.list(schema.any) or schema.any
  local micros = schema.list(schema.either(
    schema.tuple(schema.exactly("r"), schema.any, shown_by_read),
    schema.tuple(schema.exactly(write), schema.any, schema.any),
    ('["r", key, %s] or ["%s", key, value]'):format(is_list and "list" or "value", write),
    hint_for_read))
  local function generator(opts, random)
    local draw = key_pool.new(opts, random)
    return function()
      local list = {}
      for i = 1, random:upto(opts.max_txn_length) do
        local key, v = draw()
        list[i] = { v and write or "r", key, v or json.null }
      end
      return "txn", list
    end
  end
  -- A register shows only its last write, so each key gets one to three.
  local function short_keys(opts, random)
    return generator(setmetatable({ max_writes_per_key = random:upto(3) }, { __index = opts }),
      random)
  end
  return {
    operations = {
      txn = {
        value = micros,
        request = function(list) return { txn = list } end,
        reply = { txn = micros },
        misfit = misfit,
        marks = marks,
      },
    },
    is_patient = true,
    contents = { noun = "key", operations = read_all, shown = shown },
    generator = generator,
    styles = { ["short-keys"] = not is_list and short_keys or nil,
      ["write-skew"] = write_skew(write) },
    smaller = without_each_step,
    read_back = read_back,
    is_about = function(op, key)
      return lists.filter(op.value, function(micro)
        return value.key(micro[2]) == value.key(key)
      end)[1] ~= nil
    end,
    check = function(history, opts)
      return require("sim.checkers.txn").check(history, opts, is_list)
    end,
    checks_probes = true,
    defects = function(result, proof) defects(result, proof, is_list) end,
    has_too_little = function(result) return not anomalies_of(result)[1] end,
    symptoms = anomalies_of,
    words = words,
  }
end

return txn
