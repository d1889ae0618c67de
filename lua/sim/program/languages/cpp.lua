--- Describes how to find and start a program in C++. For the fields, see sim.program.languages.

local SOURCES = { "c", "h", "cpp", "cc", "cxx", "hpp" }

---@type sim.Language
return {
  name = "C++",
  by_hand = { extensions = { "cpp", "cc", "cxx" }, command = "c++ -O2 -pthread -o NAME FILE" },
  tools = {
    { file = "^CMakeLists%.txt$", command = "cmake -B build && cmake --build build",
      sources = SOURCES },
    { file = "^meson%.build$", command = "meson setup build && meson compile -C build",
      sources = SOURCES },
    { file = "^[Mm]akefile$", command = "make", is_general = true,
      sources = { "hs", "ml", "erl", "kt", "zig", "swift", "d", "nim", table.unpack(SOURCES) } },
  },
}
