--- Describes how to find and start a program in Shell. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Shell",
  interpreters = { sh = { "sh" } },
  no_entries = { "sh" }, -- unless it is executable, see sim.program.find.search
  lacks = { ": %d+: .*: not found$", ": line %d+: .*not found$", "Exec format error$",
    ": line %d+: .*: No such file or directory$", "^%S*env: .*: No such file or directory$" },
}
