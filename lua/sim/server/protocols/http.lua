--- The client's side of HTTP/1.1 (RFC 9112).

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"
local streams = require "sim.server.protocols.stream"

---@class sim.HttpResponse
---@field status integer
---@field headers table<string, string> by their names in lower case
---@field body any a string, or its value if it is JSON
---@field closes boolean the connection cannot be used again

local http = {}

--- Encodes a request.
---@param host string with the port
---@param method string
---@param path string
---@param body string|table|nil a table goes as JSON
---@param headers table<string, string|number>?
---@return string
function http.encode(host, method, path, body, headers)
  if type(method) ~= "string" or type(path) ~= "string" or (method .. path):find("[%c ]") then
    error("http: expected a method and a path without spaces, such as \"GET\", \"/health\"", 0)
  end
  local all = { host = host }
  if type(body) == "table" then
    body, all["content-type"] = json.encode(body, true), "application/json"
  end
  body = body and tostring(body)
  all["content-length"] = body and tostring(#body) or method:find("^P") and "0" or nil
  for name, value in pairs(headers or {}) do
    all[name:lower()] = tostring(value)
  end
  local lines = { ("%s %s HTTP/1.1"):format(method, path) }
  for _, name in ipairs(sorted.keys(all)) do
    if (name .. all[name]):find("[\r\n]") then
      error(("http: the header %q has a line break"):format(name), 0)
    end
    lines[#lines + 1] = name .. ": " .. all[name]
  end
  return table.concat(lines, "\r\n") .. "\r\n\r\n" .. (body or "")
end

---@param stream sim.Stream
---@return table<string, string>
local function read_headers(stream)
  local headers, line = {}, stream:line()
  while line ~= "" do
    local name, value = line:match("^([^:%s]+):[ \t]*(.*)$")
    if not name then
      streams.malformed("HTTP", "a header has no name", line)
    end
    name, value = name:lower(), value:match("^.*[^ \t]") or ""
    headers[name] = headers[name] and headers[name] .. ", " .. value or value
    line = stream:line()
  end
  return headers
end

---@param stream sim.Stream
---@return string
local function read_chunks(stream)
  local chunks = {}
  while true do
    local line = stream:line()
    local digits = line:match("^%x+")
    if not digits or #digits > 15 then
      streams.malformed("HTTP", "a chunk has no size", line)
    elseif tonumber(digits, 16) == 0 then
      read_headers(stream) -- trailers
      return table.concat(chunks)
    end
    chunks[#chunks + 1] = stream:read(tonumber(digits, 16))
    if stream:line() ~= "" then
      streams.malformed("HTTP", "a chunk is longer than it says", chunks[#chunks])
    end
  end
end

---@param stream sim.Stream
---@param response sim.HttpResponse
---@return string
local function read_body(stream, response)
  local length = response.headers["content-length"]
  if (response.headers["transfer-encoding"] or ""):lower():find("chunked$") then
    return read_chunks(stream)
  elseif not length then
    response.closes = true
    return stream:rest()
  elseif not length:find("^%d+$") or #length > 18 then
    streams.malformed("HTTP", "Content-Length is no number", length)
  end
  return stream:read(tonumber(length) --[[@as integer]])
end

--- Reads the response to a request.
---@param stream sim.Stream
---@param method string of the request
---@return sim.HttpResponse
function http.read(stream, method)
  local version, status, headers
  repeat
    local line = stream:line()
    version, status = (line .. " "):match("^HTTP/1%.([01]) ([1-5]%d%d) ")
    status = tonumber(status) or streams.malformed("HTTP", "it has no status line", line)
    headers = read_headers(stream)
  until status >= 200
  local connection = (headers.connection or ""):lower()
  local response = { status = status, headers = headers, body = "",
    closes = connection:find("close") ~= nil or version == "0" and connection ~= "keep-alive" }
  if method ~= "HEAD" and status ~= 204 and status ~= 304 then
    response.body = read_body(stream, response)
  end
  if (headers["content-type"] or ""):find("json") then
    response.body = json.decode(response.body, false, true) or response.body
  end
  return response
end

return http
