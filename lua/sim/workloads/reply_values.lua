--- Finds the values in a reply, for the generator of `workloads.from_fields` and for the check of
--- what that generator has reached.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local reply_values = {}

local LAST_ITEMS = 8 -- of a long array, only this many count

---@param objects table[]
---@param value any
---@param name string? the name of the field that has the value
---@return table[] objects
local function add_objects(objects, value, name)
  if json.is_array(value) then
    for at = math.max(1, #value - LAST_ITEMS + 1), #value do
      if type(value[at]) == "table" then
        add_objects(objects, value[at], name)
      elseif name then
        table.insert(objects, { [name] = value[at] })
      end
    end
  elseif type(value) == "table" then
    table.insert(objects, value)
    for _, field in ipairs(sorted.keys(value)) do
      add_objects(objects, value[field], field)
    end
  end
  return objects
end

--- Returns a reply and all objects in it. A plain item of an array counts as an object with one
--- field, which has the array's name.
---@param reply any
---@return table[]
function reply_values.objects(reply)
  return add_objects({}, reply, nil)
end

--- Whether a field's name says that it has ids, as `id`, `order_ids` and `orderId` do.
---@param name string
---@return boolean
function reply_values.is_id(name)
  return (name:lower():find("%f[%a]ids?$") or name:find("%lI[dD]s?$")) ~= nil
end

---@param name string
---@return string # what the name is about: "order" for `order_ids` or `orders`, and "" for `id`
local function subject_of(name)
  return (name:lower():gsub("s$", ""):gsub(reply_values.is_id(name) and "%p?id$" or "$", ""))
end

--- Whether two fields probably hold the same thing, as `order_id` and `id` or `orders` do.
---@param a string
---@param b string
---@return boolean
function reply_values.are_related(a, b)
  return subject_of(a) == subject_of(b) or reply_values.is_id(a) and reply_values.is_id(b)
    and (subject_of(a) == "" or subject_of(b) == "")
end

return reply_values
