--- The messages between a host and `live backup` or `live restore`. A request and its answer each
--- have a first line that names this protocol, a line of JSON, and then any bytes.
---
--- Both travel only on private subjects, which the clients' login can neither write nor read. A
--- host that does not know the first line takes the request for a question about its status.

local json = require "hearsay.json"

local START = "transfer 1\n"

local protocol = {}

---@param head table
---@param bytes? string
---@return string
function protocol.pack(head, bytes)
  return START .. json.encode(head) .. "\n" .. (bytes or "")
end

---@param text string
---@return table? head nil if the text is no message of this protocol
---@return string bytes
function protocol.unpack(text)
  local line_end = text:sub(1, #START) == START and text:find("\n", #START + 1, true)
  local head = line_end and json.decode(text:sub(#START + 1, line_end))
  if type(head) ~= "table" then
    return nil, ""
  end
  return head, text:sub(line_end + 1)
end

return protocol
