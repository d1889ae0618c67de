--- Fails a test that has dropped or held a type of message that does not exist. It would pass
--- without the loss that it was written for. A hold that merely catches nothing is no mistake,
--- since a test may put one on every link.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

---@class sim.TypedHold
---@field where string the method that has made it
---@field type string
---@field dest string
---@field nodes? table the result of testing.start

local spec_holds = {}

local of_test = {} ---@type sim.TypedHold[]
local is_subscribed = false

---@param hold sim.TypedHold
---@return boolean
local function exists(hold)
  local nodes = assert(hold.nodes)
  nodes:collect_journal()
  local quoted = json.encode(hold.type)
  local function has_it(text)
    return text:find('"type":' .. quoted, 1, true) or text:find('"kind":' .. quoted, 1, true)
  end
  return nodes.was_sent[hold.type] or lists.find(nodes.unread, has_it) ~= nil
    or nodes.world:counts().journal_full_us ~= nil
    or lists.contains(nodes.ids, hold.dest) and nodes.world:is_running(hold.dest)
    and lists.contains(nodes.world:types(hold.dest), hold.type)
end

-- Returns the first mistake of the test that has just ended.
---@return string?
local function take_mistake()
  local holds = of_test
  of_test = {}
  for _, hold in ipairs(holds) do
    local is_open, is_known = pcall(exists, hold)
    if is_open and not is_known then
      return ('%s: no node has sent a message of the type "%s", and %s has no handler for it')
        :format(hold.where, hold.type, hold.dest)
    end
  end
  return nil
end

--- Notes a hold for one type of message. Under busted, it is checked at the end of the test.
---@param nodes table the result of testing.start
---@param hold sim.TypedHold
function spec_holds.note(nodes, hold)
  local busted = package.loaded.busted
  if type(busted) ~= "table" or not busted.subscribe then
    return
  end
  hold.nodes = nodes
  table.insert(of_test, hold)
  if is_subscribed then
    return
  end
  is_subscribed = true
  -- As in sim.diagnosis.spec_failures, this subscriber comes first, and publishes another ending.
  busted.subscribe({ "test", "end" }, function(element, parent, status)
    local mistake = take_mistake()
    if not mistake or status ~= "success" then
      return nil, true
    end
    busted.publish({ "failure", "it" }, element, parent, mistake, element.trace)
    busted.publish({ "test", "end" }, element, parent, "failure")
    return nil, false
  end, { priority = 1 })
end

return spec_holds
