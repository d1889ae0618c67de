--- Describes how to find and start a program in Elixir. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Elixir",
  interpreters = { exs = { "elixir" } },
  by_hand = { extensions = { "ex" }, command = "mix escript.build" },
  tools = {
    { file = "^mix%.exs$", command = "mix deps.get && mix escript.build", sources = { "ex" } },
  },
}
