--- Describes how to find and start a program in Julia. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Julia",
  interpreters = { jl = { "julia" } },
}
