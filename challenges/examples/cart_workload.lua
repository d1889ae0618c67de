--- The workload of cart.lua. Each item is a number that is added once, to the cart that the number
-- selects, and so is each order. At the end every client reads every cart.
--
-- The checker demands:
--   - a cart shows only items that were added to it
--   - a node never again shows an item that it has removed or checked out
--   - in the end all nodes agree, and have each acknowledged item that nobody took out

local schema = require "sim.base.schema"

local CARTS = { "ann", "bob", "eve" }
local RECENT = 10 -- a removal picks one of the latest items

---@param item integer
---@return string
local function cart_of(item)
  return CARTS[item % #CARTS + 1]
end

---@param item integer
---@return table
local function item_request(item)
  return { cart = cart_of(item), item = item }
end

---@param cart string
---@return table
local function cart_request(cart)
  return { cart = cart }
end

---@param order integer
---@return table
local function checkout_request(order)
  return { cart = cart_of(order), order = order }
end

---@param op table
---@return integer[] # the items that an operation is known to have taken out
local function taken_by(op)
  if op.outcome == "ok" and op.f == "checkout" then
    return op.result
  end
  return op.outcome == "ok" and op.f == "remove" and op.result and { op.value } or {}
end

-- By item: its `add`, its `removals`, and whether one with an unknown outcome `may_be_gone`.
---@param history table[]
---@return table<integer, table>
local function trace_items(history)
  local items = {}
  for _, op in ipairs(history) do
    if op.f == "add" and op.outcome ~= "fail" then
      items[op.value] = { add = op, removals = {} }
    end
  end
  for _, op in ipairs(history) do
    for _, item in ipairs(taken_by(op)) do
      if items[item] then
        table.insert(items[item].removals, op)
      end
    end
    if op.outcome ~= "ok" and op.outcome ~= "fail" then
      for item, trace in pairs(items) do
        trace.may_be_gone = trace.may_be_gone or op.f == "remove" and op.value == item
          or op.f == "checkout" and cart_of(op.value) == cart_of(item)
      end
    end
  end
  return items
end

---@param op table a read or a checkout
---@param items table<integer, table>
---@param report fun(format: string, ...: any)
local function check_shown(op, items, report)
  local cart = op.f == "checkout" and cart_of(op.value) or op.value
  for _, item in ipairs(op.result) do
    local trace = items[item]
    if not trace or cart_of(item) ~= cart or trace.add.invoke_index > op.complete_index then
      report("%s shows item %d in the cart of %s, to which nobody added it", op.node, item, cart)
    end
    for _, removal in ipairs(trace and trace.removals or {}) do
      if op.final or removal.node == op.node and removal.complete_index < op.invoke_index then
        report("item %d is back at %s, after %s took it out", item, op.node, removal.node)
      end
    end
  end
end

---@param op table a final read
---@param items table<integer, table>
---@param report fun(format: string, ...: any)
local function check_kept(op, items, report)
  local is_shown = {}
  for _, item in ipairs(op.result) do
    is_shown[item] = true
  end
  for item, trace in pairs(items) do
    if cart_of(item) == op.value and trace.add.outcome == "ok" and not is_shown[item]
      and not trace.removals[1] and not trace.may_be_gone then
      report("item %d is lost: %s acknowledged it, and %s lacks it", item, trace.add.node, op.node)
    end
  end
end

---@param history table[]
---@return table
local function check(history)
  local items, errors, finals = trace_items(history), {}, {}
  local function report(format, ...)
    table.insert(errors, format:format(...))
  end
  for _, op in ipairs(history) do
    if op.outcome == "ok" and (op.f == "read" or op.f == "checkout") then
      check_shown(op, items, report)
    end
    if op.outcome == "ok" and op.final then
      check_kept(op, items, report)
      local first = finals[op.value] or op
      if table.concat(first.result, " ") ~= table.concat(op.result, " ") then
        report("%s and %s end with different carts of %s", first.node, op.node, op.value)
      end
      finals[op.value] = first
    end
  end
  return { ["valid?"] = #errors == 0 and (next(finals) ~= nil or "unknown"), errors = errors }
end

local ITEMS = { items = schema.list(schema.integer) }

return {
  operations = {
    add = { value = schema.integer, request = item_request, reply = {} },
    remove = { value = schema.integer, request = item_request, reply = { had = schema.boolean } },
    checkout = { value = schema.integer, request = checkout_request, reply = ITEMS },
    read = { value = schema.text, request = cart_request, reply = ITEMS, is_read = true },
  },

  generator = function(_, random)
    local last, orders = 0, 0
    return function()
      local choice, cart = random:upto(40), CARTS[random:upto(#CARTS)]
      if choice <= 20 or last == 0 then
        last = last + 1
        return "add", last
      elseif choice <= 28 then
        return "remove", last + 1 - random:upto(math.min(last, RECENT))
      elseif choice == 29 then
        orders = orders + 1
        return "checkout", orders
      end
      return "read", cart
    end
  end,

  final = function()
    local reads = {} -- by worker
    return function(worker)
      reads[worker.index] = (reads[worker.index] or 0) + 1
      local cart = CARTS[reads[worker.index]]
      return cart and "read", cart
    end
  end,

  check = check,
}
