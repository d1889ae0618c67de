--- Describes how to find and start a program in C#. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "C#",
  interpreters = { dll = { "dotnet" } },
  by_hand = { extensions = { "cs" }, command = "dotnet build" },
  tools = { { file = "%.[cf]sproj$", command = "dotnet build", sources = { "cs", "fs" } } },
}
