-- Each name of the release's API reference exists, with its arguments and options. What today's
-- reference no longer has is on the page of old names.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local PAGE = "lua/hearsay/compat/README.md"

-- Modules that only the simulator has.
local OUTSIDE = { ["hearsay.testing"] = true, ["hearsay.random"] = true, ["hearsay.world"] = true,
  ["sim.base.schema"] = true, ["sim.workloads"] = true }

local INIT = '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'

-- The entries of a reference: {module, title}, and for a member `owner`, `name`, `is_method`,
-- `arguments` (their number, for a function) and `options` ({name, place of their argument}).
local function parse(text)
  local entries, module, entry, place = json.array(), nil, nil, 0
  for _, line in ipairs(shell.lines(text)) do
    local heading = line:match("^### (.*)")
    local owner, mark, name, rest = (heading or line:match("^%- `([%w_]+%.[%w_]+)`") or "")
      :match("^([%w_]+)([.:])([%w_]+)(.*)")
    local field, option = line:match("^%- `([%w_.]+)`"), line:match("^  %- `%.([%w_]+)`")
    if line:find("^## ") then
      module, entry = line:sub(4), nil
      entries[#entries + 1] = { module = module, title = module }
    elseif owner then
      entry, place = {
        module = module, title = owner .. mark .. name, owner = owner, name = name,
        is_method = mark == ":", options = json.array(),
        arguments = rest ~= "" and select(2, rest:gsub("[%w_]+", "")) or nil,
      }, 0
      entries[#entries + 1] = entry
    elseif heading then
      entry = { kind = heading }
    elseif field and entry and entry.kind then
      entries[#entries + 1] = { module = module, title = entry.kind .. "." .. field }
    elseif field then
      place = place + 1
    elseif option then
      table.insert(entry.options, { name = option, place = place })
    end
  end
  return entries
end

-- "module title" and "module title option" of all entries.
local function titles_of(entries)
  local titles = {}
  for _, entry in ipairs(entries) do
    titles[entry.module .. " " .. entry.title] = true
    for _, option in ipairs(entry.options or {}) do
      titles[("%s %s %s"):format(entry.module, entry.title, option.name)] = true
    end
  end
  return titles
end

-- The reference as one text, in the form that it had up to 0.4.0.
local function reference(read)
  local index, texts = read("lua/README.md"), {}
  for path in index:gmatch("%((api/[%w_.]+%.md)%)") do
    texts[#texts + 1] = ("\n" .. read("lua/" .. path)):gsub("\n#", "\n##")
  end
  return texts[1] and table.concat(texts) or index
end

local function check_page(release, entries)
  local today, page = titles_of(parse(reference(shell.read))), shell.read(PAGE)
  local function is_listed(title, word)
    for row in page:gmatch("\n| ([^|]*)|") do
      if row:find(title, 1, true) and row:find("%f[%w_]" .. word .. "%f[^%w_]") then
        return true
      end
    end
  end
  for _, entry in ipairs(entries) do
    local title = entry.module .. " " .. entry.title
    release:expect(today[title] or is_listed(entry.title, "%w+"),
      "%s is neither in the reference nor in %s", title, PAGE)
    for _, option in ipairs(entry.options or {}) do
      release:expect(today[title .. " " .. option.name] or is_listed(entry.title, option.name),
        "%s: the option %s is neither in the reference nor in %s", title, option.name, PAGE)
    end
  end
end

return function(release)
  local entries = parse(reference(function(path) return release:read(path) end))
  local inside, outside = json.array(), json.array()
  local modules, options = 0, 0
  for _, entry in ipairs(entries) do
    table.insert(OUTSIDE[entry.module] and outside or inside, entry)
    modules = modules + (entry.title == entry.module and 1 or 0)
    options = options + #(entry.options or {})
  end
  for mode, list in pairs({ [""] = inside, ["--lua"] = outside }) do
    local path = shell.write(release.folders.new .. "/entries.json", json.encode(list))
    local out = release:output("new", ("./node %s %s %s faults.json && cat faults.json")
      :format(mode, release:fixture("probe.lua"), shell.quote(path)), INIT)
    for _, fault in ipairs(assert(json.decode(out:match("[^\n]*$")))) do
      release:expect(false, "%s", fault)
    end
  end
  check_page(release, entries)
  assert(modules > 0 and #entries > modules, "cannot read the release's lua/README.md")
  return ("%d modules, %d documented names, %d options"):format(modules, #entries - modules,
    options)
end
