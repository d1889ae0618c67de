--- Describes how to find and start a program in Kotlin. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Kotlin",
  by_hand = { extensions = { "kt" }, command = "kotlinc FILE -include-runtime -d NAME.jar" },
}
