--- Detects whether a sandboxed script has tried to load a C module.

--- Returns the first missing module that would load as a C library outside the sandbox.
---@param missing string[] the modules that the sandbox did not find
---@param scripts string[] the paths of the scripts
---@return string?
return function(missing, scripts)
  local path = package.cpath
  for _, script in ipairs(scripts) do
    path = ("%s;%s?.so"):format(path, script:match("^.*/") or "")
  end
  for _, name in ipairs(missing) do
    if package.searchpath(name, path) then
      return name
    end
  end
  return nil
end
