--- Files and shell commands.
-- @module sim.system

local system = {}

--- Whether a file or folder exists. A path that ends with a slash must be a folder.
function system.exists(path)
  return os.rename(path, path) ~= nil
end

--- Returns the content of a file, or nil and a message.
function system.read(path)
  local file <close>, why = io.open(path, "rb")
  if not file then
    return nil, why
  end
  return file:read("a") -- fails for a folder
end

--- Writes a file. Returns true, or nil and a message.
function system.write(path, text)
  local file <close>, why = io.open(path, "wb")
  if not file then
    return nil, "cannot write " .. why
  end
  file:setvbuf("no") -- so that write() reports a full disk
  local ok, why_not = file:write(text)
  return ok and true, why_not and ("cannot write %s: %s"):format(path, why_not)
end

--- Runs a shell command. Returns its output and errors as one text; nil and that text if it fails.
function system.run(command)
  local pipe = assert(io.popen("exec 2>&1\n" .. command))
  local text = pipe:read("a"):gsub("\n$", "")
  if not pipe:close() then
    return nil, text
  end
  return text
end

return system
