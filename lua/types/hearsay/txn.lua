---@meta hearsay.txn
-- Written by `make docs`.

---Runs transactions, which are lists of operations.
---
---    local node = require "hearsay"
---    local txn = require "hearsay.txn"
---
---    local state = {}
---
---    node.on("txn", function(msg) -- test it with -w txn-rw-register --node-count 1
---      local done, writes = txn.run(msg.body.txn, function(key) return state[key] end)
---      for _, write in ipairs(writes) do
---        state[write[1]] = write[2]
---      end
---      return { type = "txn_ok", txn = done }
---    end)
---
---The operations are:
---
---    ["r", key, null]          reads a value, which replaces the null in the reply
---    ["w", key, value]         writes a value
---    ["append", key, element]  appends to the list at a key
---
---`run` changes nothing, so a refused transaction leaves no trace. The caller makes the writes. If
---the handler does not wait in between (no rpc, no sleep), no other handler runs there: all reads
---are from one moment, and nobody sees half of the writes.
---@class hearsay.txn
local txn = {}

---Checks the form of a transaction that runs later.
---
---Raises error malformed_request
---@param operations table[] as in a request
---@param kinds? string[] the operations that are allowed; default: all three
function txn.check(operations, kinds) end

---Runs a transaction without changing anything. Each append copies its list.
---
---Raises error malformed_request for an operation of another form; precondition_failed for an
---append to a value that is not a list
---@param operations table[] as in a request
---@param get function called with a key (an integer or a string), returns its value or nil
---@param kinds? string[] the operations that are allowed; default: all three
---@return table[] # the operations with the values that were read, null for no value
---@return table[] # the writes, each key once, in the order of their first writes
function txn.run(operations, get, kinds) end

return txn
