-- As tickets_named.lua, but with wide requests. The checker names all operations, and no error.
local WHO = "\u{202e}" .. ("W"):rep(200)

return {
  operations = dofile("tests/sim/pages/tickets_named.lua").operations,
  generator = function() return function() return "take", { who = WHO } end end,
  check = function(history) return { ["valid?"] = false, witness = history } end,
}
