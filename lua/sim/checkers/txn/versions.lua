--- Works out the order of versions from the reads and writes of transactions.
--
-- A micro-operation is {"r", key, value}, and {"w", key, value} over registers or {"append", key,
-- element} over lists. No value is written to a key twice, so it stands for the version that the
-- write made. A register shows its last version, and a list all of them.
--
-- So the longest read of a list gives the order of its versions. Versions missing from that read
-- came later, in an unknown order. For registers the order is mostly unknown. As in Maelstrom's use
-- of Elle, every version comes after the initial one, and a transaction that read a key and then
-- wrote it replaced what it had read.
-- @module sim.checkers.txn.versions

local graph = require "sim.checkers.graph"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

local versions = {}

local add = lists.add

-- Notes who wrote what. Over registers only the last write of a key in a transaction counts.
local function collect_writes(book)
  for id, txn in ipairs(book.list) do
    local place = {} -- by key: where txn.writes has the last version
    for _, op in ipairs(txn.ops) do
      if op[1] ~= "r" then
        local key = book:key(op[2])
        local before = place[key]
        if before then
          book.overwritten[txn.writes[before]] = txn
        end
        place[key] = not book.is_list and before or #txn.writes + 1
        txn.writes[place[key]] = book:version(key, op[3])
      end
    end
    for _, version in ipairs(txn.writes) do
      if book.writer[version] then
        error(("%s is written to key %s twice"):format(
          value.text(book.value_of[version]), value.text(book.key_name[book.key_of[version]])), 0)
      end
      book.writer[version] = id
    end
  end
end

-- The versions that a read shows.
local function shown_by(book, key, v)
  if value.is_null(v) then
    return {}
  elseif not book.is_list then
    return { book:version(key, v) }
  end
  -- The elements of lists are most of a history, so known integers are looked up without a call.
  local shown, known, number_type = {}, book.versions[key], math.type
  for i = 1, #v do
    local element = v[i]
    shown[i] = number_type(element) == "integer" and known[element] or book:version(key, element)
  end
  return shown
end

-- Whether a read shows the expected versions. With `is_end` it only has to end with them, since the
-- transaction has not seen the beginning of the list.
local function matches(shown, expected, is_end)
  local skipped = #shown - #expected
  local does_match = skipped == 0 or skipped > 0 and is_end
  for i, version in ipairs(expected) do
    does_match = does_match and shown[skipped + i] == version
  end
  return does_match
end

-- Reports an anomaly of a read. A read counts only once for each anomaly.
local function note(book, read, name, version, writer)
  read.noted = read.noted or {}
  if not read.noted[name] then
    read.noted[name] = true
    book:found(name, { txn = read.txn, op = read.op, version = version, writer = writer })
  end
end

-- Checks one read against who wrote what. `done` are the transaction's writes so far.
local function check_read(book, read, done)
  local txn, shown, last_shown_by = read.txn, read.shown, book.last_shown_by
  for i = 1, #shown do
    local version = shown[i]
    local writer = book.overwritten[version] or book.list[book.writer[version]]
    if last_shown_by[version] == read then
      note(book, read, "duplicate-elements", version)
    end
    last_shown_by[version] = read
    if book.aborted[version] then
      note(book, read, "G1a", version, book.aborted[version])
    elseif not writer then
      table.insert(book.unwritten, { txn = txn, version = version })
      if book.is_list then
        book:found("unwritten-read", { txn = txn, version = version })
      end
    elseif writer == txn and not done[version] then
      note(book, read, "future-read", version)
    end
  end
  local last = shown[#shown]
  if book.overwritten[last] and book.overwritten[last] ~= txn then
    note(book, read, "G1b", last, book.overwritten[last])
  end
end

-- Goes through a transaction that happened. Returns the version that it found under each key before
-- it wrote the key.
local function visit(book, txn)
  local expected, is_end, done = {}, {}, {} -- expected: by key, the versions that a read must show
  local found, was_internal = {}, false
  for _, op in ipairs(txn.ops) do
    local key = book:key(op[2])
    local known = expected[key]
    if op[1] == "r" then
      local shown = shown_by(book, key, op[3])
      local read = { txn = txn, op = op, shown = shown }
      local last = shown[#shown] or book.initial[key]
      local is_right = known and matches(shown, known, is_end[key])
      if not known then
        found[key] = last
      elseif not is_right and not was_internal and (book.is_list or known[1]) then -- as in Elle
        was_internal = true
        book:found("internal", { txn = txn, op = op, known = known,
          must = is_end[key] and "end with" or "be" })
      end
      if not is_right or #shown > #known then -- otherwise it shows nothing new
        check_read(book, read, done)
      end
      if not known or book.is_list and txn.reads[#txn.reads] ~= last then
        txn.reads[#txn.reads + 1] = last
      end
      add(book.reads_of, key, read)
      expected[key], is_end[key] = shown, false
    else
      local version = book:version(key, op[3])
      done[version] = true
      is_end[key] = book.is_list and (not known or is_end[key])
      if book.is_list and known then
        expected[key] = { table.unpack(known) }
        table.insert(expected[key], version)
      else
        expected[key] = { version }
      end
    end
  end
  return found
end

-- Orders the versions of a list as its longest read shows them. Returns the last one.
local function order_list(book, key, is_read)
  local reads, longest, stray = book.reads_of[key] or {}, { shown = {} }, nil
  for _, read in ipairs(reads) do
    longest = #read.shown > #longest.shown and read or longest
  end
  for _, read in ipairs(reads) do
    local shown, expected = read.shown, longest.shown
    for i = 1, #shown do
      stray = stray or shown[i] ~= expected[i] and read
    end
  end
  if stray then
    book:found("incompatible-order", { txn = stray.txn, op = stray.op, writer = longest.txn,
      longest = longest.op })
  end
  local newest, dirty = book.initial[key], nil
  for _, version in ipairs(longest.shown) do
    if not is_read[version] then -- else the list has it twice
      is_read[version], book.previous[version], book.successors[newest] = true, newest, { version }
      newest = version
      local writer = book.list[book.writer[version]]
      if book.aborted[version] then
        dirty = dirty or version
      elseif writer and writer.is_ok then -- otherwise it may have failed, too
        if dirty then
          book:found("dirty-update", { txn = writer, writer = book.aborted[dirty], version = dirty,
            later = version })
        end
        dirty = nil
      end
    end
  end
  return newest
end

local function order_lists(book)
  local newest, is_read = {}, {}
  for key = 1, #book.key_name do
    newest[key] = order_list(book, key, is_read)
  end
  for version = 1, #book.key_of do
    if book.writer[version] and not is_read[version] then
      book.previous[version] = newest[book.key_of[version]]
      add(book.successors, book.previous[version], version)
    end
  end
end

local function order_registers(book)
  local replaced, is_odd = graph.new(), {} -- is_odd: keys whose versions replaced each other
  for version = 1, #book.key_of do
    if book.previous[version] then
      replaced:edge(book.previous[version], version, "next")
    end
  end
  for _, component in ipairs((replaced:components())) do
    local txns = lists.map(component, function(version) return book.list[book.writer[version]] end)
    is_odd[book.key_of[component[1]]] = true
    book:found("cyclic-versions", { txns = txns, version = component[1], versions = component })
  end
  for version = 1, #book.key_of do
    local writer, key = book.list[book.writer[version]], book.key_of[version]
    if writer and not writer.is_ok then
      book.writer[version] = nil -- Elle ignores transactions of unknown outcome
    elseif writer then
      local initial, previous = book.initial[key], not is_odd[key] and book.previous[version]
      add(book.successors, initial, version)
      if previous and previous ~= initial then
        add(book.successors, previous, version)
      end
      book.previous[version] = previous or initial
    end
  end
end

--- Reads the versions of a history. Adds to its book, see sim.checkers.txn.transactions:
--
--   - reads and writes of its transactions. Over registers these are the first read of a key that
--     comes before the transaction's own writes, and the last write
--   - writer: by version, the id of the transaction that left it there
--   - readers: by version, ids of the transactions that read it
--   - successors: by version, those that are known to come after it; there may be others between
--   - previous: by version, the latest one that is known to come before it
--   - unwritten: list of reads of values that nobody wrote, {txn, version}
--   - the anomalies that show in one key or one transaction
function versions.read(book)
  collect_writes(book)
  local updates = {} -- by version: the transactions that read it and then wrote the key
  for id, txn in ipairs(book.list) do
    local found = txn.is_ok and visit(book, txn) or {}
    for _, version in ipairs(txn.reads) do
      add(book.readers, version, id)
    end
    for _, version in ipairs(txn.writes) do
      local key = book.key_of[version]
      local before = found[key]
      if before then
        add(updates, before, txn)
        book.previous[version], found[key] = before ~= version and before or nil, nil
      end
    end
  end
  for version = 1, #book.key_of do
    if updates[version] and updates[version][2] then -- all but one of them are lost
      book:found("lost-update", { version = version, txns = updates[version] })
    end
  end
  (book.is_list and order_lists or order_registers)(book)
end

return versions
