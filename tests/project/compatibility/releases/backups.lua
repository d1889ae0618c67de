-- A file of the release's `live backup` can be read today, and restored onto an empty machine with
-- a new NATS. The restored node runs the script that the backup has.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local AWAIT = "for i in $(seq 600); do %s && break; sleep 0.1; done\n"

-- Runs commands beside a server and a node with a script, in a folder that is removed afterwards.
local WITH_NODE = [[
top=$PWD; mkdir work; cd work
nats-server -a 127.0.0.1 -p -1 --ports_file_dir . -js -sd values >log 2>&1 & pids=$!
trap 'kill -INT $pids; wait; cd ..; rm -r work' EXIT
]] .. AWAIT:format("grep -qs nats *.ports") .. [[
export NATS_URL=$(grep -o 'nats://[0-9.:]*' *.ports)
$top/live node --nodes 1 --allow-unsynced -- $top/node $script >>log 2>&1 & pids="$! $pids"
healthy() { ]] .. AWAIT:format("$top/live status >>log") .. [[ }
healthy; set -e
]]

local backups = {}

local function with_node(release, side, script, commands)
  return release:output(side, ("script=%s\n%s%s"):format(shell.quote(script), WITH_NODE, commands))
end

-- Returns the lines of `data`, without Raft's, which a node that runs may add to.
local function kept_lines(text)
  return shell.lines((text:gsub('[^\n]*"object":"raft.log"[^\n]*\n', "")))
end

function backups.lacks(release)
  return release:lacks_live()
end

function backups.write(release)
  release:note("lines", shell.lines(with_node(release, "old",
    release.root .. "/tests/helpers/all_kinds.lua", [[
    for n in $(seq 10); do $top/live ask n0 '{"type":"add","n":'$n'}' >>log; done
    $top/live ask lin-kv '{"type":"write","key":["a",1],"value":{"b":"é"}}' >>log
    $top/live backup ../all.backup >>log
    $top/sim data ../all.backup]])))
end

function backups.read(release)
  local lines, path = release:noted("lines"), shell.quote(release.folders.old .. "/all.backup")
  release:same(lines, shell.lines(release:output("new", "./sim data " .. path)), "lines")
  release:output("new", "tar -xf " .. path)
  local restored = with_node(release, "new", "../hearsay-backup/nodes/n0/script/all_kinds.lua", ([[
    $top/live restore --yes %s >>log
    healthy
    $top/live backup again.backup >>log
    $top/sim data again.backup >../restored
    $top/live ask n0 '{"type":"add","n":11}']]):format(path))
  release:same(kept_lines(table.concat(lines, "\n") .. "\n"),
    kept_lines(release:output("new", "cat restored")), "restored lines")
  release:expect(json.decode(restored).type == "add_ok", "the restored node takes no write")
  return ("%d lines of data, before and after a restore"):format(#lines)
end

return backups
