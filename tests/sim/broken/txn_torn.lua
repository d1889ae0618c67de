-- Broken: applies the writes of a transaction one at a time, so others can see a part of them.

local db = require "txn_db"

local state = {}

db.serve(function(ops)
  local view = db.buffered(state)
  local done = db.run(ops, view)
  for _, key in ipairs(view.keys) do
    state[key] = view.writes[key]
    db.pause(0.02)
  end
  return done
end)
