--- Describes how to find and start a program in OCaml. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "OCaml",
  by_hand = { extensions = { "ml" }, command = "dune build" },
  tools = {
    { file = "^dune%-project$", command = "dune build", sources = { "ml" },
      places = { "_build/default/*.exe", "_build/default/*/*.exe", "_build/default/*/*/*.exe" } },
  },
}
