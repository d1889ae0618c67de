-- The error codes, and the objects that carry them. Every node loads this module. Scripts use
-- hearsay.errors, which adds checks of the arguments.

local by_code, by_name = {}, {}

local function add(code, name, definite, text)
  local kind = { code = code, name = name, definite = definite, text = text }
  by_code[code] = kind
  by_name[name] = kind
end

add(0, "timeout", false, "no reply in time")
add(1, "node_not_found", true, "there is no such node")
add(10, "not_supported", true, "this node does not support that operation")
add(11, "temporarily_unavailable", true, "not possible now, perhaps later")
add(12, "malformed_request", true, "the request is not of the form that was expected")
add(13, "crash", false, "the operation ended in an unexpected way")
add(14, "abort", true, "the operation was given up and did not happen")
add(20, "key_does_not_exist", true, "the key does not exist")
add(21, "key_already_exists", true, "the key already exists")
add(22, "precondition_failed", true, "the value is not the one that was expected")
add(30, "txn_conflict", true, "the transaction conflicts with another")

local mark = { __name = "hearsay.error" }

function mark.__tostring(err)
  return string.format("%s (%d): %s", err.name, err.code, err.text)
end

local codes = { by_code = by_code, by_name = by_name, add = add, mark = mark }

-- The text of the precondition_failed with which hearsay.kv gives up a change has these words.
-- That error says nothing about the state, so the simulator keeps it from a workload's model.
codes.CONTENDED = "was changed by others until the deadline"

-- Makes an error from a known name or any code. Unknown codes are indefinite.
function codes.make(name_or_code, text)
  local kind = by_name[name_or_code] or by_code[name_or_code] or { code = name_or_code,
    name = "code_" .. name_or_code, definite = false, text = "error code " .. name_or_code }
  return setmetatable({
    code = kind.code,
    name = kind.name,
    definite = kind.definite,
    text = text or kind.text,
  }, mark)
end

-- Raises an error with which the library refuses a call. Unlike an error that the script raises on
-- purpose, it undoes the handler's changes (core/node/tasks/undo.h).
function codes.refuse(err)
  err.is_refusal = true
  error(err, 0)
end

-- Makes an error from the body of an error reply.
function codes.from_body(body)
  local text = type(body.text) == "string" and body.text or nil
  local code = type(body.code) == "number" and math.tointeger(body.code)
  if code then
    return codes.make(code, text)
  end
  return codes.make("crash",
    "an error reply without an integer code" .. (text and ": " .. text or ""))
end

return codes
