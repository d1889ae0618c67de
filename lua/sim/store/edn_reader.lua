--- Reads EDN, the notation of Clojure, into JSON values. core/sim/bind/edn.c parses the text, and
--- says how each form is converted. This module turns its errors into failures.

local edn = require "hearsay.edn"
local failure = require "sim.base.failure"
local format = require "sim.base.format"

local edn_reader = {}

local QUOTED = 40 -- the most characters of the input that an error shows

---@type table<table, true?>
local sets = setmetatable({}, { __mode = "k" })

---@param line integer
---@param word string the input that the message begins with; may be empty
---@param cause string
local function refuse(line, word, cause)
  failure.raise(("line %d: %s%s"):format(line, format.cut(format.clean(word), QUOTED), cause))
end

--- Calls `take` with each top-level value of an EDN text. If the text begins with a list, `take`
--- gets that list's items one by one. Invalid EDN raises a failure that gives the line.
---@param text string
---@param take fun(v: any, line: integer)
function edn_reader.each(text, take)
  edn.each(text, take, refuse, sets)
end

--- Whether an array that was read from EDN was a set there.
---@param list table
---@return boolean
function edn_reader.was_set(list)
  return sets[list] == true
end

return edn_reader
