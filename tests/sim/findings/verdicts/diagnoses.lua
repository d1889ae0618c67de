-- The causes that the simulator can name. The cause of a faulty node or a planted bug is known, so
-- its verdict may name only those that are true of it.

local lists = require "sim.base.lists"

local diagnoses = {}

-- The words of each diagnosis, and patterns for the names of the programs that have this cause.
diagnoses.ALL = {
  { "because seq-kv answered from an old state" },
  { "The node then wrote the key without a cas" },
  { "it wrote bytes without a newline" },
  { "which must be spelt in_reply_to" },
  { "must be the request's msg_id" },
  { "src and dest of its reply are not swapped" },
  { "it has not read its input" },
  { "The nodes answer each other's errors" },
  { "the nodes answer each other's replies" },
  { "probably rounded" },
  { "Simulator limit" },
  { "without a pause" },
  { "the final polls ran out of time" },
  { "a commit failed, and", "refuses commit", "drops commit", "delays commit" },
  { "answering too late", ": delays " },
  { "stopped answering", ": delays ", ": drops " },
  { "was never sent to", ": forgets broadcast", ": forgets add" },
  { "answers for the last time", ": delays ", ": drops " },
  { "but their replies take" },
  { "acknowledged although" },
  { "A definite error must mean", ": does and refuses " },
  { "which means that it did not happen", ": does and refuses " },
}

--- Returns the words of a cause that a verdict names and the program does not have, or nil.
---@param name string of the faulty node or the bug
---@param record table see sim.Verdict
---@return string?
function diagnoses.false_cause(name, record)
  local text = record.headline .. table.concat(lists.map(record.rows, function(row)
    return ("\n%s: %s"):format(row.label, row.text)
  end))
  local wrong = lists.find(diagnoses.ALL, function(diagnosis)
    return text:find(diagnosis[1], 1, true) and not lists.find({ table.unpack(diagnosis, 2) },
      function(pattern) return name:find(pattern) end)
  end)
  return wrong and wrong[1]
end

return diagnoses
