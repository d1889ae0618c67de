--- Files and shell commands.
-- @module sim.base.system

local bundle = require "hearsay.bundle"
local user_text = require "hearsay.internal.user_text"

local NO_SUCH_FILE, NOT_A_FOLDER = 2, 20 -- errno

local EINTR = 4

local system = {}

--- Whether a file or folder exists. A path that ends with a slash must be a folder.
function system.exists(path)
  if bundle.read(path) then
    return true
  end
  local is_renamed, _, code = os.rename(path, path)
  if is_renamed or code == NO_SUCH_FILE or code == NOT_A_FOLDER then
    return is_renamed ~= nil
  end
  local file <close> = io.open(path) -- "." cannot be renamed, nor a file on a read-only disk
  return file ~= nil
end

--- Whether a path is a folder.
function system.is_folder(path)
  if path == "" or not system.exists(path .. "/.") then
    return false
  end
  local file <close> = io.open(path) -- in a browser "file/." exists too, but it can be read
  return not file or select(2, file:read(0)) ~= nil
end

--- Whether a path exists and is not a folder.
function system.is_file(path)
  return system.exists(path) and not system.is_folder(path)
end

--- Returns the content of a file, or nil and a message.
function system.read(path)
  local inside = bundle.read(path)
  if inside then
    return inside
  end
  local file <close>, why = io.open(path, "rb")
  if not file then
    return nil, why
  end
  return file:read("a") -- fails for a folder
end

--- Returns the text of a file that the user has named (see hearsay.internal.user_text), or nil and
-- an error that begins with the path.
function system.read_text(path)
  local text, why = system.read(path)
  if text then
    text, why = user_text.decode(text)
  else
    why = why:match("^.*: *(.+)") or why
  end
  return text, why and ("%s: %s"):format(path, why)
end

--- Writes a file. The text may be a function that returns its pieces, and then nil.
-- Returns true, or nil and a message.
function system.write(path, text)
  local file <close>, why = io.open(path, "wb")
  if not file then
    return nil, "cannot write " .. why
  end
  file:setvbuf("no") -- so that write() reports a full disk
  local ok, why_not = true, nil
  if type(text) == "function" then
    file:setvbuf("full")
    for piece in text do
      ok, why_not = file:write(piece)
      if not ok then
        break
      end
    end
    if ok then
      ok, why_not = file:flush()
    end
  else
    ok, why_not = file:write(text)
  end
  return ok and true, why_not and ("cannot write %s: %s"):format(path, why_not)
end

--- Runs a shell command. Returns its output and errors as one text; nil and that text if it fails.
function system.run(command)
  local pipe, why = io.popen("exec 2>&1\n" .. command)
  if not pipe then
    return nil, "cannot start a shell: " .. why:match("[^:%s][^:]*$")
  end
  local text, _, code
  repeat -- ^C ends a read, and the caller decides what it means
    text, _, code = pipe:read("a")
  until code ~= EINTR
  text = (text or ""):gsub("\n$", "")
  local ok, how, number = pipe:close()
  if not ok then
    return nil, text ~= "" and text or ("a shell command ended with %s %s"):format(
      how == "exit" and "status" or how, number)
  end
  return text
end

--- Whether an error says that an allocation failed, in Lua's words or in the core's.
function system.is_out_of_memory(err)
  local line = type(err) == "string" and err:match("^[^\n]*") or ""
  return line:find("not enough memory", 1, true) or line:find("out of memory", 1, true)
end

return system
