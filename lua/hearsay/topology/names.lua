--- Reads the names of topologies that have parameters, such as random:4 and small-world:6:0.2.
-- @module hearsay.topology.names

local topology_names = {}

---@class hearsay.topology.names.Parameter
---@field name string
---@field default number
---@field min number
---@field max number
---@field is_whole? boolean
---@field is_even? boolean

---@class hearsay.topology.names.Family
---@field name string
---@field form string
---@field make? string the name of the function in hearsay.topology.random_graphs that builds it
---@field parameters hearsay.topology.names.Parameter[]

---@param name string
---@param default integer
---@param min integer
---@return hearsay.topology.names.Parameter
local function whole(name, default, min)
  return { name = name, default = default, min = min, max = 10000, is_whole = true }
end

---@type hearsay.topology.names.Family[]
topology_names.families = {
  { name = "tree", form = "tree:CHILDREN", parameters = { whole("CHILDREN", 2, 1) } },
  { name = "random", form = "random:DEGREE", make = "regular",
    parameters = { whole("DEGREE", 4, 2) } },
  { name = "small-world", form = "small-world:DEGREE:CHANCE", make = "small_world", parameters = {
    { name = "DEGREE", default = 4, min = 4, max = 10000, is_whole = true, is_even = true },
    { name = "CHANCE", default = 0.2, min = 0, max = 1 },
  } },
  { name = "watts-strogatz", form = "watts-strogatz:DEGREE:CHANCE", make = "watts_strogatz",
    parameters = {
      { name = "DEGREE", default = 4, min = 4, max = 10000, is_whole = true, is_even = true },
      { name = "CHANCE", default = 0.2, min = 0, max = 1 },
    } },
  { name = "scale-free", form = "scale-free:LINKS", make = "scale_free",
    parameters = { whole("LINKS", 2, 1) } },
  { name = "clusters", form = "clusters:COUNT:DEGREE", make = "clusters",
    parameters = { whole("COUNT", 4, 1), whole("DEGREE", 4, 2) } },
}

---@param parameter hearsay.topology.names.Parameter
---@param text string
---@return number?
local function read_number(parameter, text)
  local number = text:find("^[%d.]+$") and tonumber(text) or nil
  if number and parameter.is_whole then
    number = math.tointeger(number)
  end
  if not number or number < parameter.min or number > parameter.max then
    return nil
  elseif parameter.is_even and number % 2 == 1 then
    return nil
  end
  return number
end

--- Parses the name of a topology, ignoring case. "tree5" means "tree:5". Omitted parameters get
--- their defaults.
---@param name string
---@return hearsay.topology.names.Family? family nil if the name belongs to no family
---@return number[]? parameters nil if the parameters are invalid
---@return string? hint why the parameters are invalid
function topology_names.read(name)
  local words = {}
  for word in (name:lower():gsub("^tree(%d+)$", "tree:%1") .. ":"):gmatch("(.-):") do
    words[#words + 1] = word
  end
  for _, family in ipairs(topology_names.families) do
    if family.name == words[1]:gsub("_", "-") then
      if #words - 1 > #family.parameters then
        return family, nil, "expected " .. family.form
      end
      local numbers = {}
      for i, parameter in ipairs(family.parameters) do
        numbers[i] = not words[i + 1] and parameter.default or read_number(parameter, words[i + 1])
        if not numbers[i] then
          local kind = parameter.is_even and "an even" or parameter.is_whole and "a whole" or "a"
          return family, nil, ("expected %s, where %s is %s number from %s to %s"):format(
            family.form, parameter.name, kind, parameter.min, parameter.max)
        end
      end
      return family, numbers
    end
  end
  return nil
end

return topology_names
