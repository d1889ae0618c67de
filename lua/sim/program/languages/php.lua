--- Describes how to find and start a program in PHP. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "PHP",
  interpreters = { php = { "php" } },
}
