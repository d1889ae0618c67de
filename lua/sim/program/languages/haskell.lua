--- Describes how to find and start a program in Haskell. For the fields, see sim.program.languages.

-- The output folders of both Stack and Cabal, since a project may have the files of both tools.
local PLACES = {
  ".stack-work/install/*/*/*/bin/*", "dist-newstyle/build/*/*/*/x/*/build/*/*",
  "dist-newstyle/build/*/*/*/x/*/*opt/build/*/*", "dist-newstyle/build/*/*/*/build/*/*",
}

---@type sim.Language
return {
  name = "Haskell",
  by_hand = { extensions = { "hs" }, command = "ghc -O -o NAME FILE" },
  tools = {
    { file = "^stack%.yaml$", command = "stack build", sources = { "hs" }, places = PLACES },
    { file = "%.cabal$", command = "cabal build all", sources = { "hs" }, places = PLACES },
    { file = "^cabal%.project$", command = "cabal build all", sources = { "hs" }, places = PLACES },
  },
}
