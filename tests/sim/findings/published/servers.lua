-- Finds the server of a published bug, see bugs.lua.

local shell = dofile("tests/helpers/shell.lua")

local servers = {}

local SYSTEM = "/usr/bin:/bin:/usr/sbin" -- a run depends on the PATH
local UNPACKED = "vendor/local/servers/usr/bin:vendor/local/servers/usr/sbin"

local function can(command)
  return os.execute(("(%s) >/dev/null 2>&1"):format(command))
end

local PACKAGES, INSTALLED = "tests/sim/findings/published/applications/package.json",
  "vendor/local/applications"

local function has_libraries()
  return can(("cmp -s %s %s/installed"):format(PACKAGES, INSTALLED))
end

local function release_folder(bug)
  return shell.quote(("%s/vendor/local/releases/%s-%s"):format(shell.output("pwd"), bug.conda,
    bug.version))
end

--- Returns the words that give a command its PATH; or nil, and what is missing.
function servers.prefix(bug)
  if not bug.program then
    return has_libraries() and "env -u LD_LIBRARY_PATH PATH=" .. SYSTEM or nil,
      "no libraries; they need Node.js and npm"
  end
  local missing = ("no %s %s"):format(bug.program, bug.version)
  if not bug.conda then
    local has_version = can(("PATH=%s:%s LD_LIBRARY_PATH=vendor/local/servers/usr/lib/"
      .. "$(uname -m)-linux-gnu %s --version | grep -F %s"):format(SYSTEM, UNPACKED, bug.program,
      bug.version))
    return has_version and "env -u LD_LIBRARY_PATH PATH=" .. SYSTEM or nil, missing
  end
  local folder = release_folder(bug)
  local is_there = can(("test -x %s/bin/%s"):format(folder, bug.program))
  return is_there and ("env -u LD_LIBRARY_PATH PATH=%s/bin:%s"):format(folder, SYSTEM) or nil,
    missing .. "; micromamba gets it from conda-forge"
end

--- Installs a bug's release from conda-forge, or the libraries of the applications, if it can.
function servers.install(bug)
  if servers.prefix(bug) then
    return
  elseif not bug.program then
    can(("mkdir -p %s && cp %s %s && cd %s && npm install --ignore-scripts --legacy-peer-deps "
      .. "--no-audit --no-fund --no-package-lock && cp package.json installed"):format(INSTALLED,
      PACKAGES, INSTALLED, INSTALLED))
  elseif bug.conda then
    can(("micromamba create -y -p %s --override-channels -c conda-forge %s=%s")
      :format(release_folder(bug), bug.conda, bug.version))
  end
end

return servers
