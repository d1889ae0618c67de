--- The client's side of HTTP/1.1 (RFC 9112).

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local streams = require "sim.server.protocols.stream"

---@class sim.HttpResponse
---@field status integer
---@field headers table<string, string> keyed by lower-case name
---@field body any the body as a string, or its decoded value if it is JSON
---@field closes boolean true if the connection cannot be reused

local http = {}

local SWITCHING_PROTOCOLS = 101

--- Encodes a request.
---@param host string the Host header, including the port
---@param method string
---@param path string
---@param body string|table|nil a table is sent as JSON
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
  if all["transfer-encoding"] then -- the caller has framed the body
    all["content-length"] = nil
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

---@param text string
---@return string
local function trim(text)
  return text:match("[^ \t].*[^ \t]") or text:match("[^ \t]") or ""
end

-- Splits the value of a comma-separated header into lower-case items.
---@param value string?
---@return string[]
local function items_of(value)
  return lists.matches((value or ""):lower(), "[^,%s]+")
end

---@param stream sim.Stream
---@return table<string, string>
local function read_headers(stream)
  local headers, line, last = {}, stream:line(), nil
  while line ~= "" do
    local name, value = line:match("^([^:%s]+):(.*)$")
    if name then
      last = name:lower()
      headers[last] = (headers[last] and headers[last] .. ", " or "") .. trim(value)
    elseif last and line:find("^[ \t]") then -- a folded line
      headers[last] = trim(headers[last] .. " " .. trim(line))
    else
      streams.malformed("HTTP", "a header has no name", line)
    end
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
    local digits = line:match("^0*(%x+)")
    if not digits or #digits > 15 then
      streams.malformed("HTTP", "a chunk has no size", line)
    elseif tonumber(digits, 16) == 0 then
      read_headers(stream) -- trailers
      return table.concat(chunks)
    end
    chunks[#chunks + 1] = stream:read(tonumber(digits, 16))
    if stream:line() ~= "" then
      streams.malformed("HTTP", "a chunk is longer than its declared size", chunks[#chunks])
    end
  end
end

---@param stream sim.Stream
---@param response sim.HttpResponse
---@return string
local function read_body(stream, response)
  local codings = items_of(response.headers["transfer-encoding"])
  local length = response.headers["content-length"]
  if codings[#codings] == "chunked" then
    return read_chunks(stream)
  elseif codings[1] or not length then
    response.closes = true
    return stream:rest()
  end
  local copies = items_of(length) -- a proxy may have repeated it
  for i = 1, math.max(1, #copies) do
    if copies[i] ~= length:match("^%d*") or #copies[i] > 18 then
      streams.malformed("HTTP", "Content-Length is not a number", length)
    end
  end
  return stream:read(tonumber(copies[1]) --[[@as integer]])
end

--- Reads the response to a request.
---@param stream sim.Stream
---@param method string the method of the request
---@return sim.HttpResponse
function http.read(stream, method)
  local version, status, headers
  repeat
    local line = stream:line()
    version, status = (line .. " "):match("^HTTP/1%.([01]) ([1-5]%d%d) ")
    status = tonumber(status) or streams.malformed("HTTP", "it has no status line", line)
    headers = read_headers(stream)
  until status >= 200 or status == SWITCHING_PROTOCOLS
  local response = { status = status, headers = headers, body = "", closes = false }
  if status == SWITCHING_PROTOCOLS or method == "CONNECT" and status < 300 then
    return response -- what follows is not HTTP
  end
  local connection = items_of(headers.connection)
  response.closes = lists.contains(connection, "close")
    or version == "0" and not lists.contains(connection, "keep-alive")
  if method ~= "HEAD" and status ~= 204 and status ~= 304 then
    response.body = read_body(stream, response)
  end
  if (headers["content-type"] or ""):lower():find("^[^;]*json") then
    local value = json.decode(response.body, false, true)
    if value ~= nil then
      response.body = value
    end
  end
  return response
end

return http
