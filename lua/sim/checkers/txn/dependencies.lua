--- The dependency graph: which transaction comes before which (Adya), and the order that clients
-- saw.
--
--   - ww: a wrote a version, and b the next one of the key
--   - wr: b read a version that a wrote
--   - rw: a read a version, and b wrote the next one of the key
--   - order: a was complete before b began; for all clients, or for those of one process
--
-- Vertices 1 .. n are the transactions. The others are the moments at which they begin, which keep
-- the graph small: a transaction leads to the first moment after its end, and a moment to the next
-- one and to the transaction that begins there. So the order takes 3 n edges. Edges that leave a
-- moment have the label THEN, and add nothing to the length of a cycle.
--
-- Adya, Liskov, O'Neil, "Generalized Isolation Level Definitions", ICDE 2000.
-- @module sim.checkers.txn.dependencies

local graph = require "sim.checkers.graph"
local sorted = require "hearsay.sorted"

local dependencies = {}

--- The labels of edges.
dependencies.WW, dependencies.WR, dependencies.RW = "ww", "wr", "rw"
dependencies.ORDER, dependencies.THEN = "order", "then"

-- Adds an edge from one transaction to another one.
local function link(g, from, to, label)
  if from and to and from ~= to then
    g:edge(from, to, label)
  end
end

local function add_data(g, book)
  for version = 1, #book.key_of do
    local writer, readers = book.writer[version], book.readers[version] or {}
    for _, reader in ipairs(readers) do
      link(g, writer, reader, dependencies.WR)
    end
    for _, successor in ipairs(book.successors[version] or {}) do
      local next_writer = book.writer[successor]
      link(g, writer, next_writer, dependencies.WW)
      for _, reader in ipairs(readers) do
        link(g, reader, next_writer, dependencies.RW)
      end
    end
  end
end

-- Adds the order that clients saw, in real time or for each process alone. A transaction of unknown
-- outcome may have happened at any time after it began.
local function add_order(g, book, by_process)
  local at, lines = {}, {} -- lines: by process, the last moment and who ended since
  for _, txn in ipairs(book.list) do
    at[txn.op.invoke_index] = txn
    if txn.is_ok then
      at[txn.op.complete_index] = txn
    end
  end
  for _, index in ipairs(sorted.keys(at)) do
    local txn = at[index]
    local process = by_process and txn.op.process or 0
    local line = lines[process] or {}
    if index == txn.op.invoke_index then
      local moment = #g.vertices + 1
      g:edge(moment, txn.id, dependencies.THEN)
      if line.moment then
        g:edge(line.moment, moment, dependencies.THEN)
      end
      for _, id in ipairs(line) do
        g:edge(id, moment, dependencies.ORDER)
      end
      lines[process] = { moment = moment }
    else
      table.insert(line, txn.id)
    end
  end
end

--- Builds the graph of dependencies.
-- @tparam book book from sim.checkers.txn.transactions, with versions; and perhaps with `seen_by`,
--   "process" or "realtime", for the order that clients saw
-- @treturn graph
-- @treturn boolean whether any transaction comes before another one
function dependencies.build(book)
  local g, is_related = graph.new(), false
  for id = 1, #book.list do
    g:vertex(id)
  end
  add_data(g, book)
  if book.seen_by then
    add_order(g, book, book.seen_by == "process")
  end
  for id = 1, #book.list do
    is_related = is_related or g.targets[id][1] ~= nil
  end
  return g, is_related
end

return dependencies
