--- Makes read-only views of a verdict, and of a history with its operations. The values inside an
--- operation, such as the list that a read returned, are shared with the original.

local frozen = {}

---@type table<table, sim.Operation[]>
local originals = setmetatable({}, { __mode = "k" })

---@param key any
local function refuse(_, key)
  error(("the history of a run is frozen: cannot set %s"):format(key), 2)
end

---@param view table
---@return function
---@return table
local function fields_of(view)
  return next, getmetatable(view).__index
end

---@param op sim.Operation
---@return sim.Operation
local function view_of(op)
  local meta, kept = { __index = op, __newindex = refuse, __pairs = fields_of }, getmetatable(op)
  if kept then -- see sim.base.reads
    meta.count, meta.shared, meta.text = kept.count, kept.shared, kept.text
  end
  return setmetatable({}, meta)
end

--- Returns a read-only view of a list of operations. Operations appended later are not included.
---@param ops sim.Operation[]
---@return sim.Operation[]
function frozen.new(ops)
  local own = table.move(ops, 1, #ops, 1, {})
  -- Each operation's view is created on demand, since most runs need none.
  local views = setmetatable({}, { __index = function(made, at)
    if own[at] then
      made[at] = view_of(own[at])
    end
    return rawget(made, at)
  end })
  local history = setmetatable({}, { __index = views, __newindex = refuse,
    __len = function() return #own end, __pairs = function() return ipairs(views) end })
  originals[history] = own
  return history
end

---@param key any
local function refuse_verdict(_, key)
  error(("a verdict is frozen: cannot set %s"):format(key), 2)
end

--- Returns a read-only view of a verdict or a decision. Its lists are shared.
---@generic T: table
---@param fields T
---@return T
function frozen.verdict(fields)
  return setmetatable({}, { __index = fields, __newindex = refuse_verdict, __pairs = fields_of })
end

--- Returns the plain operations behind a view. Encoders, our checkers and other hot loops use them
--- for speed, and must not change them.
---@param history sim.Operation[] a read-only view, or a plain list, which is returned as it is
---@return sim.Operation[]
function frozen.original(history)
  return originals[history] or history
end

return frozen
