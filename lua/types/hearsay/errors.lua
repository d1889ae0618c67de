---@meta hearsay.errors
-- Written by `make docs`.

---An error.
---@class hearsay.errors.err
---@field code integer
---@field name string in snake_case
---@field text string for a person
---@field definite boolean whether the operation surely did not happen

---Maelstrom's errors, and errors that a script defines.
---
---An error is a table `{code, name, text, definite}` that prints as `key_does_not_exist (20): no
---such key`. If a handler returns nil and an error, or raises one, the client gets it as the reply.
---A failed rpc returns nil and an error. `definite` means that the operation certainly did not
---happen.
---
---    local errors = require "hearsay.errors"
---    local node = require "hearsay"
---
---    node.on("divide", { a = "number", b = "number" }, function(msg)
---      if msg.body.b == 0 then
---        return nil, errors.new("precondition_failed", "b must not be 0")
---      end
---      return { type = "divide_ok", value = msg.body.a / msg.body.b }
---    end)
---
---Codes below 1000 are Maelstrom's (see its doc/protocol.md). Scripts define their own from 1000
---on.
---@class hearsay.errors
local errors = {}

---Makes an error object.
---
---Raises on a name or code that is not known
---@param name_or_code string|integer `"key_does_not_exist"` or 20; any code from 1000 on
---@param text? string for a person; default: the text of the code
---@return hearsay.errors.err
function errors.new(name_or_code, text) end

---Tells whether a value is an error object of this module.
---@param value any anything
---@return boolean
function errors.is(value) end

---Makes an error object from the body of an error reply. An unknown code counts as indefinite, and
---a body without an integer code as a crash.
---
---Raises when the body is not of type "error"
---@param body table a message body
---@return hearsay.errors.err
function errors.from_body(body) end

---Makes the body of an error reply.
---@param err hearsay.errors.err
---@return table # `{type = "error", code = .., text = ..}`
function errors.body(err) end

---Defines an error of the script. Specs and histories then have its name, and whether it is
---definite. Under Maelstrom's workloads the outcome of such a write stays unknown, as in Maelstrom.
---
---Raises when the code or the name is taken by a different error
---@param code integer from 1000 on
---@param name string in snake_case
---@param options? table `definite`: whether the operation certainly did not happen (default false); `text`: the default text
---@return integer # the code
function errors.define(code, name, options) end

return errors
