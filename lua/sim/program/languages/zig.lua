--- Describes how to find and start a program in Zig. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Zig",
  by_hand = { extensions = { "zig" }, command = "zig build-exe FILE" },
  tools = { { file = "^build%.zig$", command = "zig build", sources = { "zig" } } },
}
