-- Broken: nothing is replicated. Each node is a correct database on its own, so the bug shows only
-- when the checker compares clients of different nodes.

local db = require "txn_db"

local state = {}

db.serve(function(ops)
  return db.run(ops, db.direct(state))
end)
