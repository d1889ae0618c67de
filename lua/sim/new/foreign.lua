--- Builds the starters that `new --lang` writes. Each is a node in another language that needs no
--- library, with handlers that reply in the right form but solve nothing. This file generates the
--- header and the handlers, and templates/ has the rest.

local assets = require "sim.base.assets"
local layout = require "cli.layout"
local lists = require "sim.base.lists"
local program = require "cli.program"
local starters = require "sim.new"

--- Describes the placeholder handler for one request type: its TODO text, and the fields of its
--- reply as JSON. A stub with a `code` replies with that error instead.
---@class sim.Stub
---@field type string
---@field todo string
---@field fields {[1]: string, [2]: string}[]?
---@field code integer?

---@class sim.Dialect
---@field comment string the prefix of a comment line
---@field extension string? the extension of a single-file starter; nil if the starter is a folder
---@field handler fun(stub: sim.Stub, type: string, fields: string[][]): string
---@field files fun(main: string, name: string): table<string, string> returns each file's text, by
---   the suffix to append to the starter's path

local foreign = { names = { "go", "python", "rust", "js" } }

local WIDTH = 96 -- columns of a comment's text

---@param type string
---@param todo string
---@param name string? the name of the reply's only field
---@param json string? that field's value, as JSON
---@return sim.Stub
local function stub(type, todo, name, json)
  return { type = type, todo = todo, fields = name and { { name, json } } }
end

local COUNTER = { stub("add", "count delta, and keep sending this node's total to the others"),
  stub("read", "return the sum of all nodes' totals", "value", "0") }

---@type table<string, sim.Stub[]>
local STUBS = {
  echo = { stub("echo", "return the request's echo", "echo", '"TODO"') },
  ["unique-ids"] = { stub("generate", "return an id that no node has returned before", "id", "0") },
  broadcast = { stub("topology", "keep this node's neighbours, if you want them"),
    stub("broadcast", "if the value in message is new, keep it and tell the other nodes"),
    stub("read", "return all values", "messages", "[]") },
  ["g-set"] = { stub("add", "keep element, and keep sending the set to the other nodes"),
    stub("read", "return all elements", "value", "[]") },
  ["g-counter"] = COUNTER, ["pn-counter"] = COUNTER,
  kafka = { stub("send", "append msg to the log of key, and return its offset", "offset", "0"),
    stub("poll", "for each key in offsets, list the [offset, msg] from there on, if it has any",
      "msgs", "{}"),
    stub("commit_offsets", "remember the highest offset of each key in offsets"),
    stub("list_committed_offsets", "return the committed offset of each of keys, if it has one",
      "offsets", "{}") },
  ["lin-kv"] = { stub("read", "return the value of key, or error 20", "value", "0"),
    stub("write", "set key to value, on a majority of the nodes"),
    { type = "cas", todo = "set key to `to` if it is `from`; else answer error 22", code = 10 } },
  ["txn-rw-register"] = {
    { type = "txn", code = 10,
      todo = "apply txn, and answer txn_ok with its reads filled in; null for a missing key" } },
  membership = { { type = "members", todo = "list as dead the peers that have long been silent",
    fields = { { "suspect", "[]" }, { "dead", "[]" } } } },
}
STUBS["txn-list-append"] = STUBS["txn-rw-register"]

---@param name string
---@return string
local function template(name)
  return assert(assets.read("lua/sim/new/templates/" .. name .. ".txt"))
end

-- Formats the fields of a reply as source code, and concatenates them. `format` takes a field's
-- name and its value, as in ', "%s": %s'.
---@param fields string[][]
---@param format string
---@param literals table<string, string>? replacements for JSON values that the language writes
---   differently
---@return string
local function joined(fields, format, literals)
  return table.concat(lists.map(fields, function(field)
    return format:format(field[1], (literals or {})[field[2]] or field[2])
  end))
end

---@type table<string, sim.Dialect>
local DIALECTS = {
  python = { comment = "# ", extension = ".py",
    handler = function(self, type, fields)
      return ('    if body["type"] == "%s":\n        # TODO: %s\n        return {"type": "%s"%s}')
        :format(self.type, self.todo, type, joined(fields, ', "%s": %s'))
    end,
    files = function(main) return { [""] = main } end },
  js = { comment = "// ", extension = ".js",
    handler = function(self, type, fields)
      return ('    case "%s":\n      // TODO: %s\n      return { type: "%s"%s };')
        :format(self.type, self.todo, type, joined(fields, ", %s: %s"))
    end,
    files = function(main) return { [""] = main } end },
  go = { comment = "// ",
    handler = function(self, type, fields)
      return ('\tcase "%s":\n\t\t// TODO: %s\n\t\treturn Body{"type": "%s"%s}'):format(self.type,
        self.todo, type, joined(fields, ', "%s": %s', { ["[]"] = "[]any{}", ["{}"] = "Body{}" }))
    end,
    files = function(main, name)
      return { ["/main.go"] = main, ["/go.mod"] = ("module %s\n\ngo 1.19\n"):format(name) }
    end },
  rust = { comment = "// ",
    handler = function(self, type, fields)
      return ('            // TODO: %s\n            "%s" => Json::of_type("%s")%s,'):format(
        self.todo, self.type, type, joined(fields, '.with("%s", %s)',
          { ["[]"] = "Json::List(vec![])", ["{}"] = "Json::object()" }))
    end,
    files = function(main, name)
      return { ["/src/main.rs"] = main, ["/src/json.rs"] = template("rust_json"),
        ["/Cargo.toml"] = ('[package]\nname = "%s"\nversion = "0.1.0"\nedition = "2021"\n')
          :format(name) }
    end },
}

--- Returns the file extension of a language's starter, or nil if the starter is a folder.
---@param language string
---@return string?
function foreign.extension(language)
  return DIALECTS[language].extension
end

--- Returns the contents of a starter's files, by the suffix to append to the starter's path, such
--- as "/main.go". The suffix of a single file is "".
---@param language string one of foreign.names
---@param task table one of sim.options.challenges.tasks
---@param command string the shell command that grades the starter
---@return table<string, string>
function foreign.files(language, task, command)
  local dialect, workload = DIALECTS[language], task.options:match("%-w (%S+)")
  local lines = { starters.heading(task), "" }
  for _, paragraph in ipairs(starters.task_text(task)) do
    lists.append(lines, layout.wrap(paragraph:gsub(", through hearsay%.kv", ""), WIDTH))
    table.insert(lines, "")
  end
  table.insert(lines, ("Its messages: %s help %s"):format(program.sim, workload))
  table.insert(lines, "Next: " .. command)
  local parts = {
    HEADER = table.concat(lists.map(lines, function(line)
      return ((dialect.comment .. line):gsub(" +$", ""))
    end), "\n") .. "\n",
    HANDLERS = table.concat(lists.map(STUBS[workload], function(each)
      return dialect.handler(each, each.code and "error" or each.type .. "_ok",
        each.code and { { "code", tostring(each.code) } } or each.fields or {})
    end), "\n"),
  }
  local main = template(language):gsub("@(%u+)@", parts)
  return dialect.files(main, "mine_" .. task.name:gsub("%-", "_"))
end

return foreign
