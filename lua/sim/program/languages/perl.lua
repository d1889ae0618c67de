--- Perl. sim.program.languages describes the fields.

---@type sim.Language
return {
  name = "Perl",
  interpreters = { pl = { "perl" } },
  lacks = { "^Can't locate %S+ in @INC" },
}
