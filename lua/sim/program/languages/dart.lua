--- Describes how to find and start a program in Dart. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Dart",
  by_hand = { extensions = { "dart" }, command = "dart compile exe FILE" },
  tools = {
    { file = "^pubspec%.yaml$", sources = { "dart" },
      command = 'dart pub get && for f in bin/*.dart; do dart compile exe "$f" || exit; done' },
  },
}
