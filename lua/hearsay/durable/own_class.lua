--- The form of an object of the script's own class in the store. Such an object does not report its
--- changes, so each commit encodes its state.
---
--- A request can leave a state that is not JSON. No later commit could then succeed, so we do what
--- a restart would: we put the object's tables back as the main part left them, and merge the
--- stored state. Tables and fields that do not show in the state stay as they are.

local gate = require "hearsay.gate"
local host = require "hearsay.host"
local misuse = require "hearsay.internal.misuse"
local node = require "hearsay.core"
local new_state_form = require "hearsay.durable.state"
local store = require "hearsay.durable.store"

--- A table, with the contents that it had at some time.
---@alias hearsay.durable.own_class.Copy { of: table, contents: table }

---@class hearsay.durable.own_class.Own
---@field form hearsay.durable.state.Form
---@field first hearsay.durable.own_class.Copy[] the object's tables before its load

local all = {} ---@type hearsay.durable.own_class.Own[]

---@param fields table
---@return hearsay.durable.own_class.Copy
local function copy_of(fields)
  local contents = {}
  for key, value in next, fields do
    contents[key] = value
  end
  return { of = fields, contents = contents }
end

---@param copy hearsay.durable.own_class.Copy
local function put_back(copy)
  for key in next, copy.of do
    rawset(copy.of, key, nil)
  end
  for key, value in next, copy.contents do
    rawset(copy.of, key, value)
  end
end

-- Whether a table is a module or an object of the library, which we must leave alone.
---@param fields table
---@return boolean
local function is_foreign(fields)
  local class = getmetatable(fields)
  for _, holder in ipairs({ fields, type(class) == "table" and class or nil }) do
    for _, value in next, holder do
      if misuse.place_of(value) and not misuse.is_users_function(value) then
        return true
      end
    end
  end
  return fields == _G
end

-- Copies the object, the table of its state, and the script's tables that those refer to.
---@param object table
---@return hearsay.durable.own_class.Copy[]
local function copy_tables(object)
  local copies, is_copied = { copy_of(object) }, { [object] = true }
  local function add(value)
    if type(value) == "table" and not is_copied[value] and not is_foreign(value) then
      is_copied[value], copies[#copies + 1] = true, copy_of(value)
    end
  end
  add((select(2, pcall(object.state, object))))
  for _, copy in ipairs(copies) do -- the list grows meanwhile
    for _, value in next, copy.contents do
      add(value)
    end
  end
  return copies
end

-- Gives back what the object had apart from its state, such as a field that on_init has set.
---@param form hearsay.durable.state.Form
---@param latest hearsay.durable.own_class.Copy[] the object itself comes first
local function keep_rest(form, latest)
  local text = form:encode()
  local function has_same_state()
    return select(2, pcall(form.encode, form)) == text
  end
  for key, value in next, latest[1].contents do
    local stored = rawget(form.object, key)
    rawset(form.object, key, value)
    if not rawequal(value, stored) and not has_same_state() then
      rawset(form.object, key, stored)
    end
  end
  for place = 2, #latest do
    local stored = copy_of(latest[place].of)
    put_back(latest[place])
    if not has_same_state() then
      put_back(stored)
    end
  end
end

-- Raises if the object still has no valid state, since its tables are out of our reach.
---@param own hearsay.durable.own_class.Own
local function go_back(own)
  local latest = {}
  for place, copy in ipairs(own.first) do
    latest[place] = copy_of(copy.of)
    put_back(copy)
  end
  if own.form.text ~= "" then
    own.form:merge(own.form.text)
  end
  keep_rest(own.form, latest)
end

local has_given_up = false

local function revert()
  gate.revert()
  for _, own in ipairs(all) do
    local name = own.form.shelf.name
    if pcall(go_back, own) then
      node.log(('hearsay: warning "%s" has gone back to its stored state'):format(name))
    elseif not has_given_up then
      has_given_up = true
      node.log(('hearsay: warning "%s" cannot go back to its stored state, since its data is not '
        .. "in its fields. The node needs a restart"):format(name))
      if host.is_live then
        host.halt(true) -- so that --restart can start it again
      end
    end
  end
end

local function read_all()
  for _, own in ipairs(all) do
    own.form.next_text = own.form:encode()
  end
end

-- Encodes all states before any object gives the store a piece, so that they can all go back.
local function before_commit()
  local shortages = host.shortages()
  local ok, why = pcall(read_all)
  if ok then
    return
  elseif host.shortages() == shortages and not has_given_up then
    revert()
  end
  error(why, 0)
end

---@param object table
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.state.Form
return function(object, shelf)
  local form = new_state_form(object, shelf, true)
  local load = form.load
  function form.load(_, source)
    host.next_slice(true)
    local first = copy_tables(object)
    load(form, source)
    table.insert(all, { form = form, first = first })
    store.before_commit = before_commit
  end
  return form
end
