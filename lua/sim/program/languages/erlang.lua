--- Erlang. sim.program.languages describes the fields.

---@type sim.Language
return {
  name = "Erlang",
  by_hand = { extensions = { "erl" }, command = "rebar3 escriptize" },
  lacks = { "undefined function json:" }, -- that module came with OTP 27
  tools = {
    { file = "^rebar%.config$", command = "rebar3 escriptize", sources = { "erl" },
      places = { "_build/*/bin/*" } },
  },
}
