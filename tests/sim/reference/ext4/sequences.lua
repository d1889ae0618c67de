-- Draws sequences of file calls for player.c. Steps in capitals are not calls of the program:
--
--   F1, F0  the disk becomes full, and has room again     W  the kernel writes one page back
--   E1, E0  its writes begin to fail, and work again      J  the kernel commits the journal

local randoms = require "hearsay.random"

local sequences = { KINDS = { "power", "full", "failing", "evicting" } }

local PAGE, FILES = 4096, 2
local PLACES = { 0, 0, 100, PAGE - 50, PAGE, PAGE + 100, 2 * PAGE, 3 * PAGE }
local LENGTHS = { 100, 100, 200, PAGE, PAGE, 2 * PAGE }
local PLAIN, TRUNCATING, APPENDING, DATA_SYNCED, SYNCED = 0, 1, 2, 3, 4 -- see `reopen`

-- Returns the functions that draw a step, by name.
local function steps_of(random)
  local made = 0 -- each write has its own letter, and each file its own id
  local function step(verb, ...)
    return verb .. table.concat({ ... }, ",")
  end
  local function pick(list) return list[random:upto(#list)] end
  local function fd() return random:upto(FILES) - 1 end
  local function name() return random:upto(FILES + 1) - 1 end
  local function fresh()
    made = made + 1
    return made
  end
  local function write(to) return step("w", to or fd(), pick(PLACES), pick(LENGTHS), fresh()) end
  local function sync(of) return step("s", of or fd(), random:upto(2) - 1) end
  return {
    write = write, sync = sync,
    short = function() -- a kernel with large folios refuses several pages together
      return step("w", fd(), pick(PLACES), pick({ 100, 200, PAGE }), fresh())
    end,
    start = function()
      return table.concat({ step("o", 0, 0, PLAIN, fresh()), step("o", 1, 1, PLAIN, fresh()),
        step("o", 2, 0, PLAIN, 0), write(0), write(0), write(1), "y0" }, " ")
    end,
    open = function()
      return step("o", fd(), name(), pick({ PLAIN, TRUNCATING, APPENDING, DATA_SYNCED, SYNCED }),
        fresh())
    end,
    truncate = function() return step("t", fd(), pick(PLACES)) end,
    reserve = function()
      return step("a", fd(), pick(PLACES), pick(LENGTHS), random:upto(2) - 1)
    end,
    punch = function() return step("h", fd(), pick({ 0, PAGE }), PAGE) end,
    rename = function() return step("m", name(), name()) end,
    link = function() return step("l", name(), name()) end,
    remove = function() return step("u", name()) end,
    folder = function() return pick({ "d", "k" }) end,
    read = function() return step("r", fd()) end,
    space = function() return "d v" end,
    background = function() return pick({ "J", step("W", fd(), random:upto(4) - 1) }) end,
    fail = function()
      local of = fd()
      return ("%s E1 %s %s E0"):format(write(of), pick({ sync(of), sync(of), "y" .. of }), sync())
    end,
    ask = function() return pick({ sync(2), sync(), "y" .. random:upto(3) - 1 }) end,
    reopen = function() return step("o", 2, 0, PLAIN, 0) end,
    evict = function()
      local of = fd()
      return ("%s e%d r%d"):format(sync(of), of, of)
    end,
  }
end

local PHASES = {
  power = { { 7, "write write write write sync open truncate reserve punch rename rename link "
    .. "remove remove folder background background background" }, { 3, "background" } },
  full = { { 3, "write truncate reserve" }, "F1",
    { 10, "short short short short reserve truncate punch remove open folder space space" },
    "r0 r1 F0", { 2, "write" } },
  failing = { { 1, "fail" }, { 8, "write fail ask ask ask reopen read" } },

  -- These files have all their blocks. Kernels differ in what a new block reads as after a failure.
  evicting = { "w0,0,24576,0 w1,0,24576,0 y0", { 1, "fail" },
    { 8, "write write fail evict evict" } },
}

--- The steps for a kind and a seed, separated by spaces.
function sequences.draw(kind, seed)
  local random = randoms.stream(seed, kind)
  local steps = steps_of(random)
  local all = { steps.start() }
  for _, phase in ipairs(PHASES[kind]) do
    if type(phase) == "string" then
      table.insert(all, phase)
    else
      local names = {}
      for name in phase[2]:gmatch("%l+") do
        table.insert(names, name)
      end
      for _ = 1, phase[1] do
        table.insert(all, steps[names[random:upto(#names)]]())
      end
    end
  end
  return table.concat(all, " ") .. " x"
end

return sequences
