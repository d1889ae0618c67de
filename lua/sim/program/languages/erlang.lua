--- Describes how to find and start a program in Erlang. For the fields, see sim.program.languages.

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
