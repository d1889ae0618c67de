-- Where the one executable is. make test builds it and names the folder; a spec that is run by hand
-- builds it here.

local folder = os.getenv("HEARSAY_BUILD")
if not folder then
  folder = "build/cc"
  assert(os.execute("make -s CC=cc executables >/dev/null"))
end

return { folder = folder, executable = folder .. "/hearsay" }
