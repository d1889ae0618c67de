--- Describes how to find and start a program in Perl. For the fields, see sim.program.languages.

---@type sim.Language
return {
  name = "Perl",
  interpreters = { pl = { "perl" } },
  lacks = { "^Can't locate %S+ in @INC" },
}
