--- Finds the readable part of the bytes that a program has sent, such as a command or an SQL
--- statement. It leaves out the framing of HTTP, RESP and PostgreSQL's protocol.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local wording = {}

local MIN_RUN = 4 -- the shortest run of printable bytes that counts as text
-- Binary data is quoted only if at least this share of its bytes is in runs of printable text. In
-- encrypted data the share is about a twentieth.
local MIN_SHARE = 0.5

---@param bytes string
---@return string?
local function of_http(bytes)
  local first, head, body = bytes:match("^([^\r\n]*HTTP/1%.[01][^\r\n]*)(.-)\r\n\r\n(.*)$")
  if not first then
    return nil
  elseif head:lower():find("chunked", 1, true) then
    body = body:match("^%x+\r\n([^\r]*)") or ""
  end
  return first:gsub(" ?HTTP/1%.[01] ?", "") .. " " .. (body:find("[^%s -~]") and "" or body)
end

-- Formats the values of a PostgreSQL Bind or DataRow message. `at` is the position of the value
-- count. Raises an error if the message is truncated.
---@param body string
---@param at integer
---@return string?
local function postgres_values(body, at)
  local values, count = {}, (">I2"):unpack(body, at)
  at = at + 2
  for i = 1, count do
    local length
    length, at = (">i4"):unpack(body, at)
    local value = length < 0 and "NULL" or body:sub(at, at + length - 1)
    values[i] = value:find("[^ -~]") and "?" or value
    at = at + math.max(length, 0)
  end
  return values[1] and "(" .. table.concat(values, ", ") .. ")"
end

-- For each PostgreSQL message type, a function that extracts the readable text. Letters such as D
-- mean one message from a client and another from a server, so those functions check the body's
-- shape.
---@type table<string, fun(body: string): string?>
local POSTGRES = {
  Q = function(body) return body:match("^[^\0]*") end,
  P = function(body) return body:match("\0([^\0]*)") end,
  B = function(body)
    local _, _, formats, at = ("zz>I2"):unpack(body)
    return postgres_values(body, at + 2 * formats)
  end,
  D = function(body) return body:find("^\0") and postgres_values(body, 1) end,
  C = function(body) return body:match("^(%u%u[%u%d ]*)\0$") end,
  E = function(body)
    local severity, message = body:match("^S(%u+).-\0M([^\0]*)")
    return severity and severity .. ": " .. message
  end,
}

---@param bytes string
---@return string?
local function of_postgres(bytes)
  local parts, at = {}, 1
  while at <= #bytes do
    if not bytes:find("^%w\0...", at) then
      return nil
    end
    local kind, length = (">c1I4"):unpack(bytes, at)
    if length < 4 then
      return nil
    elseif POSTGRES[kind] then
      local ok, part = pcall(POSTGRES[kind], bytes:sub(at + 5, at + length))
      if ok and part then
        table.insert(parts, part)
      end
    end
    at = at + 1 + length
  end
  return table.concat(parts, " ")
end

-- Returns the readable text of a message that is neither HTTP nor PostgreSQL. For binary data it
-- returns the runs of printable characters, if they make up at least half of the bytes.
---@param bytes string
---@return string?
local function of_others(bytes)
  if bytes == "*0\r\n" then
    return "(empty list)"
  elseif not bytes:find("[\0-\8\14-\31]") and utf8.len(bytes) then
    return (("\r\n" .. bytes):gsub("\r\n[*$]%d+%f[\r]", ""):gsub("\r\n[*$]%-1%f[\r]", " (nil)"))
  end
  local runs = lists.matches(bytes, ("[ -~]"):rep(MIN_RUN) .. "+")
  return #table.concat(runs) >= MIN_SHARE * #bytes and table.concat(runs, " ") or nil
end

local HANDSHAKES = {
  "^\0\0..\0\3\0\0", "^\0\0\0\8\4\210\22", "^p\0\0", -- PostgreSQL: start, encryption, password
  "^\22\3[\0-\4]", "^PRI %* HTTP/2", -- TLS, HTTP/2
  "^CONNECT {", "^INFO {", -- NATS
  "mysql_native_password\0", "caching_sha2_password\0",
}
local REDIS_SET_UP = { AUTH = true, CLIENT = true, COMMAND = true, HELLO = true, INFO = true,
  SELECT = true }

--- Whether a message merely sets up a connection, such as a TLS handshake or Redis's AUTH.
---@param bytes string
---@return boolean
function wording.is_handshake(bytes)
  local commands = lists.matches(bytes, "%*%d+\r\n%$%d+\r\n(%a+)\r\n")
  if commands[1] then
    return not lists.find(commands, function(name) return not REDIS_SET_UP[name:upper()] end)
  end
  return lists.find(HANDSHAKES, function(pattern) return bytes:find(pattern) end) ~= nil
end

-- Shortens a string by cutting out its middle. A JSON body often begins with metadata, so its end
-- matters too.
---@param text string
---@param columns integer the maximum width
---@return string
local function cut_middle(text, columns)
  if format.cut(text, columns) == text then
    return text
  end
  local tail = text:sub(-(columns // 2)):gsub("^[\x80-\xBF]+", "")
  return format.cut(text, columns - #tail) .. tail
end

--- Quotes the readable part of some bytes in one line. Returns nil if no part is readable.
---@param bytes string
---@param columns integer the maximum width
---@return string?
function wording.quote(bytes, columns)
  local http = of_http(bytes)
  local cut = http and http:find("[]}]%s*$") and cut_middle or format.cut
  local text = http or of_postgres(bytes) or of_others(bytes) or ""
  text = text:gsub("%s+", " "):match("^ ?(.-) ?$")
  return text ~= "" and '"' .. cut(format.clean(text), columns) .. '"' or nil
end

return wording
