--- Checks that transactions become visible atomically: a reader that sees one write of a
-- transaction must not see older versions of the other keys that it wrote.
-- @module sim.checkers.txn.views

local views = {}

-- Whether a version is known to have been there before another one of the same key.
local function is_before(book, earlier, later)
  local version = book.previous[later]
  while version and version ~= earlier do
    version = book.previous[version]
  end
  return version == earlier
end

-- Takes the writer of one read, and looks for another read that misses a write of it. That is a
-- non-monotonic-view if the miss comes later, and otherwise a fractured-read.
local function check(book, txn, at)
  local seen = txn.reads[at]
  local writer = book.list[book.writer[seen]]
  for _, written in ipairs(writer and writer ~= txn and writer.writes or {}) do
    for i, missed in ipairs(txn.reads) do
      if book.key_of[missed] == book.key_of[written] and book.key_of[missed] ~= book.key_of[seen]
        and is_before(book, missed, written) then
        return book:found(i > at and "non-monotonic-view" or "fractured-read", { txn = txn,
          writer = writer, seen = seen, missed = missed, written = written })
      end
    end
  end
end

--- Looks for transactions that were seen in part. Adds non-monotonic-view and fractured-read to a
-- book from sim.checkers.txn.transactions, with versions.
function views.find(book)
  for _, txn in ipairs(book.list) do
    for at = 1, #txn.reads do
      check(book, txn, at)
    end
  end
end

return views
