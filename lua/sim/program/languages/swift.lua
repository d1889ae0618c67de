--- Describes how to find and start a program in Swift. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Swift",
  by_hand = { extensions = { "swift" }, command = "swiftc -O -o NAME FILE" },
  tools = {
    { file = "^Package%.swift$", command = "swift build", sources = { "swift" },
      places = { ".build/debug/*", ".build/release/*" } },
  },
}
