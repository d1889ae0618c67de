--- Finds scripts in whose place another program ran, because the user passed a parameter of an
--- earlier release (see hearsay.compat.parameters). That is harmless if the script is an unchanged
--- copy of one that we shipped. If the user has edited the script, the run did not test the edits.

local assets = require "sim.base.assets"
local digest = require "hearsay.digest"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local program = require "cli.program"
local source = require "sim.server.source"

--- The hashes of the scripts that an old parameter can replace, as earlier releases shipped them.
local RELEASED = {
  ["broadcast_3c.lua"] = {
    0xca5b14a93bdf5e22, 0x222a11c6fde9a9bb, 0x2573041c1e58867e,
    0x88bfabdf17d1a323, 0xc78bfca5ddda49bb, 0xf038b3b1ae75b1ab,
  },
  ["kafka_5c.lua"] = {
    0x65306bff2b76909c, 0xca5202d44c51b247, 0xdd454d3900637d4d,
    0xcdeb95e497c62a22, 0x77b33991e8ec221f,
  },
}

local old_programs = {}

-- Hashes a script without its preamble and its carriage returns, because the `new` command
-- writes a different preamble, and git may change the line ends.
---@param text string
---@return integer
local function hash_of(text)
  local _, code = program.split_preamble((text:gsub("\r\n", "\n")))
  return digest.bytes(code)
end

--- Returns whether some release shipped this text as a script in `challenges`.
---@param file string the name of the script's file
---@param text string
---@return boolean
---@return integer hash
function old_programs.is_shipped(file, text)
  local hash, today = hash_of(text), assets.read("challenges/" .. file)
  return lists.contains(RELEASED[file], hash) or today ~= nil and hash == hash_of(today), hash
end

--- Returns an incident for each script in whose place an old parameter ran another program.
---@param world table
---@param is_shipped boolean true to report only unchanged scripts of ours, false only edited ones
---@return sim.Incident[]
function old_programs.find(world, is_shipped)
  return lists.map(world:facts("has"), function(statement)
    local path = statement.subject:match("^old program for (.*)")
    local old = path and json.decode(statement.value)
    if type(old) == "table" and RELEASED[old.file]
      and old_programs.is_shipped(old.file, source.read(path) or "") == is_shipped then
      return { kind = "other program", node = statement.node,
        summary = format.clean(("%s ran in place of your script"):format(old.program)),
        text = ("%s%s"):format(old.text,
          is_shipped and "" or ". To test your own script, leave that parameter out") }
    end
  end)
end

return old_programs
