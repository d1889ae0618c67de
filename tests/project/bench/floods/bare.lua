-- The flood in a bare event loop: one Lua state, and a binary heap. See node.lua.

local neighbours, seen = {}, {}
for line in io.lines(arg[1]) do
  local list = {}
  for number in line:gmatch("%d+") do
    list[#list + 1] = tonumber(number) + 1
  end
  neighbours[#neighbours + 1], seen[#seen + 1] = list, {}
end

local heap, size = {}, 0

local function push(event)
  size = size + 1
  local at = size
  while at > 1 and heap[at // 2].time > event.time do
    heap[at], at = heap[at // 2], at // 2
  end
  heap[at] = event
end

local function pop()
  local first, last, at = heap[1], heap[size], 1
  heap[size], size = nil, size - 1
  while 2 * at <= size do
    local child = 2 * at
    if child < size and heap[child + 1].time < heap[child].time then
      child = child + 1
    end
    if heap[child].time >= last.time then
      break
    end
    heap[at], at = heap[child], child
  end
  heap[at] = size > 0 and last or nil
  return first
end

for value = 1, tonumber(arg[2]) do
  push({ time = value * 0.1, to = value % #neighbours + 1, value = value })
end

local delivered = 0
while size > 0 do
  local event = pop()
  delivered = delivered + (event.from and 1 or 0)
  if not seen[event.to][event.value] then
    seen[event.to][event.value] = true
    for _, other in ipairs(neighbours[event.to]) do
      if other ~= event.from then
        push({ time = event.time + 0.01, from = event.to, to = other, value = event.value })
      end
    end
  end
end
print(delivered)
