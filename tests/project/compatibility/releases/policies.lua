-- The gossip policies that the release's `hearsay new policy` wrote still work. They are copies of
-- its built-in ones, so they use more of a link than the reference lists.

local LOAD = "-w broadcast --node-count 4 --time-limit 6 --rate 30 --latency 10 --no-report"
local FAULTS = "--faults partition:n1@1-3"
local REPAIRING = { "", "hub", "batch", "push", "direct", "push_pull", "anti_entropy", "plumtree" }

return function(release)
  local count = 0
  for i, name in ipairs(REPAIRING) do
    local file = ("copy_%d"):format(i)
    if release:run("old", ("./sim new policy %s %s.lua"):format(name, file)).status == 0 then
      local folders = release.folders
      assert(os.execute(("cp %s/%s*.lua %s"):format(folders.old, file, folders.new)))
      local command = ("./sim test %s_node.lua %s %s"):format(file, LOAD, FAULTS)
      local old, new = release:run("old", command), release:run("new", command)
      release:expect(new.status <= old.status and not new.out:find("script error"),
        "the copy of the policy %q: exit status %d, and today %d\n%s", name, old.status, new.status,
        (new.err .. new.out):sub(1, 300))
      count = count + (old.status == 0 and 1 or 0)
    end
  end
  return count > 0 and count .. " policies" or "skipped: the release writes no policies"
end
