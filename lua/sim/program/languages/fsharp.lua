--- Describes how to find and start a program in F#. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "F#",
  by_hand = { extensions = { "fs" }, command = "dotnet build" },
}
